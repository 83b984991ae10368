using Google.Protobuf;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>The handlers of the KV service. Thread-safe.</summary>
/// <remarks>A rejected request throws an <see cref="Grpc.Core.RpcException"/> with etcd's code and message.</remarks>
internal sealed class KeyCalls(Member member, ResponseHeaders headers, RaftRequests raft, Quota quota, V3Options options)
{
    public async ValueTask<KeyResult> RangeAsync(RangeRequest request, V3Call call)
    {
        RequestCheck.Check(request);
        return await ReadAsync(request, request.IsSerializable, call);
    }

    public async ValueTask<KeyResult> PutAsync(PutRequest request, V3Call call)
    {
        RequestCheck.Check(request);
        using var space = await quota.ReserveAsync(request, call.CancellationToken);
        return await raft.ProposeAsync(EntryKind.Put, call);
    }

    public async ValueTask<KeyResult> DeleteRangeAsync(DeleteRangeRequest request, V3Call call)
    {
        RequestCheck.Check(request);
        return await raft.ProposeAsync(EntryKind.DeleteRange, call);
    }

    public async ValueTask<KeyResult> TxnAsync(TxnRequest request, V3Call call)
    {
        await KeyWork.ToCheck(request);
        RequestCheck.Check(request, options.TxnRequestsMax);
        if (!member.V3.Revisions.IsWithinScanLimit(request))
        {
            throw Refusals.TxnScansTooMuch();
        }

        var result = request.IsReadOnly
            ? await ReadAsync(request, request.Success.Concat(request.Failure).All(IsSerializable), call)
            : await WriteAsync(request, call);
        return result is KeyResult.Txn { IsTooLarge: true } ? throw Refusals.TxnReadsTooMuch(wasApplied: !request.IsReadOnly) : result;

        static bool IsSerializable(KeyRequest operation) => operation is RangeRequest { IsSerializable: true };
    }

    public async ValueTask<IMessage> CompactAsync(Messages.CompactionRequest request, V3Call call)
    {
        var compacted = await raft.ProposeAsync<KeyResult.Compacted>(EntryKind.Compaction, request, call);
        return new Messages.CompactionResponse { Header = headers.At(compacted.Revision) };
    }

    private async ValueTask<KeyResult> WriteAsync(TxnRequest request, V3Call call)
    {
        using var space = await quota.ReserveAsync(request, call.CancellationToken);
        return await raft.ProposeAsync(EntryKind.Txn, call);
    }

    /// <summary>Executes a range or a read-only transaction, without a log entry.</summary>
    private async ValueTask<KeyResult> ReadAsync(KeyRequest request, bool isSerializable, V3Call call)
    {
        if (!isSerializable)
        {
            await raft.WaitForReadIndexAsync(call);
        }

        var store = member.V3.Revisions;
        await KeyWork.ToRead(store, request);
        call.CancellationToken.ThrowIfCancellationRequested();
        var result = RaftRequests.Unwrap<KeyResult>(request is TxnRequest txn ? store.Read(txn) : store.Range((RangeRequest)request));
        member.V3.KeyCounts.Count(result);
        return result;
    }
}
