namespace Netcd.Raft;

/// <summary>The format of a cluster's files and peer protocol, elections included. All members share one.</summary>
/// <remarks>There are only these two. A later release of etcd 3 is another <see cref="ReportedVersion"/>, not another dialect.</remarks>
public enum Dialect
{
    /// <summary>etcd 2.3: no <c>db</c> file, no zeros after the log, no CheckQuorum, no leadership transfer.</summary>
    Etcd23,

    /// <summary>etcd 3: a <c>db</c> file, zeros may follow the log, and a leader without a quorum steps down.</summary>
    Etcd34,
}
