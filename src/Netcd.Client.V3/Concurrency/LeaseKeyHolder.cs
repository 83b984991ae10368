using System.Diagnostics;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Concurrency;

/// <summary>This process's key in a <see cref="LeaseKeyQueue"/>, with the session that keeps it: a lock or a leadership.</summary>
internal sealed class LeaseKeyHolder : IV3Leadership
{
    /// <summary>Enough for a healthy cluster, so that a program that then exits leaves no key behind.</summary>
    private static readonly TimeSpan RevokeWaitAfterCancel = TimeSpan.FromMilliseconds(200);

    private readonly NetcdV3Client _client;
    private readonly string _name;
    private readonly LeaseSession _session;
    private readonly Task _monitoring;

    private LeaseKeyHolder(NetcdV3Client client, string name, LeaseSession session, KeyValue own)
    {
        (_client, _name, _session) = (client, name, session);
        (Key, FencingToken) = (own.Key, own.CreateRevision);
        _monitoring = MonitorAsync(own);
    }

    public V3Bytes Key { get; }

    public long LeaseId => _session.Id;

    public long FencingToken { get; }

    public bool IsHeld => _session.IsAlive;

    public CancellationToken Lost => _session.Lost;

    public V3Condition IsOwner => V3Condition.CreateRevisionIs(Key, FencingToken) with { HasFullKey = true };

    /// <summary>Opens a session and joins the queue. Leaves no key behind unless it returns a holder.</summary>
    /// <returns>Null if another contender is first and <paramref name="waits"/> is false.</returns>
    public static async Task<LeaseKeyHolder?> AcquireAsync(
        NetcdV3Client client, string name, V3Bytes value, V3LockOptions? options, bool waits, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var session = await client.Leases.OpenSessionAsync((options ?? new()).Ttl, cancellationToken).ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, session.Lost);
        LeaseKeyHolder? holder = null;
        try
        {
            var queue = client.QueueOf(name);
            var (own, first) = await queue.JoinAsync(session.Id, value, stop.Token).ConfigureAwait(false);
            var isFirst = own.Key == first.Key;
            if (!isFirst && !waits)
            {
                return null;
            }

            var contender = new LeaseKeyHolder(client, name, session, own);
            var exists = isFirst || (await queue.WaitForTurnAsync(own, first, Warn, stop.Token).ConfigureAwait(false)).Kvs.Count > 0;
            return holder = exists && session.IsAlive ? contender : throw LossOf(name);
        }
        catch (Exception failure) when (failure is OperationCanceledException or NetcdV3Exception { Message: V3Errors.LeaseNotFound })
        {
            cancellationToken.ThrowIfCancellationRequested();
            client.ThrowIfDisposed();
            throw LossOf(name);
        }
        finally
        {
            if (holder is null)
            {
                var closing = session.DisposeAsync().AsTask();
                await closing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await closing.WaitAsync(RevokeWaitAfterCancel, client.Options.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        void Warn(V3Bytes key) => V3ClientLog.WaitsForKeyWithoutLease(client.Logger, name, key.ToString());
    }

    public async Task ProclaimAsync(V3Bytes value, CancellationToken cancellationToken = default)
    {
        var proclaim = new V3Transaction().If(IsOwner).Then(V3Operation.Put(Key, value, LeaseId));
        if (!IsHeld || !(await _client.CommitAsync(proclaim, cancellationToken).ConfigureAwait(false)).Succeeded)
        {
            _session.Lose($"its key {Key} was deleted");
            throw LossOf(_name);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _session.DisposeAsync().ConfigureAwait(false);
        await _monitoring.ConfigureAwait(false);
    }

    private static SessionLostException LossOf(string name) =>
        new($"The session for {name} is lost: its lease was not renewed in time, or its key was deleted. Lock or campaign again.");

    /// <summary>Ends the session when the key is deleted, or when the watch on it is refused.</summary>
    private async Task MonitorAsync(KeyValue own)
    {
        Activity.Current = null; // The watch outlives the caller's trace.
        try
        {
            await _client.QueueOf(_name).WaitForDeleteAsync(own, own.CreateRevision, Lost).ConfigureAwait(false);
            _session.Lose($"its key {Key} was deleted");
        }
        catch (Exception failure) when (failure is NetcdV3Exception or ObjectDisposedException)
        {
            _session.Lose($"cannot watch its key {Key}: {failure.Message}");
        }
        catch (OperationCanceledException)
        {
        }
    }
}
