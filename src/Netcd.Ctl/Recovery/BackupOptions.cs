using Netcd.Raft;

namespace Netcd.Ctl.Recovery;

/// <summary>The flags of <c>backup</c>, in etcdctl and in etcdutl. An empty path stands for a flag that is not given.</summary>
internal sealed record BackupOptions(string DataDir, string BackupDir)
{
    public string WalDir { get; init; } = "";

    public string BackupWalDir { get; init; } = "";

    /// <summary>Whether to copy the v3 data of an etcd, which must be stopped. netcd's is always copied.</summary>
    public bool WithV3 { get; init; }

    /// <summary>Whether to wait for a running etcd to exit, as etcdctl does. etcdutl fails after a second.</summary>
    public bool WaitsForLock { get; init; } = true;

    public Dialect Dialect { get; init; } = Dialect.Etcd34;
}
