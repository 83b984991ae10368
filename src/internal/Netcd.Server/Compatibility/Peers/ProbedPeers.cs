using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>What the other members say about their versions, asked before this member writes or proposes anything.</summary>
/// <param name="Peers">Those that responded.</param>
internal sealed record ProbedPeers(IReadOnlyList<PeerProgram> Peers)
{
    public static ProbedPeers None { get; } = new([]);

    /// <summary>The cluster versions that were reported.</summary>
    public IReadOnlyList<Version> ClusterVersions =>
        [.. Peers.Select(static peer => EtcdVersion.TryParse(peer.Cluster, out var version) ? version : null).OfType<Version>()];

    /// <summary>The lowest release among the etcds; null if none responded.</summary>
    public Version? LowestEtcd => Peers.Where(static peer => peer.IsEtcd3).Min(static peer => peer.Release);

    /// <summary>The release of the cluster's etcds. If none responded, that of the etcds that the netcds remember.</summary>
    public Version? EtcdRelease =>
        EtcdReleaseHistory.Prevailing(Peers.Where(static peer => peer.IsEtcd3).Select(static peer => peer.Release))
        ?? EtcdReleaseHistory.Prevailing(Peers.Select(static peer => peer.Status?.EtcdRelease).OfType<Version>());

    public static async Task<ProbedPeers> TakeAsync(
        IEnumerable<MemberRecord> others, IClusterInquiry inquiry, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(others.Select(other => PeerProgram.QueryAsync(other, inquiry, timeout, cancellationToken)));
        return new ProbedPeers([.. responses.OfType<PeerProgram>()]);
    }
}
