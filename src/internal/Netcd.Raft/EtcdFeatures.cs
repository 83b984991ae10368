namespace Netcd.Raft;

/// <summary>The table from a version of etcd to what it has. The default stands for an unknown version, or one before 3.0.</summary>
public readonly record struct EtcdFeatures
{
    private readonly int? _minor;

    private EtcdFeatures(int minor) => _minor = minor;

    /// <summary>Whether it has the v3 API, and its routes on the peer port.</summary>
    public bool HasV3Api => IsFrom(minor: 0);

    /// <summary>Whether <c>X-Raft-Index</c> is the commit index rather than the applied index.</summary>
    public bool ReportsCommitIndex => IsFrom(minor: 0);

    /// <summary>Whether peers expect SYNC entries even when no key is due.</summary>
    public bool NeedsSyncEntries => !IsFrom(minor: 0);

    /// <summary>Whether every leader responds to a read index request.</summary>
    public bool HasReadIndex => IsFrom(minor: 1);

    /// <summary>Whether all members have agreed on it. A new cluster is at 3.0 until they have all responded.</summary>
    public bool IsDecided => IsFrom(minor: 1);

    public bool HasLearners => IsFrom(minor: 4);

    /// <summary>Whether the version and a member's attributes have entries of their own, instead of v2 puts.</summary>
    public bool HasClusterEntries => IsFrom(minor: 5);

    /// <summary>Whether <c>db</c> has the term and Raft's configuration, and the WAL the members of each snapshot.</summary>
    public bool StoresRaftState => IsFrom(minor: 5);

    /// <summary>Whether an etcd 3.6 may be a member, since it joins a cluster one version below its own.</summary>
    public bool AdmitsEtcd36 => IsFrom(minor: 5);

    public bool HasAlarmHeader => IsFrom(minor: 5);

    public bool HasHealthReason => IsFrom(minor: 5);

    /// <summary>Whether the JSON gateway responds to a failed precondition with 400 instead of 412.</summary>
    public bool HasNewGatewayErrors => IsFrom(minor: 5);

    public bool CancelsNegativeWatch => IsFrom(minor: 5);

    /// <summary>Whether a simple token has the index before its login, instead of that index.</summary>
    public bool NumbersTokensBeforeLogin => IsFrom(minor: 5);

    /// <summary>Whether an etcd panics at the v2 entries of clients, and at a snapshot with v2 data.</summary>
    public bool LacksV2 => IsFrom(minor: 6);

    /// <summary>Whether <c>db</c> names its version, and is the source of the members and the cluster version.</summary>
    public bool HasStorageVersion => IsFrom(minor: 6);

    /// <summary>Whether a downgrade from this version works.</summary>
    public bool HasDowngrade => IsFrom(minor: 6);

    /// <summary>Whether <c>--max-learners</c> decides when an addition is applied. Before, the limit is one.</summary>
    public bool HasLearnerLimit => IsFrom(minor: 6);

    public bool PersistsLeaseCheckpoints => IsFrom(minor: 6);

    /// <summary>Whether a learner refuses a call with <c>FailedPrecondition</c> instead of <c>Unavailable</c>.</summary>
    public bool HasNewLearnerError => IsFrom(minor: 6);

    public bool HasHashRevision => IsFrom(minor: 6);

    /// <summary>Whether the JSON gateway reads requests by protobuf's JSON mapping, and writes each error as a gRPC status.</summary>
    public bool HasProtoJsonGateway => IsFrom(minor: 6);

    /// <summary>Whether <c>AuthStatus</c> needs no user.</summary>
    public bool HasOpenAuthStatus => IsFrom(minor: 7);

    /// <summary>Whether an etcd also panics at the v2 puts of the version and of attributes.</summary>
    public bool LacksV2ClusterPuts => IsFrom(minor: 7);

    /// <summary>Whether an etcd starts from <c>db</c> and the WAL alone. etcd 3.8 writes no <c>.snap</c> file at this version.</summary>
    public bool NeedsNoSnapshotFile => IsFrom(minor: 7);

    /// <summary>Whether every member rejects a writing transaction with a range that fails.</summary>
    public bool ChecksTxnRanges => IsFrom(minor: 7);

    /// <param name="version">A release or a cluster version; null if it is not known.</param>
    public static EtcdFeatures Of(Version? version) =>
        version is { Major: >= 3 } ? new(version.Major == 3 ? version.Minor : int.MaxValue) : default;

    private bool IsFrom(int minor) => _minor >= minor;
}
