namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The argument and flags of etcdutl's <c>snapshot restore</c>, with its defaults.</summary>
internal sealed record SnapshotRestoreOptions(string File)
{
    public string Name { get; init; } = "default";

    /// <summary>Empty for the name followed by <c>.etcd</c>.</summary>
    public string DataDir { get; init; } = "";

    /// <summary>Empty to keep the WAL in the data directory.</summary>
    public string WalDir { get; init; } = "";

    public string InitialCluster { get; init; } = "default=http://localhost:2380";

    public string InitialClusterToken { get; init; } = "etcd-cluster";

    /// <summary>The value of <c>--initial-advertise-peer-urls</c>.</summary>
    public string PeerUrls { get; init; } = "http://localhost:2380";

    public bool SkipHashCheck { get; init; }

    public ulong BumpRevision { get; init; }

    public bool MarkCompacted { get; init; }

    /// <summary>Whether a sole member's revision is raised without those two flags. Several may each be restored by another tool.</summary>
    public bool RaisesSoleMember { get; init; }
}
