using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>The handlers of the KV service. Thread-safe.</summary>
/// <remarks>A rejected request throws an <see cref="Grpc.Core.RpcException"/> with etcd's code and message.</remarks>
internal sealed class KvCalls(
    Member member, ResponseHeaders headers, RaftRequests raft, CallAuthorizer authorizer, V3Options options)
{
    public ValueTask<V3Result> RangeAsync(RangeRequest request, V3Call call)
    {
        KvRequestValidator.Check(request);
        return ReadAsync(request, request.IsSerializable, call);
    }

    public async ValueTask<V3Result> PutAsync(PutRequest request, V3Call call)
    {
        KvRequestValidator.Check(request);
        await AuthorizeAsync(request, skipsRecheck: false, call);
        using var room = new Reservation();
        RpcErrors.ThrowIfFailed(await member.V3.Quota.ReserveAsync(room, request, call.CancellationToken));
        await PrefetchAsync(request, call);
        return await raft.ProposeKeysAsync(request, call);
    }

    public async ValueTask<V3Result> DeleteRangeAsync(DeleteRangeRequest request, V3Call call)
    {
        KvRequestValidator.Check(request);
        await AuthorizeAsync(request, skipsRecheck: false, call);
        return await raft.ProposeKeysAsync(request, call);
    }

    /// <summary>Executes a transaction that another service has composed, as if the caller had sent it.</summary>
    public async ValueTask<V3Result.Txn> ExecuteAsync(Messages.TxnRequest composed, V3Call call) =>
        (V3Result.Txn)await TxnAsync(MvccRequestCodec.DecodeTxn(composed.ToByteArray()), call);

    public async ValueTask<IMessage> CompactAsync(Messages.CompactionRequest request, V3Call call)
    {
        var compacted = await raft.ProposeAsync<V3Result.Compacted>(EntryKind.Compaction, request, call);
        call.Enter(RequestPhase.Disk);
        if (request.Physical && !await member.V3.WaitForRemovalAsync(request.Revision, call.CancellationToken))
        {
            throw RpcErrors.Of(ProposalResult.Stopped);
        }

        return new Messages.CompactionResponse { Header = headers.At(compacted.Revision) };
    }

    public async ValueTask<V3Result> TxnAsync(TxnRequest request, V3Call call)
    {
        await member.Threads.SwitchFor(KvWorkEstimate.ToCheck(request), call.CancellationToken);
        KvRequestValidator.Check(request, options.TxnOpsMax);
        request = request.ReadsAtRevision ? request.WithoutNegativeRevisions() : request;
        V3Result result;
        if (request.IsReadOnly)
        {
            result = await ReadAsync(request, request.IsSerializable, call);
        }
        else
        {
            // Where the applier may skip a permission, this is its only check. So it must not be made on a lagging state.
            var isOnlyCheck = member.V3.Store.Auth.IsEnabled && member.Proposals.MaySkipPermissions && request.HasUncheckedOperations;
            if (isOnlyCheck)
            {
                await raft.WaitForReadIndexAsync(call);
            }

            await AuthorizeAsync(request, skipsRecheck: isOnlyCheck, call);
            using var room = new Reservation();
            RpcErrors.ThrowIfFailed(await member.V3.Quota.ReserveAsync(room, request, call.CancellationToken));
            if (await PrefetchAsync(request, call) == PrefetchResult.TooLarge)
            {
                throw member.Guards.Report(Guard.FixedLimit, RpcErrors.TxnScansTooMuch());
            }

            if (request.ReadsAtRevision)
            {
                await CheckRevisionsAsync(request, call);
            }

            result = await raft.ProposeKeysAsync(request, call);
        }

        return result switch
        {
            V3Result.Txn { IsTooLarge: true } =>
                throw member.Guards.Report(Guard.FixedLimit, RpcErrors.TxnReadsTooMuch(wasApplied: !request.IsReadOnly)),
            V3Result.Txn { RangeError: { } error } => throw RpcErrors.TxnRangeSkipped(error),
            _ => result,
        };
    }

    /// <summary>In the log, a range that fails would not stop the writes: etcd skips it where no client waits.</summary>
    private async ValueTask CheckRevisionsAsync(TxnRequest request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call);
        await member.Threads.SwitchFor(KvWorkEstimate.ForRead(member.V3.Store, request), call.CancellationToken);
        if (member.V3.Store.FindError(request) is { } error)
        {
            throw RpcErrors.Of(error);
        }
    }

    /// <summary>Executes a range or a read-only transaction, without a log entry.</summary>
    private async ValueTask<V3Result> ReadAsync(MvccRequest request, bool isSerializable, V3Call call)
    {
        if (!isSerializable)
        {
            await raft.WaitForReadIndexAsync(call);
        }

        var store = member.V3.Store;
        var auth = store.Auth;
        await AuthorizeAsync(request, skipsRecheck: true, call);
        await PrefetchAsync(request, call);
        await member.Threads.SwitchFor(call.Requester.Schedule(KvWorkEstimate.ForRead(store, request)), call.CancellationToken);
        call.CancellationToken.ThrowIfCancellationRequested();
        call.Enter(RequestPhase.Apply);
        var startedAt = member.Clock.GetTimestamp();
        var read = request is TxnRequest txn ? store.Read(txn) : store.Range((RangeRequest)request);
        if (request is RangeRequest)
        {
            member.V3.MvccCounters.RequestTimes.RecordRange(read, member.Clock.GetElapsedTime(startedAt));
        }

        if (store.Auth != auth)
        {
            await authorizer.RecheckAsync(call); // The read may have seen writes that followed a revocation.
        }

        var result = RaftRequests.Unwrap<V3Result>(read);
        member.V3.MvccCounters.Count(result);
        return result;
    }

    /// <summary>Reads the values that decide a request on a thread of its own, so that no shared thread waits for them.</summary>
    private ValueTask<PrefetchResult> PrefetchAsync(MvccRequest request, V3Call call)
    {
        var result = member.V3.Store.Prefetch(request, mayBlock: false);
        return result == PrefetchResult.WouldBlock ? ReadFromDiskAsync(request, call) : new(result);
    }

    private async ValueTask<PrefetchResult> ReadFromDiskAsync(MvccRequest request, V3Call call)
    {
        call.Enter(RequestPhase.Disk);
        await member.Threads.SwitchFor(LongWork.ForDisk, call.CancellationToken);
        var result = member.V3.Store.Prefetch(request, mayBlock: true);
        call.Enter(RequestPhase.Queue);
        return result;
    }

    /// <summary>Checks the permissions, and only then the scan limit, which reveals how many keys there are.</summary>
    private async ValueTask AuthorizeAsync(MvccRequest request, bool skipsRecheck, V3Call call)
    {
        var isMixed = member.Proposals.MayHaveEtcds;
        await authorizer.RequireAsync(call, a => a.Check(request) ?? (isMixed ? a.CheckInvertedRanges(request) : null), skipsRecheck);
        if (request is TxnRequest txn && !member.V3.Store.IsWithinScanLimit(txn))
        {
            throw member.Guards.Report(Guard.FixedLimit, RpcErrors.TxnScansTooMuch());
        }
    }
}
