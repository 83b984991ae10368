using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Reports to Raft that the leader is disconnected, gone or removed, which speeds up the election. Driver only.</summary>
internal sealed class LeaderFailureDetector(
    RaftNode node, ClusterMembership membership, IPeerTransport peers, PeerProber prober, ExitedPeers exited, ILogger logger)
{
    /// <summary>Call it before each tick.</summary>
    public void Tick()
    {
        if (node.Role != RaftRole.Follower || node.Leader == MemberId.None)
        {
            return;
        }

        if (peers.ActiveSince(node.Leader) is null)
        {
            node.ReportLeaderDisconnected();
        }

        if (membership.Current.Removed.Contains(node.Leader))
        {
            OnLeaderRemoved();
        }
    }

    /// <summary>
    /// Suspects a leader whose peer port refuses connections. It may be alive behind a firewall, so it must be one that renews no lease
    /// without a quorum. An etcd relies on having no successor for an election timeout.
    /// </summary>
    public void OnConnectionRefused(MemberId member)
    {
        exited.OnExit(member);
        if (member == node.Leader && !node.SuspectsLeader && prober.ConfirmsRenewals(member))
        {
            MemberLog.LeaderSuspected(logger, member);
            node.SuspectLeader();
        }
    }

    private void OnLeaderRemoved()
    {
        exited.OnExit(node.Leader);

        // The prober has forgotten a removed member. But one that checks the terms of proposals also confirms its renewals.
        if (!node.SuspectsLeader && node.BindsProposalsToTerm)
        {
            node.SuspectLeader();
        }
    }
}
