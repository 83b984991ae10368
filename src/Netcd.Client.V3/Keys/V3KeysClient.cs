using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Keys;

/// <summary>Reads and writes v3 keys.</summary>
public sealed class V3KeysClient
{
    private const string Service = "etcdserverpb.KV";

    private readonly FailoverInvoker _invoker;
    private readonly bool _requiresLeader;

    internal V3KeysClient(FailoverInvoker invoker, bool requiresLeader) => (_invoker, _requiresLeader) = (invoker, requiresLeader);

    /// <summary>Reads a key or a range in one response.</summary>
    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<RangeResponse>(Service, "Range", request, PolicyOf(request), cancellationToken);

    /// <summary>Writes a key.</summary>
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<PutResponse>(Service, "Put", request, PolicyOf(isIdempotent: false), cancellationToken);

    /// <summary>Deletes a key or a range.</summary>
    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<DeleteRangeResponse>(Service, "DeleteRange", request, PolicyOf(isIdempotent: false), cancellationToken);

    /// <summary>Executes a transaction. One that cannot write is retried like a read.</summary>
    /// <remarks>One that only compares is linearizable, also at an etcd.</remarks>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken = default) =>
        request is { Compare.Count: > 0, Success.Count: 0, Failure.Count: 0 }
            ? CompareAsync(request, cancellationToken)
            : _invoker.UnaryAsync<TxnResponse>(Service, "Txn", request, PolicyOf(IsReadOnly(request)), cancellationToken);

    /// <summary>Discards the history before a revision.</summary>
    public Task<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<CompactionResponse>(Service, "Compact", request, RpcPolicy.LongWrite, cancellationToken);

    /// <summary>Reads a range in key order, in pages that all show the same revision.</summary>
    /// <param name="request">The range. Its limit applies to all pages together; without a revision, the current one is read.</param>
    /// <param name="pageSize">The maximum number of keys in a page.</param>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <returns>At least one page. The header of each holds the revision that was read.</returns>
    /// <exception cref="NetcdV3Exception">The revision was compacted before the last page, or a request failed.</exception>
    public async IAsyncEnumerable<RangeResponse> RangePagesAsync(
        RangeRequest request, int pageSize = 1000, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pageSize);
        if (request.SortTarget != RangeRequest.Types.SortTarget.Key || request.SortOrder == RangeRequest.Types.SortOrder.Descend)
        {
            throw new ArgumentException("Pages are read in ascending key order; use RangeAsync for any other.", nameof(request));
        }

        var next = request.Clone();
        next.SortOrder = RangeRequest.Types.SortOrder.None; // With a sort order, etcd loads the whole range for each page.
        var remaining = request.Limit > 0 ? request.Limit : long.MaxValue;
        while (true)
        {
            next.Limit = Math.Min(pageSize, remaining);
            var page = await RangeAsync(next, cancellationToken).ConfigureAwait(false);
            page.Header.Revision = next.Revision = next.Revision > 0 ? next.Revision : page.Header.Revision;
            remaining -= page.Kvs.Count;
            var isLast = !page.More || page.Kvs.Count == 0 || remaining <= 0;
            if (!isLast)
            {
                next.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
            }

            yield return page;
            if (isLast)
            {
                yield break;
            }
        }
    }

    /// <summary>Reads a range over <c>RangeStream</c>, and merges the chunks. The request timeout covers all of them.</summary>
    internal Task<RangeResponse> RangeByStreamAsync(RangeRequest request, CancellationToken cancellationToken) => _invoker.InvokeAsync(
        "RangeStream",
        async (attempt, token) =>
        {
            using var chunks = await attempt.DownloadAsync<RangeStreamResponse>(Service, "RangeStream", request, _invoker.Disposed, token)
                .ConfigureAwait(false);
            var merged = new RangeResponse();
            do
            {
                merged.MergeFrom(chunks.Current.RangeResponse);
            }
            while (await chunks.MoveNextAsync(token).ConfigureAwait(false));
            return merged;
        },
        PolicyOf(request) with { IsLongRunning = true },
        cancellationToken);

    /// <summary>
    /// Without a linearizable range, etcd compares with the member's own keys, however old. So this adds a range that needs no
    /// further permission, and hides its response.
    /// </summary>
    private async Task<TxnResponse> CompareAsync(TxnRequest request, CancellationToken cancellationToken)
    {
        var range = new RequestOp { RequestRange = new() { Key = request.Compare[0].Key, CountOnly = true } };
        var response = await TxnAsync(new TxnRequest(request) { Failure = { range } }, cancellationToken).ConfigureAwait(false);
        response.Responses.Clear();
        return response;
    }

    private RpcPolicy PolicyOf(RangeRequest request) => request.Serializable ? RpcPolicy.Read : PolicyOf(isIdempotent: true);

    private RpcPolicy PolicyOf(bool isIdempotent) => new(isIdempotent) { RequiresLeader = _requiresLeader };

    private static bool IsReadOnly(TxnRequest txn) =>
        txn.Success.Concat(txn.Failure).All(op => op.RequestRange is not null || (op.RequestTxn is { } inner && IsReadOnly(inner)));
}
