using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>What the other members say about their versions, asked before this member writes or proposes anything.</summary>
/// <param name="Peers">Those that responded.</param>
internal sealed record PeerSurvey(IReadOnlyList<PeerProgram> Peers)
{
    public static PeerSurvey None { get; } = new([]);

    /// <summary>The cluster versions that were reported.</summary>
    public IReadOnlyList<Version> ClusterVersions =>
        [.. Peers.Select(static peer => EtcdVersion.TryParse(peer.Cluster, out var version) ? version : null).OfType<Version>()];

    /// <summary>Whether the cluster is at version 3.5 or later. A member that is still catching up would not know.</summary>
    public bool IsEtcd35 => ClusterVersions.Any(static version => version >= AnnouncedVersion.Etcd35.Cluster);

    /// <summary>The release of the cluster's etcds. If none responded, that of the etcds that the netcds remember.</summary>
    public Version? EtcdRelease =>
        EtcdReleaseHistory.Prevailing(Peers.Where(static peer => peer.IsEtcd3).Select(static peer => peer.Release))
        ?? EtcdReleaseHistory.Prevailing(Peers.Select(static peer => peer.Status?.EtcdRelease).OfType<Version>());

    /// <exception cref="MemberStartException">A member runs etcd 3.6 or later.</exception>
    public static async Task<PeerSurvey> TakeAsync(
        IEnumerable<MemberRecord> others, IClusterInquiry inquiry, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(others.Select(other => PeerProgram.QueryAsync(other, inquiry, timeout, cancellationToken)));
        var survey = new PeerSurvey([.. responses.OfType<PeerProgram>()]);
        return survey.Peers.FirstOrDefault(static peer => peer.LacksV2) is { } newer
            ? throw new MemberStartException(
                $"incompatible with current running cluster: member {newer.Id} is etcd {newer.Release}, and netcd runs beside etcd 3.5 "
                + "at most. Stop all members of a 3.6 cluster and start netcd on each data directory, or downgrade it to 3.5 first "
                + "(etcdctl downgrade enable 3.5, then replace every member by etcd 3.5), or restore a snapshot into a new cluster")
            : survey;
    }
}
