using System.Text;
using Netcd.Raft;
using Netcd.Server.Startup;
using Netcd.Transport;

namespace Netcd.Server.Membership;

/// <summary>Stops a member whose cluster has gone on to a version that it does not speak.</summary>
internal sealed class VersionGate(ClusterMembership membership, AnnouncedVersion announced, MembershipNews news)
{
    /// <summary>Checks a version that the log sets, and says so.</summary>
    /// <exception cref="MemberStartException">It is too high.</exception>
    public void Check(byte[] version)
    {
        var next = Encoding.UTF8.GetString(version);
        Check(next);
        news.TellVersion(membership.Current.Version, next);
    }

    /// <summary>Checks the version of a cluster that was read from a snapshot.</summary>
    /// <exception cref="MemberStartException">It is too high.</exception>
    public void CheckPresent()
    {
        if (membership.Current.Version is { } version)
        {
            Check(version);
        }
    }

    private void Check(string version)
    {
        var highest = announced.MaxClusterTakenOver;
        if (!EtcdVersion.TryParse(version, out var cluster) || AnnouncedVersion.ClusterVersionOf(cluster) <= highest)
        {
            return;
        }

        var advice = announced.Dialect == Dialect.Etcd23
            ? "Start a version that the cluster speaks with this data directory."
            : $"netcd takes over clusters up to version {highest.ToString(2)}: start the etcd that the directory came from, and "
                + "copy the keys to a new cluster.";
        throw new MemberStartException(
            $"cluster cannot be downgraded (current version: {announced.Server} is lower than determined cluster "
            + $"version: {cluster.ToString(2)}). {advice}");
    }
}
