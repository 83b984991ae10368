using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>A change of the cluster's state other than of its membership. Immutable.</summary>
public closed record ClusterCommand
{
    /// <summary>Sets the cluster version, such as <c>3.6.0</c>.</summary>
    public sealed record SetVersion(string Version) : ClusterCommand;

    /// <summary>Publishes a member's name and client URLs, in the form of <see cref="MemberJson.WriteAttributes"/>.</summary>
    public sealed record SetAttributes(MemberId Member, byte[] Json) : ClusterCommand;

    /// <summary>Starts or ends a downgrade.</summary>
    public sealed record SetDowngrade(DowngradeJob Job) : ClusterCommand;
}
