using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Compaction;
using Netcd.Server.Leases;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Storage;

namespace Netcd.Server.Driver;

/// <summary>
/// What a leader does besides replicating: it lets keys and leases expire, gives up old revisions, makes voters of learners, and
/// gives all members one time. Driver thread only.
/// </summary>
/// <param name="node">Consensus.</param>
/// <param name="expiry">Says which keys of the v2 API are due.</param>
/// <param name="leases">Ends leases of the v3 API.</param>
/// <param name="compaction">Gives up its old revisions.</param>
/// <param name="quota">Raises the alarm when memory runs short, at followers too.</param>
/// <param name="capabilities">Probes the other members, at followers too.</param>
/// <param name="learners">Sees when they have caught up.</param>
/// <param name="time">The time that the leader tells, which followers take over.</param>
/// <param name="clock">By which keys expire.</param>
internal sealed class LeaderDuties(
    RaftNode node,
    V2ExpirySweep expiry,
    LeaseExpiry leases,
    AutoCompaction compaction,
    StorageQuota quota,
    PeerCapabilities capabilities,
    LearnerPromoter learners,
    LeaderClockSync time,
    TimeProvider clock)
{
    private ulong _term; // The last term in which this member was the leader.

    /// <summary>Whether more keys are due than one command removes.</summary>
    public bool IsBehind => node.Role == RaftRole.Leader && expiry.IsBehind;

    /// <summary>Passes a message to Raft, and adopts the time that it carries.</summary>
    public void Step(Message message)
    {
        time.ReadVote(message);
        node.Step(message);
        time.ReadHeartbeat(message);
    }

    /// <summary>Adopts the time of a sync entry.</summary>
    public void Apply(V2Command sync) => time.ReadSync(sync);

    /// <summary>Call it on each tick.</summary>
    public void Tick()
    {
        time.Tick();
        quota.Tick();
        capabilities.ProbeInBackground();
        learners.Observe(node);
    }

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

        if (expiry.NextTime(nowNs) is { } timeNs)
        {
            node.Propose(V2CommandCodec.Encode(new V2Command { Method = V2Method.Sync, TimeNs = timeNs }));
        }
    }
}
