using System.Collections.Immutable;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.V3.Quota;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Admits a write only if it fits into the quotas of its prefixes and the <see cref="StorageQuota"/>. Thread-safe.</summary>
internal sealed class V3Quota(Member member)
{
    /// <summary>The overhead that etcd charges for a put, in addition to its key and value.</summary>
    private const long PutOverheadBytes = 256;

    private StorageQuota Storage => member.V3.Quota;

    /// <summary>Reserves space for the puts of a request. Hold the reservation until the proposal completes.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no space.</exception>
    public async ValueTask ReserveAsync(Reservation room, MvccRequest request, CancellationToken cancellationToken)
    {
        // The prefixes come first, so that a write beyond one raises no alarm.
        ThrowIfFailed(await member.Prefixes.ReserveV3Async(room, request, cancellationToken));
        await ReserveAsync(room, request, CostOf(request), cancellationToken);
    }

    /// <summary>The same for a lease.</summary>
    public ValueTask ReserveLeaseAsync(Reservation room, CancellationToken cancellationToken) =>
        ReserveAsync(room, request: null, MvccSize.LeaseBytes, cancellationToken);

    private ValueTask ReserveAsync(Reservation room, MvccRequest? request, long bytes, CancellationToken cancellationToken) =>
        bytes == 0 || TryReserve(room, bytes) ? default : WaitForSpaceAsync(room, request, bytes, cancellationToken);

    private bool TryReserve(Reservation room, long bytes)
    {
        ThrowIfFailed(member.Disk.BackendRefusal);
        return !Storage.IsAlarmActive && Storage.TryReserve(room, bytes);
    }

    private async ValueTask WaitForSpaceAsync(Reservation room, MvccRequest? request, long bytes, CancellationToken cancellationToken)
    {
        // This member may not have applied a compaction or the alarm's deactivation yet.
        ThrowIfFailed(await member.Proposals.ConfirmLeadershipAsync(cancellationToken));
        var isReserved = false;
        if (!await Storage.Budget.WaitAsync(TryDecide, member.RequestTimeout, cancellationToken))
        {
            throw RpcErrors.Of(ProposalResult.TooManyRequests);
        }

        if (!isReserved)
        {
            await (Storage.IsAlarmActive ? Task.CompletedTask : Storage.RaiseAlarmAsync(bytes)).WaitAsync(cancellationToken);
            if (request is null || !Storage.TryReserveMargin(room, request, bytes))
            {
                throw RpcErrors.Of(V3Error.NoSpace);
            }
        }

        // Undecided while db lags, a compaction makes room, or the writes in flight hold the rest and may write nothing.
        bool TryDecide()
        {
            isReserved = TryReserve(room, bytes);
            return isReserved || Storage.IsAlarmActive || !(Storage.Fits(bytes) || Storage.TryMakeRoom(bytes));
        }
    }

    private static void ThrowIfFailed(ProposalResult.Failed? failed)
    {
        if (failed is not null)
        {
            throw RpcErrors.Of(failed);
        }
    }

    /// <summary>A transaction costs as much as its larger branch. Unlike in etcd, nested transactions and kept values count.</summary>
    private long CostOf(MvccRequest request) => request switch
    {
        PutRequest put => PutOverheadBytes + put.Key.Length + (put.IgnoreValue ? ValueLengthOf(put.Key) : put.Value.Length),
        TxnRequest txn => Math.Max(CostOf(txn.Success), CostOf(txn.Failure)),
        _ => 0,
    };

    private long CostOf(ImmutableArray<MvccRequest> branch)
    {
        var cost = 0L;
        foreach (var request in branch)
        {
            cost += CostOf(request);
        }

        return cost;
    }

    private long ValueLengthOf(ReadOnlyMemory<byte> key) =>
        member.V3.Store.Range(new RangeRequest(KeyRange.Of(key))) is V3Result.Found { Keys: [var record] }
            ? record.StoredBytes - record.Key.Length
            : 0;
}
