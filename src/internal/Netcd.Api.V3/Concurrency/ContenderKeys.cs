using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.V3.Leases;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Concurrency;

/// <summary>The steps that locks and elections share. Each is a transaction of the caller. Thread-safe.</summary>
internal sealed class ContenderKeys(Member member, KvCalls keys, LeaseCalls leases, CallAuthorizer authorizer, ContenderQueues queues)
{
    private const long DefaultTtlSeconds = 60;

    /// <summary>How often a leaving waiter compares only the first key, before it compares them all.</summary>
    private const int ShortLeavesMax = 2;

    /// <summary>etcd looks for expired leases every 500 ms. A lease of one second that outlives this has been renewed.</summary>
    private static readonly TimeSpan EtcdRevokesWithin = TimeSpan.FromSeconds(2);

    /// <summary>Reads a key with its value, on a thread that suits its size, and that may wait for the disk or a peer.</summary>
    public static async ValueTask<KeyValue> ReadAsync(KeyRecord record, IMemberThreads threads)
    {
        await threads.SwitchFor(LongWork.ForResponse(items: 1, record.StoredBytes), CancellationToken.None);
        var stored = new byte[record.StoredBytes];
        if (!record.TryCopyTo(stored, mayBlock: false))
        {
            await threads.SwitchFor(LongWork.ForDisk, CancellationToken.None);
            record.TryCopyTo(stored, mayBlock: true);
        }

        return KeyValue.Parser.ParseFrom(stored);
    }

    /// <summary>Returns the lease of a request. For 0, grants one that nobody renews, as etcd does.</summary>
    public async ValueTask<long> EnsureLeaseAsync(long lease, V3Call call)
    {
        if (lease != 0)
        {
            return lease;
        }

        await authorizer.RequireAsync(call, static a => a.CheckUser(), skipsRecheck: false);
        return ((LeaseGrantResponse)await leases.GrantAsync(new LeaseGrantRequest { TTL = DefaultTtlSeconds }, call)).ID;
    }

    /// <summary>Requires the permission to read all keys under a name.</summary>
    public async ValueTask RequireReadAsync(ByteString name, bool skipsRecheck, V3Call call)
    {
        await authorizer.RequireAsync(call, a => a.CheckRead(Contender.RangeOf(name)), skipsRecheck);

        // Like a watch, a waiting call goes on for as long as its user has the permission, even if a JWT becomes outdated.
        call.Principal = call.Principal?.ToLasting();
    }

    /// <summary>Puts the caller's key unless it exists, and waits until it is the first under the name.</summary>
    /// <param name="name">The lock or election.</param>
    /// <param name="lease">The lease of the key, or 0.</param>
    /// <param name="value">The value of a candidate, which replaces that of an existing key. Null for a lock.</param>
    /// <param name="call">The call. If it fails or is canceled while the key waits, the key is deleted.</param>
    /// <returns>Null if the key was deleted before its turn, unless a canceled call did that.</returns>
    /// <remarks>
    /// Calls with one name and lease share a key. Suppose that a client times out at one member and calls another. The first member
    /// learns of the timeout late, and deletes the key for which the second call waits. That call then joins the queue again, at its end.
    /// </remarks>
    public async Task<Acquisition?> AcquireAsync(ByteString name, long lease, ByteString? value, V3Call call)
    {
        await RequireReadAsync(name, skipsRecheck: false, call);
        lease = await EnsureLeaseAsync(lease, call);
        while (true)
        {
            var (contender, created) = await JoinAsync(name, lease, value, call);
            var acquired = await WaitInQueueAsync(name, lease, contender, created, call);
            var store = member.V3.Store;
            if (acquired is not null || !store.Leases.TryFind(lease, out _) || !store.Withdrawals.Contains(contender.CreateRevision))
            {
                return acquired;
            }
        }
    }

    /// <summary>Puts a value if the key still has its create revision.</summary>
    public ValueTask<V3Result.Txn> ReplaceAsync(Contender contender, ByteString value, long lease, V3Call call) =>
        keys.ExecuteAsync(IfCreatedAt(contender, Put(contender.Key, value, lease)), call);

    /// <summary>Deletes a key if it still has its create revision.</summary>
    public ValueTask<V3Result.Txn> DeleteAsync(Contender contender, V3Call call) =>
        keys.ExecuteAsync(IfCreatedAt(contender, Delete(contender.Key)), call);

    public ValueTask<V3Result.Txn> DeleteAsync(ByteString key, V3Call call) =>
        keys.ExecuteAsync(new TxnRequest { Success = { Delete(key) } }, call);

    private static TxnRequest IfCreatedAt(Contender contender, RequestOp then) => new()
    {
        Compare =
        {
            new Compare { Key = contender.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = contender.CreateRevision },
        },
        Success = { then },
    };

    private static RequestOp Get(ByteString key) => new() { RequestRange = new() { Key = key } };

    private static RequestOp Put(ByteString key, ByteString value, long lease) =>
        new() { RequestPut = new() { Key = key, Value = value, Lease = lease } };

    private static RequestOp Delete(ByteString key) => new() { RequestDeleteRange = new() { Key = key } };

    private async Task<(Contender Contender, V3Result.Txn Created)> JoinAsync(ByteString name, long lease, ByteString? value, V3Call call)
    {
        call.CancellationToken.ThrowIfCancellationRequested();
        var key = Contender.KeyOf(name, lease);
        var create = IfCreatedAt(new Contender(key, CreateRevision: 0), Put(key, value ?? ByteString.Empty, lease));
        create.Failure.Add(Get(key));
        var created = await RunToCompletionAsync(create, call, isForClient: true);
        var existing = created.Succeeded ? null : await ReadAsync(((V3Result.Found)created.Results[0]).Keys[0], member.Threads);
        var contender = new Contender(key, existing?.CreateRevision ?? created.Revision);
        if (value is not null && existing is not null && existing.Value != value)
        {
            await ReplaceAsync(contender, value, lease, call);
        }

        return (contender, created);
    }

    /// <summary>Returns null if the key was deleted.</summary>
    private async Task<Acquisition?> WaitInQueueAsync(ByteString name, long lease, Contender contender, V3Result.Txn created, V3Call call)
    {
        var waiter = new QueueWaiter(contender, member.Threads);
        using var subscription = queues.Subscribe(name, waiter);
        try
        {
            if (!await WaitForTurnAsync(name, waiter, call))
            {
                return null;
            }

            if (waiter.HasWaited)
            {
                await WaitWhileExpiringAsync(lease, call);
            }

            var isImmediate = !waiter.HasWaited && await WasFirstAsync(name, waiter.Contender, created.Revision);
            var confirmed = isImmediate ? created : await ConfirmAsync(waiter.Contender, call);
            call.CancellationToken.ThrowIfCancellationRequested();
            return isImmediate || confirmed.Succeeded ? new(waiter.Contender, lease, created.Revision, confirmed.Revision) : null;
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException && (created.Succeeded || waiter.HasWaited))
        {
            await TryLeaveQueueAsync(name, waiter, subscription, call);
            throw;
        }
    }

    /// <summary>Returns whether the key has become the first, as far as this member knows.</summary>
    private async Task<bool> WaitForTurnAsync(ByteString name, QueueWaiter waiter, V3Call call)
    {
        while (true)
        {
            var (changed, position) = (waiter.Changed, waiter.Position);
            await RequireReadAsync(name, skipsRecheck: true, call);
            if (position is QueuePosition.First or QueuePosition.Gone)
            {
                return position == QueuePosition.First;
            }

            // Learn the position even if the call is canceled: it decides whether the key must be deleted.
            await changed.WaitAsync(position == QueuePosition.Unknown ? CancellationToken.None : call.CancellationToken);
        }
    }

    /// <summary>Waits until a lease that is about to expire is renewed or revoked. It may have run out already.</summary>
    private async Task WaitWhileExpiringAsync(long lease, V3Call call)
    {
        var startedAt = member.Clock.GetTimestamp();
        while (await member.V3.LeaseTimes.ReadAsync(lease, withKeys: false, call.CancellationToken) is { } time && IsExpiring(time))
        {
            await Task.Delay(member.ElectionTimeout / 10, member.Clock, call.CancellationToken);
        }

        // A lease of one second never has a whole second left.
        bool IsExpiring(LeaseTtl time) => time switch
        {
            { GrantedSeconds: 1, MillisecondsLeft: { } ms } => ms < 500,
            { GrantedSeconds: 1 } => member.Clock.GetElapsedTime(startedAt) < EtcdRevokesWithin,
            _ => time.SecondsLeft == 0,
        };
    }

    /// <summary>Whether no older key existed at a revision. The queue may have seen only later ones.</summary>
    private async ValueTask<bool> WasFirstAsync(ByteString name, Contender contender, long revision)
    {
        var older = new Mvcc.Requests.RangeRequest(Contender.RangeOf(name))
        {
            Revision = revision,
            CreateRevisionMax = contender.CreateRevision - 1,
        };
        await member.Threads.SwitchFor(KvWorkEstimate.ForRead(member.V3.Store, older), CancellationToken.None);
        return member.V3.Store.Range(older) is V3Result.Found { Keys.Count: 0 };
    }

    /// <summary>Checks with a linearizable read that the key exists. Retries while the cluster is unavailable.</summary>
    private async Task<V3Result.Txn> ConfirmAsync(Contender contender, V3Call call)
    {
        while (true)
        {
            try
            {
                return await keys.ExecuteAsync(IfCreatedAt(contender, Get(contender.Key)), call);
            }
            catch (RpcException failure) when (failure.StatusCode == StatusCode.Unavailable
                && failure.Status.Detail != ProposalResult.Stopped.Cause)
            {
                await Task.Delay(member.ElectionTimeout / 10, member.Clock, call.CancellationToken);
            }
        }
    }

    /// <summary>Deletes a key unless it is the first: by now, the client may hold the lock through a retry at another member.</summary>
    /// <remarks>
    /// Any older key proves that it is not. Comparing all keys would cost n² when n waiters time out. <see cref="Mvcc.LockWithdrawals"/>
    /// recognizes both transactions by their shape.
    /// </remarks>
    private async Task TryLeaveQueueAsync(ByteString name, QueueWaiter waiter, ContenderQueues.Subscription queue, V3Call call)
    {
        var own = waiter.Contender;
        try
        {
            for (var attempt = 0; waiter.Position is QueuePosition.Unknown or QueuePosition.Behind; attempt++)
            {
                var first = queue.First;
                if (attempt == ShortLeavesMax || first.Key is null || first.CreateRevision >= own.CreateRevision)
                {
                    await RunToCompletionAsync(DeleteUnlessFirst(name, own), call, isForClient: false);
                    return;
                }

                var ifBehind = IfCreatedAt(own, new RequestOp { RequestTxn = IfCreatedAt(first, Delete(own.Key)) });
                if (await RunToCompletionAsync(ifBehind, call, isForClient: false)
                    is not { Succeeded: true, Results: [V3Result.Txn { Succeeded: false }] })
                {
                    return;
                }
            }
        }
        catch (RpcException)
        {
            // The caller gets the original failure, and the key ends with its lease.
        }
    }

    private static TxnRequest DeleteUnlessFirst(ByteString name, Contender contender)
    {
        var all = Contender.RangeOf(name);
        var isFirst = new Compare
        {
            Key = ByteString.CopyFrom(all.Key.Span),
            RangeEnd = ByteString.CopyFrom(all.End.Span),
            Target = Compare.Types.CompareTarget.Create,
            Result = Compare.Types.CompareResult.Greater,
            CreateRevision = contender.CreateRevision - 1,
        };
        var unlessFirst = new TxnRequest { Compare = { isFirst }, Failure = { Delete(contender.Key) } };
        return IfCreatedAt(contender, new RequestOp { RequestTxn = unlessFirst });
    }

    /// <summary>Ignores the cancellation of the call, which would leave the outcome unknown. The proposal's timeout still holds.</summary>
    /// <param name="txn">The transaction.</param>
    /// <param name="call">The call.</param>
    /// <param name="isForClient">False for a cleanup, which is proposed again after an election even if the client has left.</param>
    private async Task<V3Result.Txn> RunToCompletionAsync(TxnRequest txn, V3Call call, bool isForClient)
    {
        var cancellationToken = call.CancellationToken;
        call.Requester = call.Requester with { Left = isForClient ? cancellationToken : CancellationToken.None };
        call.CancellationToken = CancellationToken.None;
        try
        {
            return await keys.ExecuteAsync(txn, call);
        }
        finally
        {
            call.CancellationToken = cancellationToken;
        }
    }

    /// <summary>A key that has become the first.</summary>
    /// <param name="Contender">The key.</param>
    /// <param name="Lease">Its lease.</param>
    /// <param name="QueuedRevision">The revision at which the call put or found it.</param>
    /// <param name="ConfirmedRevision">A revision at which it was the first.</param>
    internal sealed record Acquisition(Contender Contender, long Lease, long QueuedRevision, long ConfirmedRevision);
}
