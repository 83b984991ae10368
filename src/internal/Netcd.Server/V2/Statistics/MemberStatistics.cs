using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Proposals;
using Netcd.Transport.Statistics;

namespace Netcd.Server.V2.Statistics;

/// <summary>A member's statistics. Thread-safe.</summary>
public sealed class MemberStatistics
{
    private readonly MemberId _id;
    private readonly string _name;
    private readonly DateTimeOffset _startTime;
    private readonly RaftProgress _progress;
    private readonly LeaderTenureTracker _leaderClock;
    private readonly ClusterMembership _membership;
    private readonly PeerStatistics _peers;
    private readonly PendingProposals _pending;
    private readonly TimeProvider _time;

    internal MemberStatistics(
        MemberId id,
        string name,
        DateTimeOffset startTime,
        RaftProgress progress,
        LeaderTenureTracker leaderClock,
        ClusterMembership membership,
        PeerStatistics peers,
        PendingProposals pending,
        TimeProvider time)
    {
        _id = id;
        _name = name;
        _startTime = startTime;
        _progress = progress;
        _leaderClock = leaderClock;
        _membership = membership;
        _peers = peers;
        _pending = pending;
        _time = time;
    }

    /// <summary>The number of writes and quorum reads from this member's clients that are waiting for the cluster.</summary>
    public int PendingProposals => _pending.Count;

    /// <summary>The number of proposals that were rejected or timed out.</summary>
    public long FailedProposals => _pending.Failures;

    /// <summary>Traffic to and from each peer.</summary>
    public IReadOnlyList<PeerTraffic> Peers =>
        [.. _peers.Traffic().Where(peer => _membership.Current.Members.ContainsKey(peer.Member))];

    /// <summary>Statistics about the followers; null unless this member is the leader.</summary>
    public LeaderStatistics? Leader => _progress.Role != RaftRole.Leader
        ? null
        : new LeaderStatistics { Leader = _id, Followers = _peers.Followers() };

    public SelfStatistics Self
    {
        get
        {
            var leadership = _leaderClock.Current;
            return new SelfStatistics
            {
                Name = _name,
                Id = _id,
                Role = _progress.Role,
                StartTime = _startTime,
                Leader = leadership.Leader,
                LeaderStartTime = leadership.Since,
                LeaderUptime = _time.GetElapsedTime(leadership.Timestamp),
                Received = _peers.Received,
                Sent = _peers.Sent,
            };
        }
    }
}
