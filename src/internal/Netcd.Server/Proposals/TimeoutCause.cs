using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Transport;

namespace Netcd.Server.Proposals;

/// <summary>Determines the likely cause of a request timeout, as far as this member can tell. Thread-safe.</summary>
internal sealed class TimeoutCause(
    MemberId self,
    ClusterMembership membership,
    IPeerTransport peers,
    Server.Leadership.RaftProgress progress,
    LeaderTenureTracker leaderClock,
    TimeSpan electionTimeout,
    TimeProvider time)
{
    public ProposalResult.Failed Find(long requestedAt)
    {
        var elected = leaderClock.Current.Timestamp;
        if (requestedAt < elected && time.GetElapsedTime(requestedAt, elected) < 2 * electionTimeout)
        {
            return ProposalResult.TimedOutByLeaderFailure;
        }

        var leader = progress.Leader;
        var isConnected = leader == MemberId.None
            || (leader == self ? IsConnectedToQuorum(requestedAt) : IsConnected(leader, requestedAt));
        return isConnected ? ProposalResult.TimedOut : ProposalResult.TimedOutByLostConnection;
    }

    private bool IsConnectedToQuorum(long since) =>
        membership.Current.IsQuorum(voter => voter == self || IsConnected(voter, since));

    private bool IsConnected(MemberId member, long since) => peers.ActiveSince(member)?.Timestamp < since;
}
