using Netcd.Raft;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The flags of <c>backup</c>, in etcdctl and in etcdutl. An empty path stands for a flag that is not given.</summary>
internal sealed record BackupOptions(string DataDir, string BackupDir)
{
    public string WalDir { get; init; } = "";

    public string BackupWalDir { get; init; } = "";

    /// <summary>Whether an etcd must be stopped, as for etcdctl. The v3 data is also copied without this.</summary>
    public bool WithV3 { get; init; }

    public bool WithoutV3 { get; init; }

    /// <summary>Whether to print the log lines of etcdctl. Otherwise a good backup writes nothing to standard error.</summary>
    public bool IsEtcdctl { get; init; } = true;

    /// <summary>Whether to wait for a running etcd to exit, as etcdctl does. etcdutl fails after a second.</summary>
    public bool WaitsForLock { get; init; } = true;

    public Dialect Dialect { get; init; } = Dialect.Etcd34;
}
