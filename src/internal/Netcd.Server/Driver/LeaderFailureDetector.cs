using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Reports to Raft what the connections reveal about the leader, which speeds up the next election. Driver thread only.</summary>
internal sealed class LeaderFailureDetector(
    RaftNode node, IPeerTransport peers, PeerProber prober, InFlightProposals inFlight, ILogger logger)
{
    /// <summary>Call it before each tick.</summary>
    public void Tick()
    {
        if (node.Role == RaftRole.Follower && node.Leader != MemberId.None && peers.ActiveSince(node.Leader) is null)
        {
            node.ReportLeaderDisconnected();
        }
    }

    /// <summary>
    /// Suspects a leader whose peer port refuses connections. It may be alive behind a firewall, so it must be one that renews no lease
    /// without a quorum. An etcd relies on having no successor for an election timeout.
    /// </summary>
    public void OnConnectionRefused(MemberId member)
    {
        if (member == node.Leader && !node.SuspectsLeader && prober.ConfirmsRenewals(member))
        {
            MemberLog.LeaderSuspected(logger, member);
            node.SuspectLeader();
            inFlight.OnLeaderSuspected();
        }
    }
}
