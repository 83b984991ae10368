using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Entries;
using Netcd.Server.Time;
using Netcd.Server.V2;
using Netcd.Server.V3.Compaction;
using Netcd.Server.V3.Leases;

namespace Netcd.Server.Driver;

/// <summary>The leader's own proposals: it expires keys and leases, and compacts old revisions. Driver thread only.</summary>
/// <param name="node">The Raft node.</param>
/// <param name="expiry">Finds the v2 keys that are due to expire.</param>
/// <param name="v2">Knows whether a v2 entry may be proposed.</param>
/// <param name="leases">Expires v3 leases.</param>
/// <param name="compaction">Compacts old v3 revisions.</param>
/// <param name="clock">The clock for key expiry.</param>
internal sealed class LeaderDuties(
    RaftNode node, V2ExpirySweep expiry, V2Gate v2, LeaseExpiry leases, AutoCompaction compaction, TimeProvider clock)
{
    private ulong _term; // The last term in which this member was the leader.

    /// <summary>Whether more keys are due than one command removes.</summary>
    public bool IsBehind => node.Role == RaftRole.Leader && expiry.IsBehind;

    /// <summary>Proposes what is due if this member is the leader. Call it in each driver iteration.</summary>
    /// <param name="acceptsProposals">Whether there is a leader that accepts proposals.</param>
    public void Propose(bool acceptsProposals)
    {
        if (acceptsProposals && node.Role == RaftRole.Leader)
        {
            ExpireKeys();
        }

        leases.Observe(acceptsProposals);
        compaction.Observe(acceptsProposals);
    }

    private void ExpireKeys()
    {
        var nowNs = clock.NowNs();
        if (_term != node.Term)
        {
            _term = node.Term;
            expiry.BeginTerm(nowNs);
        }

        if (expiry.NextTime(nowNs) is { } timeNs && v2.Refusal is null)
        {
            node.Propose(V2CommandCodec.Encode(new V2Command { Method = V2Method.Sync, TimeNs = timeNs }));
        }
    }
}
