using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Proposals;

namespace Netcd.Server.Leases;

/// <summary>Has a leader end leases that are over, through the log: then they end at the same place everywhere. Driver thread only.</summary>
internal sealed class LeaseExpiry(RaftNode node, LeaseClocks clocks, RequestIdSequence requestIds, TimeProvider time)
{
    private const int LeasesAtOnceMax = 500; // As etcd, so with the interval.

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    private ulong _term; // The last in which this member led.
    private long _lookedAt;

    /// <summary>To be called at each turn.</summary>
    /// <param name="takesProposals">Whether this member would take a proposal now.</param>
    public void Observe(bool takesProposals)
    {
        // Entries of earlier leaders may still end leases, which nobody must renew before.
        if (node.Role != Role.Leader || node.TermAt(node.AppliedIndex) != node.Term)
        {
            if (clocks.IsRunning)
            {
                clocks.Stop();
            }

            return;
        }

        if (_term != node.Term || !clocks.IsRunning)
        {
            _term = node.Term;
            clocks.Start();
        }

        if (takesProposals && time.GetElapsedTime(_lookedAt) >= Interval)
        {
            _lookedAt = time.GetTimestamp();
            foreach (var lease in clocks.TakeExpired(LeasesAtOnceMax, RetryInterval))
            {
                node.Propose(LogCommandCodec.EncodeRevocation(requestIds.Next(), lease));
            }
        }
    }
}
