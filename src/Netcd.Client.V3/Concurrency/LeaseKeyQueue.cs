using System.Runtime.CompilerServices;
using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;
using static Netcd.Client.V3.Messages.RangeRequest.Types;

namespace Netcd.Client.V3.Concurrency;

/// <summary>The contenders for a lock or a leadership, as Go's client stores them: <c>name/lease</c>; the oldest key wins.</summary>
/// <remarks>Each request here is safe to repeat, and is retried through outages until it is canceled.</remarks>
internal sealed class LeaseKeyQueue(FailoverInvoker invoker, V3Bytes name)
{
    private static readonly RpcPolicy MovesLikeRead = RpcPolicy.Read with { RequiresLeader = true };

    private readonly V3KeysClient _keys = new(invoker, requiresLeader: true);
    private readonly V3KeyRange _range = V3KeyRange.Prefix(ByteString.CopyFrom([.. name.Span, (byte)'/']));

    /// <summary>Creates the contender's key, unless an earlier attempt has.</summary>
    /// <returns>That key, and the oldest one.</returns>
    public async Task<(KeyValue Own, KeyValue First)> JoinAsync(long lease, V3Bytes value, CancellationToken cancellationToken)
    {
        V3Bytes key = ByteString.CopyFrom([.. _range.Key.Span, .. Encoding.ASCII.GetBytes($"{lease:x}")]);
        var join = new V3Transaction()
            .If(V3Condition.Missing(key)).Then(V3Operation.Put(key, value, lease), V3Operation.Get(key)).Else(V3Operation.Get(key))
            .ToRequest();
        join.Success.Add(new RequestOp { RequestRange = ByAge(SortOrder.Ascend) });
        join.Failure.Add(join.Success[^1]);

        // It moves to another member like a read: a copy that is applied late finds the key, or fails because the lease is gone.
        var joined = await RetryAsync(
            () => invoker.UnaryAsync<TxnResponse>("etcdserverpb.KV", "Txn", join, MovesLikeRead, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return (joined.Responses[^2].ResponseRange.Kvs[0], joined.Responses[^1].ResponseRange.Kvs[0]);
    }

    /// <summary>Waits until all older keys are gone.</summary>
    /// <param name="own">The contender's key.</param>
    /// <param name="first">The oldest key when it joined.</param>
    /// <param name="onKeyWithoutLease">
    /// Gets the oldest key, and each one directly ahead, if it has no lease. Such a key never expires: it is a barrier, or a mistake.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The contender's key; no key if it is gone too.</returns>
    public async Task<RangeResponse> WaitForTurnAsync(
        KeyValue own, KeyValue first, Action<V3Bytes> onKeyWithoutLease, CancellationToken cancellationToken)
    {
        if (first.Lease == 0)
        {
            onKeyWithoutLease(first.Key);
        }

        var predecessor = ByAge(SortOrder.Descend);
        predecessor.MaxCreateRevision = own.CreateRevision - 1;
        while (await ReadAsync(predecessor, cancellationToken).ConfigureAwait(false) is { Kvs: [var ahead] } found)
        {
            if (ahead.Lease == 0 && (ahead.Key != first.Key || first.Lease != 0))
            {
                onKeyWithoutLease(ahead.Key);
            }

            await WaitForDeleteAsync(ahead, found.Header.Revision, cancellationToken).ConfigureAwait(false);
        }

        return await ReadAgainAsync(own, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the contender's key. A copy that is applied late is harmless, since the key names the lease.</summary>
    public Task LeaveAsync(KeyValue own, CancellationToken cancellationToken) => RetryAsync(
        () => invoker.UnaryAsync<DeleteRangeResponse>(
            "etcdserverpb.KV", "DeleteRange", new DeleteRangeRequest { Key = own.Key }, MovesLikeRead, cancellationToken),
        cancellationToken);

    /// <summary>Waits until a key that existed at a revision is deleted. Meanwhile the client does not count as idle.</summary>
    public async Task WaitForDeleteAsync(KeyValue contender, long revision, CancellationToken cancellationToken)
    {
        invoker.Timing.AddContenders(1);
        try
        {
            await WatchUntilDeletedAsync(contender, revision, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            invoker.Timing.AddContenders(-1);
        }
    }

    /// <summary>Reads the oldest key, within the request timeout.</summary>
    public Task<RangeResponse> ReadFirstAsync(CancellationToken cancellationToken) =>
        _keys.RangeAsync(ByAge(SortOrder.Ascend), cancellationToken);

    /// <summary>Reports the leader, each change of its value, and each time without one. A compaction may repeat a report.</summary>
    public async IAsyncEnumerable<RangeResponse> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var found = await ReadAsync(ByAge(SortOrder.Ascend), cancellationToken).ConfigureAwait(false);
            var leader = new RangeResponse { Header = found.Header, Kvs = { found.Kvs } };
            yield return leader;
            if (leader.Kvs.Count == 0)
            {
                await foreach (var (header, change) in WatchAsync(_range, found.Header.Revision, cancellationToken).ConfigureAwait(false))
                {
                    leader = new RangeResponse { Header = new(header) { Revision = change.Kv.ModRevision }, Kvs = { change.Kv } };
                    break;
                }

                if (leader.Kvs.Count == 0)
                {
                    continue;
                }

                yield return leader;
            }

            var changes = WatchAsync(V3KeyRange.Of(leader.Kvs[0].Key), leader.Header.Revision, cancellationToken);
            await foreach (var (header, change) in changes.ConfigureAwait(false))
            {
                if (IsDelete(change))
                {
                    break;
                }

                yield return new RangeResponse { Header = header, Kvs = { change.Kv }, More = found.More, Count = found.Count };
            }
        }
    }

    private static bool IsDelete(Event change) => change.Type == Event.Types.EventType.Delete;

    private async Task WatchUntilDeletedAsync(KeyValue contender, long revision, CancellationToken cancellationToken)
    {
        while (true)
        {
            await foreach (var (_, change) in WatchAsync(V3KeyRange.Of(contender.Key), revision, cancellationToken).ConfigureAwait(false))
            {
                if (IsDelete(change))
                {
                    return;
                }
            }

            var found = await ReadAgainAsync(contender, cancellationToken).ConfigureAwait(false);
            if (found.Kvs.Count == 0)
            {
                return;
            }

            revision = found.Header.Revision;
        }
    }

    private RangeRequest ByAge(SortOrder order) =>
        new() { Key = _range.Key, RangeEnd = _range.End, SortTarget = SortTarget.Create, SortOrder = order, Limit = 1 };

    /// <summary>Reads a key, but not one that was created anew under its name.</summary>
    private Task<RangeResponse> ReadAgainAsync(KeyValue contender, CancellationToken cancellationToken) =>
        ReadAsync(new RangeRequest { Key = contender.Key, MaxCreateRevision = contender.CreateRevision }, cancellationToken);

    private Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken cancellationToken) =>
        RetryAsync(() => _keys.RangeAsync(request, cancellationToken), cancellationToken);

    private async Task<T> RetryAsync<T>(Func<Task<T>> send, CancellationToken cancellationToken)
    {
        for (var round = 0; ; round++)
        {
            try
            {
                return await send().ConfigureAwait(false);
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient)
            {
                await invoker.BackOffAsync(round, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns the changes after a revision. Completes when a compaction requires a new read.</summary>
    private async IAsyncEnumerable<(ResponseHeader Header, Event Change)> WatchAsync(
        V3KeyRange range, long revision, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new WatchCreateRequest { Key = range.Key, RangeEnd = range.End, StartRevision = revision + 1 };
        var responses = new ResumingWatch(invoker, request) { ReadRevision = revision }.GetAsyncEnumerator(cancellationToken);
        await using var disposer = responses.ConfigureAwait(false);
        while (true)
        {
            try
            {
                await responses.MoveNextAsync().ConfigureAwait(false);
            }
            catch (WatchCanceledException canceled) when (canceled.CompactRevision > 0)
            {
                yield break;
            }

            foreach (var change in responses.Current.Events)
            {
                yield return (responses.Current.Header, change);
            }
        }
    }
}
