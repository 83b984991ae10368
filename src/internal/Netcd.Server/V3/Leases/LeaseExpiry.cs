using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Proposals;

namespace Netcd.Server.V3.Leases;

/// <summary>
/// Makes the leader revoke expired leases through the log, so that they end at the same index on every member. Driver thread only.
/// </summary>
internal sealed class LeaseExpiry(
    RaftNode node, LeaseClocks clocks, LeaseCheckpoints checkpoints, RequestIdSequence requestIds, TimeProvider time)
{
    private const int RevocationsPerCheckMax = 500; // This and the interval are the same as in etcd.

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    private ulong _term; // The last term in which this member was the leader.
    private long _checkedAt;

    /// <summary>Call it in each driver iteration.</summary>
    /// <param name="acceptsProposals">Whether this member currently accepts proposals.</param>
    public void Observe(bool acceptsProposals)
    {
        // Unapplied entries of earlier leaders may still revoke leases, so allow no renewals until they are applied.
        if (node.Role != RaftRole.Leader || node.LastApplied.Term != node.Term)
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
            checkpoints.Restart();
        }

        if (acceptsProposals)
        {
            checkpoints.ProposeDue();
        }

        if (acceptsProposals && time.GetElapsedTime(_checkedAt) >= Interval)
        {
            _checkedAt = time.GetTimestamp();
            var expired = clocks.TakeExpired(RevocationsPerCheckMax, RetryInterval);
            foreach (var lease in expired.Count == 0 ? expired : expired.Except(PendingRevocations.In(node)))
            {
                node.Propose(V3CommandCodec.EncodeRevocation(requestIds.Next(), lease, V3Identity.Leader));
            }
        }
    }
}
