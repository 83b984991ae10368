using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;

namespace Netcd.Server.Compatibility.Versions;

/// <summary>Follows the releases of the etcds among the members: in the log's history, the played version and proposals.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class EtcdMembers(
    ClusterMembership membership, EtcdReleaseHistory history, VersionChoice versionChoice, RaftNode node, MarkerWriter writer,
    bool keepsV3Data)
{
    private volatile Version? _release;
    private volatile PeerProgram? _withoutV2;

    /// <summary>The rules for an entry that this member proposes: those of the etcds, if there may be any.</summary>
    /// <remarks>In a cluster of version 3.7 only a 3.7 can be a member, or replay the log later.</remarks>
    public ApplyRules ProposalRules
    {
        get
        {
            var release = HasPeers ? _release : null;
            return membership.Current.Features.ChecksTxnRanges && !EtcdFeatures.Of(release).ChecksTxnRanges
                ? EtcdApplyRules.Of(ReportedVersion.Etcd37.Server)
                : release is null ? ApplyRules.SkipsRangeErrors : EtcdApplyRules.Of(release);
        }
    }

    /// <summary>Whether an etcd may be a member.</summary>
    public bool MayBePresent => HasPeers && _release is not null;

    /// <summary>The rules for a grant of a permission. Netcds alone sort stably, which every release of netcd can replay.</summary>
    public ApplyRules GrantRules => ProposalRules | (MayBePresent ? ApplyRules.SortsLikeGo : ApplyRules.None);

    /// <summary>A member that was an etcd 3.6 or later when it was last probed, or null.</summary>
    public PeerProgram? WithoutV2 => HasPeers ? _withoutV2 : null;

    private bool HasPeers => membership.Current.Members.Count > 1;

    public void Observe(KnownPeers peers)
    {
        var etcds = peers.Others.Select(static peer => peer.Program).OfType<PeerProgram>().Where(static peer => peer.IsEtcd3).ToList();
        var release = etcds.Count == 0 ? null : EtcdReleaseHistory.Prevailing(etcds.Select(static etcd => etcd.Release));
        var hasUnseenPeer = peers.Others.Any(static peer => peer.Program is null);
        if (release is not null && release != history.Present && keepsV3Data)
        {
            writer.Post(() => history.Follow(node.AppliedIndex + 1, release));
        }
        else if (release is null && !hasUnseenPeer && history.Present is not null)
        {
            writer.Post(history.RecordDeparture);
        }

        if (release is not null && history.GoSortFrom == 0 && keepsV3Data)
        {
            writer.Post(() => history.SortLikeGo(node.AppliedIndex + 1));
        }

        _release = release ?? (hasUnseenPeer ? history.Present : null);
        _withoutV2 = etcds.Find(static etcd => etcd.LacksV2);
        if (etcds.Count > 0 || !hasUnseenPeer)
        {
            versionChoice.FollowEtcds(etcds.Min(static etcd => etcd.Release));
        }
    }
}
