using System.Collections.Immutable;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Proposals;
using Netcd.Server.V3.Quota;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Admits a write only if it fits into the <see cref="StorageQuota"/>. Thread-safe.</summary>
internal sealed class V3Quota(Member member)
{
    /// <summary>The overhead that etcd charges for a put, in addition to its key and value.</summary>
    private const long PutOverheadBytes = 256;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Reserves space for the puts of a request. Hold the reservation until the proposal completes.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no space.</exception>
    public ValueTask<SpaceReservation> ReserveAsync(MvccRequest request, CancellationToken cancellationToken) =>
        ReserveAsync(CostOf(request), cancellationToken);

    /// <summary>Reserves space for a lease.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no space.</exception>
    public ValueTask<SpaceReservation> ReserveLeaseAsync(CancellationToken cancellationToken) =>
        ReserveAsync(MvccSize.LeaseBytes, cancellationToken);

    private ValueTask<SpaceReservation> ReserveAsync(long bytes, CancellationToken cancellationToken) =>
        bytes == 0 ? default
        : member.BackendRefusal is { } refusal ? throw RpcErrors.Of(refusal)
        : !member.V3.Quota.IsAlarmActive && member.V3.Quota.TryReserve(bytes) is { } reservation ? new(reservation)
        : WaitForSpaceAsync(bytes, cancellationToken);

    private async ValueTask<SpaceReservation> WaitForSpaceAsync(long bytes, CancellationToken cancellationToken)
    {
        // This member may not have applied a compaction or the alarm's deactivation yet.
        if (await member.Proposals.ConfirmLeadershipAsync(cancellationToken) is { } failed)
        {
            throw RpcErrors.Of(failed);
        }

        if (await PollInTurnAsync(bytes, cancellationToken) is { } reservation)
        {
            return reservation;
        }

        if (!member.V3.Quota.IsAlarmActive)
        {
            await member.V3.Quota.RaiseAlarmAsync(bytes).WaitAsync(cancellationToken); // After the turn, so that the waiters share it.
        }

        throw RpcErrors.Of(V3Error.NoSpace);
    }

    /// <summary>Returns null if the write will not fit. The writes ahead time out first, so the turn comes in time.</summary>
    private async ValueTask<SpaceReservation?> PollInTurnAsync(long bytes, CancellationToken cancellationToken)
    {
        var quota = member.V3.Quota;
        var startedAt = member.Clock.GetTimestamp();
        using var turn = await quota.Waiters.EnterAsync(cancellationToken);
        while (!quota.IsAlarmActive)
        {
            if (quota.TryReserve(bytes) is { } reservation)
            {
                return reservation;
            }

            if (!quota.Fits(bytes) && !quota.TryMakeRoom(bytes))
            {
                break;
            }

            if (member.BackendRefusal is { } refusal)
            {
                throw RpcErrors.Of(refusal);
            }

            // Backpressure: db lags, a compaction is making room, or the writes in flight hold the rest and may write nothing.
            if (member.Clock.GetElapsedTime(startedAt) >= member.RequestTimeout)
            {
                throw RpcErrors.Of(ProposalResult.TooManyRequests);
            }

            await Task.Delay(RetryInterval, member.Clock, cancellationToken);
        }

        return null;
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
