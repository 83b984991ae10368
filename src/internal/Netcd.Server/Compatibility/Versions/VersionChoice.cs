using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Store.V2;

namespace Netcd.Server.Compatibility.Versions;

/// <summary>Decides which etcd version this member reports (decision 58). Thread-safe.</summary>
/// <remarks>
/// Peers derive the cluster version from it: less than that would make an etcd 3.5 leader lower it, and block an upgrade or a
/// downgrade. More would raise it.
/// </remarks>
/// <param name="dialect">The dialect of the data directory.</param>
/// <param name="requested">The version that <c>--dialect</c> asks for, or null.</param>
/// <param name="package">The release that the package stands for, or null.</param>
/// <param name="membership">Has the cluster version and the downgrade.</param>
/// <param name="v2">The v2 store.</param>
/// <param name="survey">What the peers said at the start.</param>
/// <param name="logger">Logs for the operator.</param>
internal sealed class VersionChoice(
    Dialect dialect, Version? requested, ReportedVersion? package, ClusterMembership membership, V2StoreReader v2, ProbedPeers survey,
    ILogger logger)
{
    private volatile Version? _requested = requested;
    private volatile Version? _reported = survey.ClusterVersions.Max();
    private volatile Version? _lowestEtcd = survey.LowestEtcd;
    private ReportedVersion? _logged; // Driver thread only.

    public ReportedVersion Current =>
        dialect == Dialect.Etcd23 ? ReportedVersion.Etcd2
        : package is not null ? ChooseFor(package)
        : ReportedVersion.ForCluster(membership.Current.IsDowngrading ? Cluster : Max(Cluster, Max(_requested, Followed)));

    /// <summary>The cluster version. A member that is still catching up knows it from its peers.</summary>
    public Version? Cluster => Max(membership.Current.ParsedVersion, _reported);

    /// <summary>An etcd that cannot hold the cluster's v2 data gets no entry, and must not raise the version either.</summary>
    private Version? Followed => _lowestEtcd is var lowest && EtcdFeatures.Of(lowest).LacksV2 && V2Rollback.HasData(v2) ? null : lowest;

    /// <summary>Sets the lowest release among the etcd members; null if there is none.</summary>
    public void FollowEtcds(Version? lowest) => _lowestEtcd = lowest;

    /// <summary>Call it once this member has applied an entry of its own. From then on its cluster version is current.</summary>
    public void OnCaughtUp() => _reported = null;

    /// <summary>Driver thread, after each change.</summary>
    public void OnClusterChanged()
    {
        SuspendRequestedVersion();
        LogIfNotAsPackaged();
    }

    private static Version? Max(Version? left, Version? right) => left > right ? left : right;

    private ReportedVersion ChooseFor(ReportedVersion release) =>
        ReportedVersion.ForCluster(Max(Cluster, Packaged(release))) is var chosen && chosen.Server != release.Server ? chosen : release;

    /// <summary>Returns the package's release, or null in an older cluster which that etcd would not raise.</summary>
    private Version? Packaged(ReportedVersion release) =>
        Cluster is { } cluster && cluster < release.Cluster && EtcdFeatures.Of(cluster).IsDecided
            && !release.WouldRaise(cluster, V2Rollback.HasData(v2)) ? null : release.Server;

    private void LogIfNotAsPackaged()
    {
        if (package is null || Current is var versionChoice && versionChoice == _logged)
        {
            return;
        }

        _logged = versionChoice;
        if (versionChoice.Server > package.Server)
        {
            MemberLog.PackageIsOlder(logger, package.ForClients, versionChoice.Server);
        }
        else if (versionChoice.Server < package.Server)
        {
            MemberLog.PackageIsHeldBack(logger, package.ForClients, package.Cluster.ToString(fieldCount: 2));
        }
    }

    /// <summary>Drops a <c>--dialect</c> that would undo a downgrade as soon as it ends.</summary>
    private void SuspendRequestedVersion()
    {
        if (_requested is { } version && membership.Current.Downgrade is { IsEnabled: true } job
            && Version.TryParse(job.TargetVersion, out var target) && version > target)
        {
            _requested = null;
            MemberLog.DialectSuspended(logger, version, target.ToString(fieldCount: 2));
        }
    }
}
