using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Transport;

namespace Netcd.Server.Compatibility.Versions;

/// <summary>Stops a member whose cluster has moved to a version that it does not support.</summary>
internal sealed class VersionGate(ClusterMembership membership, ReportedVersion reported, MembershipLogger log)
{
    /// <summary>Checks and logs a version that an entry sets.</summary>
    /// <exception cref="MemberStartException">The version is too high.</exception>
    public void Check(string next)
    {
        Check(next, reported);
        log.LogVersion(membership.Current.Version, next);
    }

    /// <summary>Checks a cluster version from a snapshot or the log.</summary>
    /// <exception cref="MemberStartException">The version is too high.</exception>
    public static void Check(string? version, ReportedVersion reported)
    {
        var highest = reported.MaxCluster;
        if (!EtcdVersion.TryParse(version, out var cluster) || ReportedVersion.ClusterVersionOf(cluster) <= highest)
        {
            return;
        }

        var advice = reported.Dialect == Dialect.Etcd23
            ? "Start a version that the cluster speaks with this data directory."
            : $"netcd takes over clusters up to version {highest.ToString(2)}: start the etcd that the directory came from. Then "
                + $"downgrade the cluster to {highest.ToString(2)}, or save a snapshot and restore it with 'netcdctl snapshot restore'.";
        var newest = reported.Features.HasV3Api ? ReportedVersion.ForCluster(highest).Server : reported.Server;
        throw new MemberStartException(
            $"cluster cannot be downgraded (current version: {newest} is lower than determined cluster "
            + $"version: {cluster.ToString(2)}). {advice}");
    }
}
