using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Entries;
using Netcd.Server.Membership;
using Netcd.Server.Time;
using Netcd.Server.V2;
using Netcd.Server.V3.Compaction;
using Netcd.Server.V3.Corruption;
using Netcd.Server.V3.Leases;
using Netcd.Server.V3.Quota;

namespace Netcd.Server.Driver;

/// <summary>
/// The leader's work besides replication: expires keys and leases, compacts old revisions, promotes learners, and synchronizes the
/// members' time. Driver thread only.
/// </summary>
/// <param name="node">The Raft node.</param>
/// <param name="expiry">Finds the v2 keys that are due to expire.</param>
/// <param name="v2">Knows whether a v2 entry may be proposed.</param>
/// <param name="wayBack">Opens the way back to etcd, and logs its state on followers too.</param>
/// <param name="leases">Expires v3 leases.</param>
/// <param name="compaction">Compacts old v3 revisions.</param>
/// <param name="quota">Raises the alarm when memory runs low, on followers too.</param>
/// <param name="prober">Probes the other members, on followers too.</param>
/// <param name="corruption">Compares hashes with the other members, on followers too.</param>
/// <param name="learners">Detects when learners have caught up.</param>
/// <param name="time">Distributes the leader's time, which followers adopt.</param>
/// <param name="clock">The clock for key expiry.</param>
internal sealed class LeaderDuties(
    RaftNode node,
    V2ExpirySweep expiry,
    V2Gate v2,
    WayBackKeeper wayBack,
    LeaseExpiry leases,
    AutoCompaction compaction,
    StorageQuota quota,
    PeerProber prober,
    CorruptionMonitor corruption,
    AutoPromoter learners,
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
        prober.ProbeInBackground();
        corruption.Tick();
        learners.Observe(node);
        wayBack.Tick();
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

        if (expiry.NextTime(nowNs) is { } timeNs && v2.Refusal is null)
        {
            node.Propose(V2CommandCodec.Encode(new V2Command { Method = V2Method.Sync, TimeNs = timeNs }));
        }
    }
}
