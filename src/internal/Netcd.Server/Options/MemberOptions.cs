using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Options;

/// <summary>The settings of one member: its identity, data directory and timing. Immutable.</summary>
/// <remarks>The values are not validated here. User input is validated earlier.</remarks>
public sealed record MemberOptions
{
    /// <summary>The human-readable name (<c>--name</c>). Unique in the cluster; may change on a restart.</summary>
    public required string Name { get; init; }

    /// <summary>The build that the member reports. Default: that of this assembly.</summary>
    public BuildInfo Build { get; init; } = BuildInfo.Of(typeof(MemberOptions).Assembly);

    /// <summary>The data directory (<c>--data-dir</c>).</summary>
    public required string DataDirectory { get; init; }

    /// <summary>A separate directory for the WAL (<c>--wal-dir</c>), or null to keep it in the data directory.</summary>
    public string? WalDirectory { get; init; }

    /// <summary>Both directories, for reading or creating them while no member runs.</summary>
    public DataDirectoryOptions Paths => new() { Path = DataDirectory, WalPath = WalDirectory };

    /// <summary>The URLs advertised to clients (<c>--advertise-client-urls</c>), sorted.</summary>
    public ImmutableArray<string> AdvertiseClientUrls { get; init; } = ["http://localhost:2379"];

    /// <summary>The initial members (<c>--initial-cluster</c>). Only used when the directory is new.</summary>
    public ImmutableArray<InitialMember> InitialCluster { get; init; } =
        [new InitialMember("default", ["http://localhost:2380"])];

    /// <summary>Distinguishes clusters bootstrapped with the same URLs (<c>--initial-cluster-token</c>).</summary>
    public string InitialClusterToken { get; init; } = "etcd-cluster";

    /// <summary>
    /// The URLs advertised to peers (<c>--initial-advertise-peer-urls</c>), sorted. Null to use this member's entry in
    /// <see cref="InitialCluster"/>.
    /// </summary>
    public ImmutableArray<string>? AdvertisePeerUrls { get; init; }

    /// <summary>If <see cref="AdvertisePeerUrls"/> is only a default: all with which these flags may have bootstrapped.</summary>
    public ImmutableArray<string> DefaultPeerUrls { get; init; } = [];

    /// <summary>
    /// The URLs on which this member listens for peers (<c>--listen-peer-urls</c>). Used to recognize whether a peer URL refers to this
    /// member.
    /// </summary>
    public ImmutableArray<string> ListenPeerUrls { get; init; } = [];

    /// <summary>
    /// Whether a new directory joins a running cluster (<c>--initial-cluster-state existing</c>) instead of bootstrapping one.
    /// </summary>
    public bool JoinsExisting { get; init; }

    /// <summary>Whether an existing member restarts as a single-member cluster (<c>--force-new-cluster</c>).</summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>
    /// Whether this is the pod of <c>--force-new-cluster-pod</c>. Any start then marks the directory as forced, so that the pod can
    /// leave <see cref="ForceNewCluster"/> off at later ones.
    /// </summary>
    public bool ForcesOnce { get; init; }

    /// <summary>
    /// Whether to force a new cluster even though the others could elect a leader with this member (<c>--force-despite-quorum</c>).
    /// </summary>
    public bool ForceDespiteQuorum { get; init; }

    /// <summary>Both flags together.</summary>
    public Forcing Forcing => !ForceNewCluster ? Forcing.None : ForceDespiteQuorum ? Forcing.DespiteQuorum : Forcing.UnlessQuorum;

    /// <summary>Whether to reject membership changes that endanger the quorum (<c>--strict-reconfig-check</c>).</summary>
    public bool StrictReconfigCheck { get; init; } = true;

    /// <summary>The number of learners beyond which this member adds none (<c>--max-learners</c>).</summary>
    public int LearnersMax { get; init; } = 1;

    /// <summary>Whether a member that is added as a learner stays one until it is promoted (<c>--standby-learners</c>).</summary>
    public bool AddsStandbyLearners { get; init; } = true;

    /// <summary>The requested protections that cannot take effect, each with its remedy. They stop a bootstrap.</summary>
    public ImmutableArray<string> LostProtections { get; init; } = [];

    /// <summary>Whether a member runs a pre-vote before it campaigns (<c>--pre-vote</c>; 3.4 dialect only).</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>Whether the member leads only while no other can (<c>--avoid-leadership</c>).</summary>
    public bool AvoidsLeadership { get; init; }

    /// <summary>Whether a starting member shortens its first election timeout (<c>--initial-election-tick-advance</c>).</summary>
    public bool AdvancesElectionTicks { get; init; } = true;

    /// <summary>Entries applied between two snapshots (<c>--snapshot-count</c>). At least 1, default 100000.</summary>
    public ulong SnapshotCount { get; init; } = 100_000;

    /// <summary>The length of a tick (<c>--heartbeat-interval</c>). Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a leader may be silent before an election starts (<c>--election-timeout</c>). Default 1 s.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Snapshot files to keep (<c>--max-snapshots</c>); 0 for all. Default 2.</summary>
    public int SnapshotsMax { get; init; } = 2;

    /// <summary>WAL segments to keep besides those in use (<c>--max-wals</c>); 0 for all. Default 5.</summary>
    public int WalsMax { get; init; } = 5;

    /// <summary>Whether more segments are kept for an absent member. False if the operator has set the limit. Default true.</summary>
    public bool MayExceedWalsMax { get; init; } = true;

    /// <summary>The size at which a new WAL segment is started. Default 64,000,000, as in etcd.</summary>
    public long SegmentBytes { get; init; } = 64_000_000;

    /// <summary>The etcd version that must be able to open the directory. Null keeps the directory's current dialect.</summary>
    public Dialect? Dialect { get; init; }

    /// <summary>The version at which to found a cluster, or to which to raise one once all members agree (<c>--dialect</c>).</summary>
    public Version? RequestedVersion { get; init; }

    /// <summary>The etcd release that this member's package stands for (decision 81), or null.</summary>
    public ReportedVersion? StandsFor { get; init; }

    /// <summary>Whether v3 requests that this member cannot apply are skipped; without <see cref="ServesV3"/>, all of an etcd's.</summary>
    public bool AllowV3Keys { get; init; }

    /// <summary>Whether clients can use the v3 API (<c>--enable-v3</c>). Its data is kept either way; the 2.3 dialect has none.</summary>
    public bool ServesV3 { get; init; } = true;

    /// <summary>The rule for automatic compaction of v3 revisions. Default: none.</summary>
    public CompactionRule CompactionRule { get; init; } = CompactionRule.KeepAll;

    /// <summary>Whether the member compacts old revisions when the quota is near, and raises NOSPACE only when none are left.</summary>
    public bool CompactsNearQuota { get; init; }

    /// <summary>The newest revisions that such a compaction always keeps (<c>--compact-near-quota</c>).</summary>
    public long RevisionsKeptNearQuota { get; init; }

    /// <summary>Whether a NOSPACE alarm that this member raises ends with its cause (<c>--auto-disarm</c>). Default true.</summary>
    public bool DisarmsNoSpace { get; init; } = true;

    /// <summary>The checks that compare the v3 keys of the members. Default: none.</summary>
    public CorruptionCheckOptions CorruptionChecks { get; init; } = new();

    /// <summary>Whether the member repairs its damaged files (<c>--auto-repair</c>). A repair that has begun is always finished.</summary>
    public bool Repairs { get; init; } = true;

    /// <summary>Serves the peer port until the result is disposed, while the start of a damaged member waits for its peers.</summary>
    public Func<PieceResponder, Task<IAsyncDisposable>>? ServePieces { get; init; }

    /// <summary>Closes the client ports until the result is disposed, while the start of an empty member waits for its peers.</summary>
    public Func<IDisposable>? CloseClientPorts { get; init; }

    /// <summary>Whether the host starts the member again if it stops for a repair, and lets a damaged start wait for its peers.</summary>
    public bool RestartsForRepair { get; init; }

    /// <summary>Whether the leader logs the remaining TTLs of long leases (<c>LeaseCheckpoint</c>).</summary>
    public bool CheckpointsLeases { get; init; }

    /// <summary>Whether those TTLs are stored, so that they survive a restart (<c>LeaseCheckpointPersist</c>).</summary>
    public bool PersistsLeaseCheckpoints { get; init; }

    /// <summary>The quota of v3 data (<c>--quota-backend-bytes</c>): 0 for 2 GiB, negative for none.</summary>
    public long QuotaBytes { get; init; }

    /// <summary>That quota with etcd's default; -1 for none.</summary>
    internal long EffectiveQuotaBytes => QuotaBytes == 0 ? 2048 * MemoryBudget.MiB : Math.Max(QuotaBytes, -1);

    /// <summary>The time between two passes of the scrub (<c>--scrub-interval</c>); null for passes on request only.</summary>
    public TimeSpan? ScrubInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Where the cluster keeps its continuous backup; null for none.</summary>
    public ArchiveOptions? Archive { get; init; }

    /// <summary>Whether the lack of <see cref="Archive"/> is meant (<c>--backup-url none</c>), also at later starts.</summary>
    public bool EndsBackup { get; init; }

    /// <summary>The settings of its APIs and ports that it compares with its peers', as in <see cref="SharedSettings"/>.</summary>
    public ImmutableDictionary<string, string> HostSettings { get; init; } = [];

    /// <summary>The memory that the member may use. Default: the heap limit of the process.</summary>
    internal MemoryBudget Memory { get; init; } = MemoryBudget.OfThisProcess;

    /// <summary>Measures and collects the heap. By default it starts no collection, as an embedded member must not.</summary>
    public HeapMonitor Heap { get; init; } = HeapMonitor.OfThisProcess(ownsProcess: false);

    /// <summary>Whether time in which the member did not run ends no lease. Off for a host's own clock, which may jump.</summary>
    public bool DetectsPauses { get; init; } = true;

    /// <summary>The number of events in the v2 watch history. Values below etcd's 1000 are raised to that.</summary>
    public int WatchHistory { get; init; } = 1000;

    /// <summary>A key request or an apply that takes longer is logged (<c>--warning-apply-duration</c>). Default 100 ms.</summary>
    public TimeSpan WarningApplyDuration { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Any request that takes longer is logged (<c>--warning-unary-request-duration</c>). Default 300 ms.</summary>
    public TimeSpan WarningUnaryDuration { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The meter that owns the member's instruments, or null to disable metrics.</summary>
    public Meter? Meter { get; init; }

    /// <summary>Counts and logs what the guards do. The ports share it.</summary>
    public GuardCounters Guards { get; init; } = new(TimeProvider.System, NullLogger.Instance);

    /// <summary>The seed for the randomized election timeouts. Random in production, fixed in a simulation.</summary>
    public ulong Seed { get; init; }

    /// <summary>
    /// Bytes of entries after which a snapshot is taken however few they are, and the most that memory holds: 128 MB, or what fits.
    /// </summary>
    internal long LogBytesMax { get => Math.Min(field, Memory.LogBytesMax); init; } = 128_000_000;

    /// <summary>
    /// The entries before a snapshot that stay in memory for slightly lagging followers: 5000, as in etcd
    /// (<c>--snapshot-catchup-entries</c>).
    /// </summary>
    public ulong SnapshotCatchUpEntries { get; init; } = 5000;

    /// <summary>The bytes of entries that a follower may lack, and still get from the WAL. Null: as the store's size suggests.</summary>
    internal long? CatchUpBytesMax { get; init; }

    /// <summary>Schedules the member's work. Only a simulator replaces it.</summary>
    internal IMemberThreads Threads { get; init; } = DedicatedThreads.Instance;

    /// <summary>How long a request waits for its result: 5 s plus two election timeouts, as in etcd.</summary>
    public TimeSpan RequestTimeout => TimeSpan.FromSeconds(5) + (2 * ElectionTimeout);

    /// <summary>The longest gap between two ticks that is not a pause.</summary>
    internal TimeSpan TickGapMax => DetectsPauses ? 3 * HeartbeatInterval : TimeSpan.MaxValue;

    /// <summary>The election timeout in ticks.</summary>
    public int ElectionTicks => (int)(ElectionTimeout / HeartbeatInterval);
}
