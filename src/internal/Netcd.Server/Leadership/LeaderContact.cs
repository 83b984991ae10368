using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Transport;

namespace Netcd.Server.Leadership;

/// <summary>Notices that the leader of a member without a vote has fallen silent. Thread-safe.</summary>
/// <remarks>A voter forgets such a leader when it campaigns. A learner never campaigns, so Raft remembers its leader for ever.</remarks>
internal sealed class LeaderContact(ClusterMembership membership, RaftProgress progress, TimeSpan electionTimeout, TimeProvider time)
{
    /// <summary>As for a peer connection. A trial's learner does not know the heartbeat interval of the etcd members.</summary>
    private readonly TimeSpan _silenceMax = PeerTimeouts.Extend(TimeSpan.FromSeconds(5), electionTimeout);

    private long _heardAt = time.GetTimestamp();
    private ulong _leaderCommit;

    /// <summary>The commit index in the last append. A follower's own does not pass the end of its log.</summary>
    public ulong LeaderCommit => Volatile.Read(ref _leaderCommit);

    /// <summary>Whether a leader is known, and has not been silent for long.</summary>
    public bool HasLeader => progress.Leader != MemberId.None && !(KeepsLeader && time.GetElapsedTime(HeardAt) > _silenceMax);

    private bool KeepsLeader =>
        progress.Leader != MemberId.None && progress.Leader != membership.Id && membership.Self is not { IsLearner: false };

    private long HeardAt => Volatile.Read(ref _heardAt);

    public void Observe(Message message)
    {
        if (message.Type is MessageType.Heartbeat or MessageType.Append or MessageType.Snapshot)
        {
            Volatile.Write(ref _heardAt, time.GetTimestamp());
        }

        if (message.Type is MessageType.Append)
        {
            Volatile.Write(ref _leaderCommit, message.Commit);
        }
    }

    /// <summary>Whether this member has no vote, and remembers a leader that has sent nothing after a timestamp.</summary>
    public bool IsSilentSince(long timestamp) => KeepsLeader && HeardAt <= timestamp;
}
