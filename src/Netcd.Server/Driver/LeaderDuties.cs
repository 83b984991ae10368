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
    ExpirySweep expiry,
    LeaseExpiry leases,
    AutoCompaction compaction,
    StorageQuota quota,
    PeerCapabilities capabilities,
    LearnerWatch learners,
    LeaderTime time,
    TimeProvider clock)
{
    private ulong _term; // The last in which this member led.

    /// <summary>Whether more keys are due than one command removes.</summary>
    public bool IsBehind => node.Role == Role.Leader && expiry.IsBehind;

    /// <summary>Has consensus take in a message, and takes over the time in it.</summary>
    public void Step(Message message)
    {
        time.ReadVote(message);
        node.Step(message);
        time.ReadHeartbeat(message);
    }

    /// <summary>Takes over the time that the log tells.</summary>
    public void Apply(KeyCommand sync) => time.ReadSync(sync);

    /// <summary>To be called at each tick.</summary>
    public void Tick()
    {
        time.Tick();
        quota.Tick();
        capabilities.ProbeInBackground();
        learners.Observe(node);
    }

    /// <summary>Proposes what is due, if this member leads. To be called at each turn.</summary>
    /// <param name="takesProposals">Whether there is a leader that takes proposals.</param>
    public void Propose(bool takesProposals)
    {
        if (takesProposals && node.Role == Role.Leader)
        {
            LetKeysExpire();
        }

        leases.Observe(takesProposals);
        compaction.Observe(takesProposals);
    }

    private void LetKeysExpire()
    {
        var nowNs = clock.NowNs();
        if (_term != node.Term)
        {
            _term = node.Term;
            expiry.BeginTerm(nowNs);
        }

        if (expiry.NextTime(nowNs) is { } timeNs)
        {
            node.Propose(KeyCommandCodec.Encode(new KeyCommand { Method = KeyMethod.Sync, TimeNs = timeNs }));
        }
    }
}
