using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Proposals;
using Netcd.Wire;

namespace Netcd.Server.V3.Leases;

/// <summary>
/// Makes the leader log the remaining TTLs of long leases, so that a new leader does not start them anew. Driver thread only.
/// </summary>
internal sealed class LeaseCheckpoints(
    RaftNode node, LeaseClocks clocks, Func<bool> isEnabled, RequestIdSequence requestIds, TimeProvider time)
{
    private const int LeasesPerEntryMax = 1000; // This and the interval are the same as in etcd.

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    private Queue<long> _due = [];
    private long _sweptAt;

    /// <summary>Starts the interval when this member becomes the leader.</summary>
    public void Restart()
    {
        (_due, _sweptAt) = ([], time.GetTimestamp());
        if (isEnabled())
        {
            clocks.AssumeCheckpoints(Interval);
        }
    }

    /// <summary>Proposes at most one entry. Call it while this member is the leader and accepts proposals.</summary>
    public void ProposeDue()
    {
        if (_due.Count == 0 && isEnabled() && time.GetElapsedTime(_sweptAt) >= Interval)
        {
            (_due, _sweptAt) = (new Queue<long>(clocks.ListUnordered()), time.GetTimestamp());
        }

        if (_due.Count > 0 && clocks.TakeCheckpoints(_due, LeasesPerEntryMax, Interval) is { Count: > 0 } leases)
        {
            var request = V3CommandCodec.EncodeCheckpoints(leases.ExceptBy(PendingRevocations.In(node), static next => next.Lease));
            node.Propose(V3CommandCodec.Encode(requestIds.Next(), EntryKind.LeaseCheckpoint, request.Span));
        }
    }
}
