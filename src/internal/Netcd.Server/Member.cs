using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Roles;
using Netcd.Server.Admission;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Driver;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Membership;
using Netcd.Server.Memory;
using Netcd.Server.Metrics;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Quotas;
using Netcd.Server.Repair;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;
using Netcd.Server.Startup;
using Netcd.Server.Time;
using Netcd.Server.V2.Auth;
using Netcd.Server.V2.Statistics;
using Netcd.Server.V3.Corruption;
using Netcd.Store.V2;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server;

/// <summary>One running member of a cluster. It accepts proposals, persists them and serves reads from its store.</summary>
/// <remarks>All public members are thread-safe.</remarks>
public sealed class Member : IAsyncDisposable
{
    private readonly SharedComponents _parts;
    private readonly MemberDriver _driver;
    private readonly Snapshotter _snapshots;
    private readonly SnapshotInstaller _installer;
    private readonly Housekeeping _housekeeping;
    private readonly ClusterStatusReader _status;
    private readonly DriverLoop _loop;
    private readonly Lazy<PasswordAuthenticator> _passwords;
    private readonly Func<string> _describeShortage;
    private readonly Lazy<Task> _handover;
    private readonly ArchiveComponents? _archive;
    private ITimer? _ticks;

    private Member(SharedComponents parts, StartupState start, Func<string> describeShortage, ArchiveStore? archive, IFileSystem files)
    {
        (_parts, _describeShortage) = (parts, describeShortage);
        HasRunBefore = start.PublishedIndex is not null;
        RestoredFrom = parts.Directory.Markers.ListRestoredFrom();
        parts.State.V2Store.SetHistorySize(parts.Options.WatchHistory);
        parts.State.V2Store.LimitHistory(Memory.V2HistoryBytesMax);
        V2AuthRecords = new V2AuthRecords(V2Store);
        _passwords = new(() => new PasswordAuthenticator(V2AuthRecords, Threads, Clock) { Guards = Guards });
        _handover = new(RunHandoverAsync);
        V3 = new V3Components(parts, () => Disk.BackendRefusal);
        ServePieces = new PieceSource(
            parts.Directory.Pieces, ClusterId,
            request => Cluster.Members.ContainsKey(request.Sender.Member) && !request.History.ConflictsWith(History.Own),
            parts.Options.Threads).ServeAsync;
        Statistics = new MemberStatistics(
            Id, parts.Options.Name, parts.StartTime, Progress, parts.LeaderClock, parts.Membership, parts.Peers.Statistics, parts.Pending,
            parts.Clock);
        var members = new MembershipComponents(parts, V3);
        _status = members.Status;
        Changes = members.Changes;
        Learners = members.Learners;

        var driver = new DriverComponents(parts, start, members, V3);
        _driver = driver.Driver;
        _snapshots = driver.Snapshots;
        _installer = driver.Installer;
        _housekeeping = driver.Housekeeping;
        _loop = new DriverLoop(_driver, parts.Inbox, parts.Wal, _housekeeping, OnStopped, OnFailed);
        _archive = archive is null ? null : new ArchiveComponents(parts, archive, driver.Tail!, files); // The options made a tail.
        LacksBackupUrl = archive is null && !parts.Options.EndsBackup && parts.Directory.BackupTimelines.ExpectsBackup;
        if (LacksBackupUrl)
        {
            MemberLog.BackupUrlIsMissing(parts.Logger);
        }

        driver.Recover();
        V3.Hashes.RecordsCompactions = true;
        V3.Quota.Start();
        parts.VersionChoice.OnClusterChanged();
        parts.Membership.Changed += parts.VersionChoice.OnClusterChanged;
        if (Version.Features.HasV3Api)
        {
            parts.Mixed.Prober.Start();
        }
    }

    public MemberId Id => _parts.Id;

    public BuildInfo Build => _parts.Options.Build;

    public ClusterId ClusterId => _parts.Membership.ClusterId;

    /// <summary>The v2 keys, for reading and watching. Only applied log entries change them.</summary>
    public V2StoreReader V2Store => _parts.State.V2Store;

    /// <summary>The v3 keys, leases and counters.</summary>
    public V3Components V3 { get; }

    /// <summary>The users and roles in the store.</summary>
    public V2AuthRecords V2AuthRecords { get; }

    /// <summary>Verifies passwords. Created on the first login, because loading OpenSSL takes time and memory.</summary>
    public PasswordAuthenticator Passwords => _passwords.Value;

    /// <summary>Who sends requests, and within which limits.</summary>
    public ClientTable Clients => _parts.Clients;

    /// <summary>Schedules the work of this member and of its handlers.</summary>
    public IMemberThreads Threads => _parts.Options.Threads;

    /// <summary>The quotas of prefixes.</summary>
    public PrefixQuotas Prefixes => _parts.Prefixes;

    /// <summary>Finds what fills the stores.</summary>
    public LargestPrefixes LargestPrefixes => _parts.LargestPrefixes;

    /// <summary>Times the clients' requests, and logs the slow ones.</summary>
    public SlowRequestLog SlowRequests => _parts.SlowRequests;

    /// <summary>The shares of this member's memory.</summary>
    public MemoryBudget Memory => _parts.Options.Memory;

    public HeapMonitor Heap => _parts.Options.Heap;

    public GuardCounters Guards => _parts.Options.Guards;

    /// <summary>Whether the v2 keys have almost used up their share of memory.</summary>
    public bool IsV2NearlyFull => _parts.V2Quota.IsNearlyFull;

    /// <summary>Whether this member has recently handed the leadership over because its disk was slow.</summary>
    public bool HasSlowDisk => _parts.SlowDisk.IsDiskSlow;

    public RaftProgress Progress => _parts.Progress;

    /// <summary>Proposes commands to the log.</summary>
    public Proposer Proposals => _parts.Proposals;

    /// <summary>Completes when this member's clock follows the cluster's. Before that, it may step back.</summary>
    public Task ClockSynchronized => _parts.ClockSync.Synchronized;

    /// <summary>Adds, removes and updates members.</summary>
    public IMembershipChanges Changes { get; }

    /// <summary>Promotes learners on request.</summary>
    public LearnerPromotion Learners { get; }

    /// <summary>The membership as of the last applied change.</summary>
    public ClusterView Cluster => _parts.Membership.Current;

    public Dialect Dialect => Version.Dialect;

    /// <summary>The etcd release that this member reports, and its capabilities.</summary>
    public ReportedVersion Version => _parts.Version;

    /// <summary>The version of the data directory's formats; null while this member reports a release that reports none.</summary>
    /// <remarks>It changes once the etcd of that version can start on the directory.</remarks>
    public Version? StorageVersion =>
        _snapshots.Barrier.StorageVersion is var stored && EtcdFeatures.Of(stored).HasStorageVersion
            ? stored
            : Version.Features.HasStorageVersion || Cluster.IsDowngrading ? ReportedVersion.Etcd35.Cluster : null;

    /// <summary>Why v2 writes are refused now, or null.</summary>
    public string? V2Refusal => _parts.Mixed.V2Gate.Refusal;

    /// <summary>Whether v2 is in use in a cluster of version 3.6 or later, so that no etcd can be a member.</summary>
    public bool IsWayBackClosed => _parts.Mixed.V2Gate.IsWayBackClosed;

    /// <summary>The clock that sets the expiration times of keys and expires them.</summary>
    public SteadyClock Clock => _parts.Clock;

    /// <summary>The clock for times that people or other programs read.</summary>
    public TimeProvider SystemClock => _parts.Time;

    /// <summary>How long a leader may be silent before another is elected.</summary>
    public TimeSpan ElectionTimeout => _parts.Options.ElectionTimeout;

    /// <summary>How long a request waits for its result.</summary>
    public TimeSpan RequestTimeout => _parts.Options.RequestTimeout;

    /// <summary>Completes when the member has published its name and client URLs, which requires a leader.</summary>
    /// <remarks>Faulted if the member stops first. Clients are served from then on; peers are served earlier.</remarks>
    public Task Published { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// Completes if publishing fails for lack of a leader, on a member that has published in an earlier run. Clients are then served
    /// anyway, so they can still read its keys and the cluster status.
    /// </summary>
    public Task StartedWithoutQuorum { get; private set; } = Task.CompletedTask;

    /// <summary>Completes once a repair, a failing disk or another history delays the member. Probes should not wait for it.</summary>
    public Task HeldUp => _parts.Lifetime.HeldUp;

    /// <summary>Set by a host that opens the client port early, for probes and metrics. The APIs refuse all else meanwhile.</summary>
    public bool ServesOnlyProbes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The error of both APIs while <see cref="ServesOnlyProbes"/> is set.</summary>
    public string NotReadyMessage => "netcd: this member has not caught up yet" + (IsLeftOut
        ? ": its peers have another history. Finish the restore at the other members, or move its data directory away and use --rejoin"
        : "");

    /// <summary>Completes when the member has stopped. Faulted after a failure, with the reason for the operator.</summary>
    public Task<MemberStopReason> Completion => _parts.Lifetime.Completion;

    public DiskState Disk => DiskState.Of(_parts.Disk, _housekeeping.BackendFailure);

    public ClientLockout Lockout => _parts.Lockout;

    /// <summary>For how long the oldest unsynced write has waited.</summary>
    public TimeSpan DiskWait => _parts.Disk.Waited;

    /// <summary>For how long a commit to <c>db</c> has been running.</summary>
    public TimeSpan CommitWait => _parts.Disk.CommitWaited;

    /// <summary>The size of the writes that are not synced.</summary>
    public long UnsyncedBytes => _parts.Wal.Bytes;

    /// <summary>Canceled while the disk keeps this member from following the cluster. Read it anew for each watch.</summary>
    public CancellationToken FallingBehind => _parts.Disk.FallingBehind;

    public RepairStatus Repair => _parts.Repair;

    /// <summary>Whether the member knows of damage in its files that is not repaired yet.</summary>
    public bool IsDamaged => Repair.IsRepairing || Damage.List().Count > 0;

    /// <summary>Whether other members have what this one cannot read, and it gets that from them.</summary>
    public bool RepairsFromPeers => _parts.Options.Repairs && !_parts.Membership.IsAlone;

    internal DamageReports Damage => _parts.Damage;

    /// <summary>Whether the member has stopped at damage that another start may repair.</summary>
    public bool StoppedForRepair { get; private set; }

    /// <inheritdoc cref="LeaderContact.HasLeader"/>
    public bool HasLeader => _parts.LeaderContact.HasLeader;

    /// <summary>Whether this member is still a learner.</summary>
    public bool IsLearner => _parts.Membership.Self is { IsLearner: true };

    /// <summary>Looks for damage in the member's files.</summary>
    public Scrubber Scrubber => _parts.Scrubber;

    /// <summary>Sends revisions and entries to damaged peers.</summary>
    public PieceResponder ServePieces { get; }

    /// <summary>How far the continuous backup is; null without one.</summary>
    public ArchiveStatus? ArchiveStatus => _archive?.Archiver.Status;

    /// <summary>Whether the member has had a backup, and has started without it although nobody has ended it.</summary>
    public bool LacksBackupUrl { get; }

    /// <summary>The settings that the members should agree on.</summary>
    public SharedSettings Settings => _parts.Settings.Own;

    /// <summary>The values that hold while those differ.</summary>
    public SaferSettings SaferSettings => _parts.Settings.Safer;

    /// <inheritdoc cref="PeerSettings.Differences"/>
    internal IEnumerable<(MemberId Peer, string Flag)> DifferentSettings => _parts.Settings.Differences;

    /// <inheritdoc cref="MemberOptions.ScrubInterval"/>
    internal TimeSpan? ScrubInterval => _parts.Options.ScrubInterval;

    /// <summary>This member's statistics.</summary>
    public MemberStatistics Statistics { get; }

    /// <inheritdoc cref="LeaderObserver.WaitForLeaderAsync"/>
    public Task<bool> WaitForLeaderAsync(Task end) => _parts.Leaders.WaitForLeaderAsync(end);

    /// <summary>
    /// Opens or creates the data directory and starts the member. Once the task completes, the member participates in Raft, so its peer
    /// port must be served. See <see cref="Published"/>.
    /// </summary>
    /// <exception cref="MemberStartException">The configuration does not match the directory or the cluster.</exception>
    /// <exception cref="IOException">The directory cannot be used. The message names the file, the cause and the remedy.</exception>
    public static async Task<Member> StartAsync(
        MemberOptions options,
        IFileSystem files,
        TimeProvider time,
        ILoggerFactory loggers,
        PeerTransportFactory connect,
        IClusterInquiry inquiry,
        CancellationToken cancellationToken)
    {
        var logger = loggers.CreateLogger("etcdserver");
        var instruments = options.Meter is { } meter ? new MemberInstruments(meter, options.DataDirectory) : null;
        return await new DeferredStart(options, files, inquiry, time, logger).RunAsync(RepairAndStartAsync, cancellationToken);

        Task<Member> RepairAndStartAsync()
        {
            var repair = new StartRepair(options, files, options.ForDirectory(instruments: null), inquiry, time, logger);
            return repair.RunAsync(
                plan => StartAsync(options, files, time, loggers, connect, inquiry, instruments, plan, cancellationToken),
                cancellationToken);
        }
    }

    private static async Task<Member> StartAsync(
        MemberOptions options,
        IFileSystem files,
        TimeProvider time,
        ILoggerFactory loggers,
        PeerTransportFactory connect,
        IClusterInquiry inquiry,
        MemberInstruments? instruments,
        RepairPlan? repair,
        CancellationToken cancellationToken)
    {
        var logger = loggers.CreateLogger("etcdserver");
        var directoryOptions = options.ForDirectory(instruments?.Disk);
        var archive = options.Archive is { } wanted ? ArchiveStore.OpenForWriting(wanted, time) : null;
        var directory = DataDirectory.Open(files, directoryOptions, loggers.CreateLogger("wal"));
        IPeerTransport? peers = null;
        try
        {
            // Without a heap limit the kernel kills the process, and this is the last line of its log.
            if (directory.Startup.IsInitialized && RecoverySize.Measure(files, directoryOptions).LoadedBytes is var dataBytes
                && dataBytes > options.Memory.LimitBytes / 4 * 3)
            {
                var need = options.Memory.Describe(MemoryBudget.NeedOf(storeBytes: 0, dataBytes));
                MemberLog.DataExceedsMemory(logger, MemoryBudget.ToMiB(dataBytes), need);
            }

            var isRestart = directory.Startup.IsInitialized && repair is null;
            var planner = new StartPlanner(options, directory, inquiry, time, logger);
            var loader = new StartupStateLoader(options, directory, planner, new WalOwnerCheck(options, files, directory), inquiry, logger);
            var start = repair is null ? await loader.LoadAsync(cancellationToken) : loader.Load(repair);
            if (options.ServesV3 && !ReportedVersion.For(directory.Dialect).Features.HasV3Api)
            {
                MemberLog.V3OffByDialect(logger);
            }

            if (archive is not null || options.EndsBackup)
            {
                directory.BackupTimelines.RecordEnded(options.EndsBackup);
            }

            var shared = SharedSettings.Of(options, archive?.KeyId);
            var parts = new SharedComponents(options, shared, directory, start, time, Connect, instruments?.Peers, inquiry, logger);
            var member = new Member(parts, start, DescribeShortage, archive, files);
            if (options.CorruptionChecks.ChecksAtStart && isRestart && directory is { KeepsV3Data: true, Startup.IsFromEtcd: false })
            {
                var hashes = new PeerHashes(parts.Membership, inquiry) { IsForeign = parts.PeerStatuses.IsForeignAsync };
                await InitialCorruptionCheck.RunAsync(member.V3.Store, hashes, options.RequestTimeout, logger, cancellationToken);
            }

            instruments?.Observe(member, parts.Delays);
            instruments?.ObserveAdmission(parts);
            member.Run();
            return member;
        }
        catch (Exception failure)
        {
            if (peers is not null)
            {
                await peers.DisposeAsync();
            }

            directory.DeleteIfUnused();
            directory.Dispose();
            archive?.Dispose();
            if (failure is OutOfMemoryException)
            {
                throw new MemberStartException(DescribeShortage());
            }

            throw;
        }

        string DescribeShortage()
        {
            var (loadedBytes, backendBytes) = RecoverySize.Measure(files, directoryOptions);
            return options.Memory.DescribeShortage(loadedBytes, backendBytes);
        }

        IPeerTransport Connect(TransportOptions transport, IPeerReceiver receiver) =>
            peers = connect(transport, receiver);
    }

    /// <summary>Reports another value of one of <see cref="MemberOptions.HostSettings"/>, after a file was reloaded.</summary>
    public void ChangeSetting(string flag, string value) => _parts.Settings.Change(flag, value);

    /// <summary>Whether another member is reachable.</summary>
    public bool IsActive(MemberId other) => _parts.Peers.ActiveSince(other) is not null;

    /// <summary>Reads the status of all members as this one sees it. The leader knows the most.</summary>
    /// <remarks>A member whose driver is busy responds after a second, without the members' progress.</remarks>
    public async Task<ClusterStatus> ReadStatusAsync()
    {
        var status = await _status.ReadAsync();
        var last = LastEntry;
        return status with
        {
            Version = Build.Version,
            Backup = BackupAnnouncement,
            BackupIndex = BackupIndex,
            IsStateDamaged = IsStateDamaged,
            LastTerm = last?.Term,
            LastIndex = last?.Index,
            HistoryText = History.Own.ToString(),
            HasRunBefore = HasRunBefore,
            RestoredFrom = RestoredFrom.Count > 0 ? string.Join(',', RestoredFrom) : null,
            HasHadRoom = V3.AutoDisarm.HasHadRoom,
            SettingValues = Settings.Values,
            StateSamples = V3.IsKept ? StateSample.Format(V3.Sampler.Read()) : null,
            SendsRepairs = true,
        };
    }

    /// <summary>Fetches the leader's cluster status. Returns null if this member is the leader or no leader responds.</summary>
    public Task<ClusterStatus?> FetchLeaderStatusAsync(CancellationToken cancellationToken) =>
        _status.FetchFromLeaderAsync(cancellationToken);

    /// <summary>
    /// Whether there is a leader, writes are accepted, and this member makes progress within <paramref name="timeout"/>. A learner is
    /// not healthy yet, so that a script that replaces members one by one waits for its promotion.
    /// </summary>
    public async Task<bool> IsHealthyAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Progress.Leader == MemberId.None || Completion.IsCompleted || IsLearner || Disk.Problem > DiskProblem.BackedUp
            || Repair.IsPaused || ServesOnlyProbes || Lockout.HasOtherKeys)
        {
            return false;
        }

        try
        {
            if (!_parts.Membership.IsAlone)
            {
                return await Proposals.ConfirmLeadershipAsync(cancellationToken).AsTask()
                    .WaitAsync(timeout, _parts.Clock, cancellationToken) is null;
            }

            await Task.WhenAll(_parts.Lifetime.DrainInboxAsync(), _parts.Wal.WhenSyncedAsync())
                .WaitAsync(timeout, _parts.Clock, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>
    /// Transfers leadership before a stop, once; in the 2.3 dialect only to a netcd, since etcd 2.3 does not support that. The member
    /// keeps serving requests. A follower leaves it to <see cref="StopAsync"/>, since it may be elected until then.
    /// </summary>
    public Task HandOverAsync() => Progress.Role == RaftRole.Leader ? _handover.Value : Task.CompletedTask;

    /// <summary>
    /// Stops gracefully: hands over leadership, finishes pending proposals where possible, and closes the log so that any etcd can open
    /// it.
    /// </summary>
    public async Task StopAsync()
    {
        await _handover.Value;
        _parts.Inbox.Stop();
        await ((Task)Completion).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        await (_archive?.Archiver.WaitForStopAsync() ?? Task.CompletedTask);
    }

    /// <summary>Stops as a crash would, for tests: transfers no leadership, and leaves the log unclosed.</summary>
    public async Task KillAsync()
    {
        _parts.Lifetime.Fail(new InvalidOperationException("a test killed the member"));
        await Task.WhenAny(Completion);
        await Task.WhenAny(_housekeeping.Saving); // A restart must not meet a thread that still writes.
        _ = Completion.Exception; // Nobody else need observe it.
    }

    /// <summary>Returns whether a v2 key that expires by the given time is still stored, for tests. True after a stop.</summary>
    public async Task<bool> HasKeysDueAsync(long timeNs)
    {
        var hasKeys = true;
        _parts.Inbox.Post(() => hasKeys = _parts.State.V2Store.NextExpirationNs <= timeNs);
        await DrainInboxAsync();
        return hasKeys;
    }

    /// <summary>Transfers leadership to another voter. Returns false if that does not succeed within 1.5 election timeouts.</summary>
    public Task<bool> TransferLeadershipAsync(MemberId successor) =>
        CreateHandover().RunAsync(successor, 1.5 * _parts.Options.ElectionTimeout, _parts.Options.HeartbeatInterval);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _parts.Peers.DisposeAsync();
        _parts.Pending.Dispose();
        _parts.Lifetime.Dispose();
    }

    /// <inheritdoc cref="ClusterStatus.Backup"/>
    internal string? BackupAnnouncement => _archive?.Archiver.Announcement;

    /// <inheritdoc cref="ClusterStatus.BackupIndex"/>
    internal ulong BackupIndex => _archive?.Archiver.Status.SavedIndex ?? 0;

    internal HistoryGate History => _parts.History;

    /// <inheritdoc cref="ClusterStatus.HasRunBefore"/>
    internal bool HasRunBefore { get; }

    /// <inheritdoc cref="MemberMarkers.ListRestoredFrom"/>
    internal IReadOnlyList<ClusterId> RestoredFrom { get; }

    /// <inheritdoc cref="ClusterStatus.LastEntry"/>
    internal EntryId? LastEntry => Repair.Started.IsCompleted ? Progress.Last : null;

    /// <inheritdoc cref="ClusterStatus.IsStateDamaged"/>
    internal bool IsStateDamaged => !Repair.Started.IsCompleted || Damage.List().Any(static place => place.Part == DamagedPart.Backend);

    /// <summary>Whether a snapshot, <c>db</c> or a cache of it is being written now.</summary>
    internal bool IsSavingSnapshot => _housekeeping.IsSaving || _housekeeping.IsCaching;

    private bool IsLeftOut => Progress.Leader == MemberId.None && History.ListRefused().Count > 0;

    /// <summary>Completes when the driver has reached everything now in its inbox and the WAL is synced, or has stopped.</summary>
    internal async Task DrainInboxAsync()
    {
        for (var isSynced = false; !isSynced && !Completion.IsCompleted;)
        {
            await _parts.Wal.WhenSyncedAsync();
            _parts.Inbox.Post(() => isSynced = _parts.Wal.IsIdle && !_parts.Node.HasReady);
            await _parts.Lifetime.DrainInboxAsync();
        }
    }

    private Task RunHandoverAsync()
    {
        if (Completion.IsFaulted)
        {
            return Task.CompletedTask; // The reason for the failure should stay the last log line.
        }

        _archive?.Archiver.BeginStop();
        return CreateHandover().RunAsync(_parts.Options.RequestTimeout, _parts.Options.ElectionTimeout, _parts.Options.HeartbeatInterval);
    }

    private LeadershipHandover CreateHandover() => new(
        _parts.Node, _parts.Successors, _parts.Peers, _parts.Membership, _parts.Inbox, _parts.Leaders, _parts.Lifetime, _parts.Clock,
        _parts.Logger);

    private void Run()
    {
        var own = Version.Server.ToString();
        var version = Cluster.Version is { } known ? MembershipLogger.FormatVersion(known) : "to_be_decided";
        MemberLog.ServerStarts(_parts.Logger, own, version);
        var proposer = new ClusterProposer(
            _parts.Membership, _parts.VersionChoice, _parts.Mixed.Etcds, Proposals, _parts.Leaders, _parts.Lifetime, _parts.Inquiry,
            RequestTimeout, _parts.Clock);
        var monitor = new ClusterVersionMonitor(
            _parts.Membership, _parts.VersionChoice, proposer, _parts.Leaders, _parts.Lifetime, _parts.Inquiry, _parts.Clock,
            _parts.Options.Threads, _parts.Logger);
        _parts.Membership.Changed += monitor.OnClusterChanged;
        _ticks = Threads.StartTicks(_loop, _parts.Options.HeartbeatInterval, _parts.Time);
        _parts.Options.Threads.Start(_loop);
        var publisher = new AttributePublisher(
            _parts.Membership, _parts.VersionChoice, proposer, _installer, _parts.Leaders, _parts.Peers, _parts.Lifetime, _parts.Options,
            _parts.Clock, _parts.Logger)
        {
            OnCaughtUp = () =>
            {
                V3.Corruption.Hashes.OnCaughtUp();
                _parts.Inbox.Post(_parts.Node.OnCaughtUp);
            },
            History = History,
            Contact = _parts.LeaderContact,
            Progress = new JoinProgress(
                () => _parts.Receiver.SnapshotProgress, () => (_parts.Progress.AppliedIndex, _parts.LeaderContact.LeaderCommit),
                _parts.Time, _parts.Logger),
        };
        StartedWithoutQuorum = publisher.StartedWithoutQuorum;
        if (!Repair.Started.IsCompleted)
        {
            _parts.Lifetime.ReportHeldUp();
        }

        Published = AfterRepairAsync(async () =>
        {
            await SyncFirstTermAsync();
            await publisher.RunAsync();
            _parts.Votes.Open();
        });
        RunInBackground("publication", () => Published);
        RunInBackground("check of v3 access", WarnIfV3IsOpenAsync);
        RunInBackground("cluster version", monitor.RunAsync);
        if (History.Own.IsFreshRestore)
        {
            RunInBackground("check of a restored member", ReportIfLeftOutAsync);
        }

        if (Settings.MayChange)
        {
            var poll = new SettingsPoll(_parts.Membership, _parts.Settings, _parts.PeerStatuses, _parts.Time);
            RunInBackground("poll of settings", () => poll.RunAsync(_parts.Lifetime.Stopping));
        }

        if (_archive is { } archive)
        {
            RunInBackground("backup", () => AfterRepairAsync(() => archive.RunAsync(Published)));
        }
    }

    /// <summary>A restored member that crashed between its publication and that sync would look as if it was restored again.</summary>
    private async Task SyncFirstTermAsync()
    {
        if (History.Own.IsFreshRestore && !_parts.Membership.IsAlone && await WaitForLeaderAsync(Completion))
        {
            await _parts.Lifetime.DrainInboxAsync();
            await Task.WhenAny(_parts.Wal.WhenSyncedAsync(), Completion);
        }
    }

    /// <summary>Clients wait for a starting member. One that is restored beside another history may never have a leader.</summary>
    private async Task ReportIfLeftOutAsync()
    {
        while (!Published.IsCompleted && !HeldUp.IsCompleted)
        {
            await Task.Delay(4 * ElectionTimeout, _parts.Time, _parts.Lifetime.Stopping); // Restored members elect a leader sooner.
            if (IsLeftOut)
            {
                _parts.Lifetime.ReportHeldUp();
            }
        }
    }

    /// <summary>Neither clients nor a backup may see the state of a member that has yet to get it back.</summary>
    private async Task AfterRepairAsync(Func<Task> run)
    {
        await await Task.WhenAny(Repair.Started, Completion);
        await (Repair.Started.IsCompleted ? run() : throw new MemberStartException("the member stopped before it had repaired itself"));
    }

    private async Task WarnIfV3IsOpenAsync()
    {
        if (!V2AuthRecords.IsEnabledIn(V2Store) || V3.HasUsers)
        {
            await Published; // A member that joins, or is behind, learns of it from the leader.
        }

        if (V3 is { IsServed: true, IsAuthEnabled: false } && V2AuthRecords.IsEnabledIn(V2Store))
        {
            MemberLog.V3IsOpen(_parts.Logger);
        }
    }

    private void RunInBackground(string name, Func<Task> work) =>
        new BackgroundJob(name, JobFailure.IsLogged, _parts.Time, _parts.Logger).Start(async () =>
        {
            try
            {
                await work();
            }
            catch (Exception failure) when (failure is MemberStartException || _parts.Lifetime.Stopping.IsCancellationRequested)
            {
                // It only follows from the member's end.
            }
        });

    private void OnStopped(MemberStopReason end)
    {
        _parts.Scrubber.Stop();
        _parts.Directory.CloseCleanly();
        Release();
        _parts.Lifetime.Complete(end);
    }

    private void OnFailed(Exception failure)
    {
        var verdict = new StopVerdict(new(Id, ClusterId), Cluster, _parts.Directory.Repairs, _parts.Time.GetUtcNow(), _parts.Logger);
        (failure, StoppedForRepair) = verdict.Of(failure, mayRepair: RepairsFromPeers && Dialect == Dialect.Etcd34);
        var reason = failure is OutOfMemoryException ? _describeShortage() : failure.Message;
        if (StoppedForRepair)
        {
            DeleteIndex();
        }

        MemberLog.Failed(_parts.Logger, reason);
        Release();
        _parts.Lifetime.Complete(failure);
    }

    /// <summary>A start repairs only the damage that it meets, so the next one must read all of <c>db</c>.</summary>
    private void DeleteIndex()
    {
        try
        {
            _parts.Directory.SavedIndex.Delete();
        }
        catch (IOException failure)
        {
            MemberLog.IndexNotSaved(_parts.Logger, _parts.Directory.SavedIndex.Path, failure.Message);
        }
    }

    /// <summary>Runs before Completion is set, because its continuations may dispose of everything.</summary>
    private void Release()
    {
        _ticks?.Dispose();
        _parts.Scrubber.Stop();
        _parts.Pending.Stop();
        _parts.Lifetime.BeginStop();
        _parts.Directory.Dispose();
    }
}
