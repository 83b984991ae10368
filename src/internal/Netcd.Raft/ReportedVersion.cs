namespace Netcd.Raft;

/// <summary>The etcd release that a member claims to be, and what peers and clients may therefore expect. Immutable.</summary>
public sealed record ReportedVersion
{
    public static ReportedVersion Etcd2 { get; } = new()
    {
        Dialect = Dialect.Etcd23,
        Server = new Version(2, 3, 8),
        MinCluster = new Version(2, 2, 0),
        MaxCluster = new Version(2, 3, 0),
    };

    public static ReportedVersion Etcd3 { get; } = new()
    {
        Dialect = Dialect.Etcd34,
        Server = new Version(3, 4, 23),
        MinCluster = new Version(3, 0, 0),
        MaxCluster = new Version(3, 7, 0),
    };

    /// <summary>What a member reports to its peers in a cluster of version 3.5, and its clients in one of 3.5 or earlier.</summary>
    public static ReportedVersion Etcd35 { get; } = Etcd3 with { Server = new Version(3, 5, 33) };

    public static ReportedVersion Etcd36 { get; } = Etcd3 with { Server = new Version(3, 6, 14) };

    public static ReportedVersion Etcd37 { get; } = Etcd3 with { Server = new Version(3, 7, 1) };

    /// <summary>The format that this release reads and writes.</summary>
    public required Dialect Dialect { get; init; }

    /// <summary>The version that is reported to peers. They derive the cluster version from it.</summary>
    public required Version Server { get; init; }

    /// <summary>The version that is reported to clients. They choose features by it.</summary>
    public Version ForClients => PatchForClients is { } patch ? new(Server.Major, Server.Minor, patch)
        : Features.HasV3Api && Server < Etcd35.Server ? Etcd35.Server : Server;

    /// <summary>The patch release that a package was made for, if any. It changes nothing for peers.</summary>
    public int? PatchForClients { get; init; }

    /// <summary>What the announced release has.</summary>
    public EtcdFeatures Features => EtcdFeatures.Of(Server);

    /// <summary>The lowest cluster version that it works with.</summary>
    public required Version MinCluster { get; init; }

    /// <summary>The highest cluster version whose log and snapshots it understands.</summary>
    public required Version MaxCluster { get; init; }

    /// <summary>The version of a cluster whose members are all of this release.</summary>
    public Version Cluster => ClusterVersionOf(Server);

    /// <summary>Returns what a member with this dialect announces in a new cluster.</summary>
    public static ReportedVersion For(Dialect dialect) => dialect == Dialect.Etcd23 ? Etcd2 : Etcd3;

    /// <summary>Returns the release of etcd 3 that a member reports to play a version.</summary>
    public static ReportedVersion ForCluster(Version? version) => version switch
    {
        { Major: 3, Minor: 5 } => Etcd35,
        { Major: 3, Minor: 6 } => Etcd36,
        { Major: 3, Minor: >= 7 } => Etcd37,
        _ => Etcd3,
    };

    /// <summary>Drops the patch level: <c>3.4.23</c> becomes <c>3.4.0</c>.</summary>
    public static Version ClusterVersionOf(Version member) => new(member.Major, member.Minor, 0);

    /// <summary>Whether this etcd release would raise a cluster: by one minor version, and from 3.6 on only without v2 data.</summary>
    public bool WouldRaise(Version cluster, bool hasV2Data) =>
        cluster.Major == Server.Major && cluster.Minor + 1 == Server.Minor && !(hasV2Data && Features.LacksV2);

    /// <summary>Whether a member may join a running cluster of this version.</summary>
    public bool CanJoin(Version cluster) => cluster >= MinCluster && ClusterVersionOf(cluster) <= MaxCluster;
}
