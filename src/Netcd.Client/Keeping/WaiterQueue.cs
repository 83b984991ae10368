using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.SharedSource;

namespace Netcd.Client.Keeping;

/// <summary>The FIFO queue behind locks and elections: in-order keys under a directory. The first key's owner holds the resource.</summary>
/// <remarks>
/// Each waiter watches only its predecessor, so a deletion wakes one waiter. Key indexes increase, so a later owner has a greater
/// index. A key expires by its TTL if its owner has died or never learned that it was created.
/// </remarks>
internal sealed class WaiterQueue(NetcdClient client, string directory, TimeSpan timeToLive)
{
    /// <summary>Enough for a healthy cluster, so that a program that then exits leaves no key behind.</summary>
    private static readonly TimeSpan DeleteWaitAfterCancel = TimeSpan.FromMilliseconds(200);

    /// <summary>Joins the queue and waits until all earlier keys are gone. Retries through cluster outages.</summary>
    /// <exception cref="NetcdException">The cluster returned a permanent error.</exception>
    public async Task<KeepAliveKey> AcquireAsync(string name, CancellationToken cancellationToken)
    {
        var backOff = new ExponentialBackOff(client.Time, client.LongestBackOff);
        while (true)
        {
            try
            {
                if (await EnqueueAsync(name, waits: true, cancellationToken).ConfigureAwait(false) is { } first)
                {
                    return first;
                }

                backOff.Reset();
            }
            catch (NetcdException failure) when (TransientFailure.Matches(failure))
            {
                await backOff.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Acquires without waiting. Returns null if the queue is not empty.</summary>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public Task<KeepAliveKey?> TryAcquireAsync(string name, CancellationToken cancellationToken) =>
        EnqueueAsync(name, waits: false, cancellationToken);

    /// <summary>Gets the first key with a quorum read; null if the queue is empty.</summary>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public async Task<KeyNode?> FindFirstAsync(CancellationToken cancellationToken) =>
        First((await ReadAsync(cancellationToken).ConfigureAwait(false)).Places);

    public static KeyNode? First(IEnumerable<KeyNode> entries) =>
        entries.Where(place => !place.IsDirectory).MinBy(place => place.CreatedIndex);

    /// <summary>Joins the queue once. Returns null if the key was lost, or if it is not first and the caller does not wait.</summary>
    private async Task<KeepAliveKey?> EnqueueAsync(string name, bool waits, CancellationToken cancellationToken)
    {
        var sentAt = DualTimestamp.Now(client.Time);
        var created = await client.Keys.EnqueueAsync(directory, name, timeToLive, cancellationToken).ConfigureAwait(false);
        var own = new KeepAliveKey(client, created.Node, name, timeToLive, sentAt);
        try
        {
            if (await IsFirstAsync(own, waits, cancellationToken).ConfigureAwait(false))
            {
                return own;
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            using var removed = new CancellationTokenSource();
            var waiting = ClockDelay.WaitAsync(DeleteWaitAfterCancel, client.Time, removed.Token);
            await Task.WhenAny(own.DisposeAsync().AsTask(), waiting).ConfigureAwait(false);
            removed.Cancel();
            throw;
        }
        catch
        {
            await own.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        await own.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    private async Task<bool> IsFirstAsync(KeepAliveKey own, bool waits, CancellationToken cancellationToken)
    {
        var backOff = new ExponentialBackOff(client.Time, client.LongestBackOff);
        while (own.IsAlive)
        {
            try
            {
                var (entries, index) = await ReadAsync(cancellationToken).ConfigureAwait(false);
                var predecessor = entries.Where(place => !place.IsDirectory && place.CreatedIndex < own.CreatedIndex).MaxBy(
                    place => place.CreatedIndex);
                if (predecessor is null || !waits)
                {
                    return predecessor is null && own.IsAlive && entries.Any(place => place.Key == own.Key);
                }

                backOff.Reset();
                await WaitForDeletionAsync(predecessor, index, own, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdException failure) when (waits && TransientFailure.Matches(failure))
            {
                await backOff.WaitAsync(cancellationToken).ConfigureAwait(false); // The key keeps its position in the meantime.
            }
        }

        return false;
    }

    private async Task<(IReadOnlyList<KeyNode> Places, ulong Index)> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await client.Keys.GetAsync(directory, new ReadOptions { Quorum = true }, cancellationToken).ConfigureAwait(
                false);
            return (response.Node.Nodes, response.StoreIndex);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return ([], error.Index);
        }
    }

    /// <summary>
    /// Waits until the predecessor is deleted, but at most one TTL: the watched member may be partitioned from the others.
    /// </summary>
    private async Task WaitForDeletionAsync(KeyNode predecessor, ulong index, KeepAliveKey own, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(timeToLive, client.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, own.Lost, timeout.Token);
        client.Timing.AddContenders(1);
        try
        {
            var changes = client.Keys.WatchAsync(predecessor.Key, new WatchOptions { AfterIndex = index }, linked.Token);
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (change is KeyResync { Node: null } or KeyChanged { Event.Node.Value: null })
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
        }
        finally
        {
            client.Timing.AddContenders(-1);
        }
    }
}
