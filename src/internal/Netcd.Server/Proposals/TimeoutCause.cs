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
    TimeSpan electionTimeout)
{
    public ProposalResult.Failed Find(DateTimeOffset requestedAt)
    {
        var elected = leaderClock.Current.Since;
        if (requestedAt < elected && requestedAt > elected - (2 * electionTimeout))
        {
            return ProposalResult.TimedOutByLeaderFailure;
        }

        var leader = progress.Leader;
        var isConnected = leader == MemberId.None
            || (leader == self ? IsConnectedToQuorum(requestedAt) : IsConnected(leader, requestedAt));
        return isConnected ? ProposalResult.TimedOut : ProposalResult.TimedOutByLostConnection;
    }

    private bool IsConnectedToQuorum(DateTimeOffset since) =>
        membership.Current.IsQuorum(voter => voter == self || IsConnected(voter, since));

    private bool IsConnected(MemberId member, DateTimeOffset since) => peers.ActiveSince(member) < since;
}
