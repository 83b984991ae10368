using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Counters;
using Netcd.Server.Driver;
using Netcd.Server.Entries;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Metrics;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Quotas;
using Netcd.Server.Repair;
using Netcd.Server.Scheduling;
using Netcd.Server.Startup;
using Netcd.Server.State;
using Netcd.Server.Storage;
using Netcd.Server.Time;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server;

/// <summary>The components of a member that most others depend on.</summary>
/// <remarks>Only the code that wires up a member takes this class. Each component gets only the dependencies it uses.</remarks>
internal sealed class SharedComponents
{
    /// <param name="options">The member's settings.</param>
    /// <param name="shared">Those of them that it compares with its peers'.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="start">The state to start from.</param>
    /// <param name="time">The system clock, or a test clock.</param>
    /// <param name="connect">Creates the transport.</param>
    /// <param name="instruments">Records round-trip times to peers. Null if metrics are disabled.</param>
    /// <param name="inquiry">Queries other members.</param>
    /// <param name="logger">Logs for the operator.</param>
    public SharedComponents(
        MemberOptions options,
        SharedSettings shared,
        DataDirectory directory,
        StartupState start,
        TimeProvider time,
        PeerTransportFactory connect,
        PeerInstruments? instruments,
        IClusterInquiry inquiry,
        ILogger logger)
    {
        (Options, Directory, Time, Inquiry, Logger) = (options, directory, time, inquiry, logger);
        Clock = new SteadyClock(time, ClockOffsetKeeper.ChooseAtStart(directory.Markers.ReadClockOffset(), time.GetUtcNow()));
        StartTime = time.GetUtcNow();
        LeaderClock = new LeaderTenureTracker(time);
        Inbox = new DriverInbox { Guards = options.Guards };
        Delays = new DelayCounters { ApplyTimeMax = options.WarningApplyDuration };
        Lifetime = new MemberLifetime(Inbox, options.Threads);

        State = start.Applied;
        State.Cluster.LearnersMax = options.LearnersMax;
        Damage = new DamageReports(State.V3Store, logger);
        directory.OnDamage = Damage.Report;
        Repair = new RepairStatus(start.IsRepair, directory.Repairs.ListAttempts(), time, options.Threads);
        Membership = new ClusterMembership(start.Identity, State.Cluster);
        Membership.AddJoined(start.JoinedMembers);
        Pacer = new BackgroundPacer(options.HeartbeatInterval, time) { Guards = options.Guards };
        Scrubber = new Scrubber(Id, directory, Damage, Pacer, options, time, logger);
        Damage.Found += AdviseIfAlone;
        Leaders = new LeaderObserver(Id, Progress, LeaderClock, options.Threads, logger);
        LeaderContact = new LeaderContact(Membership, Progress, options.ElectionTimeout, time);

        Votes = new EmptyVoterGate(options, start, directory.Markers, Membership, inquiry, Inbox, time, logger);
        History = new HistoryGate(start.History, Membership, options.Guards, time, logger)
        {
            IsLogBlank = start is { History: { BaseRevision: 1, Value: 0 }, State.Snapshot.Index: 0 },
        };
        var isUnstartedRestore = start is { History.IsFreshRestore: true, State.HardState.Term: ClusterBootstrap.BootstrapTerm };
        var restore = new RepeatedRestoreGate(isUnstartedRestore, History, Membership, inquiry, time, logger);
        var published = options.AdvertiseClientUrls is [] ? null : start.PublishedIndex; // Such a run makes the peers forget it.
        var bootstrap = new SecondBootstrapGate(published, History, Membership, inquiry, time, logger);
        var oldPeers = new OldPeerGate(options.Guards, logger);
        Receiver = new PeerReceiver(Id, Membership, Inbox)
        {
            Admits = message =>
            {
                var isAdmitted = oldPeers.Admits(message.From)
                    && History.Admits(message) && restore.Admits(message) && bootstrap.Admits(message) && Votes.Admits(message);
                if (isAdmitted)
                {
                    LeaderContact.Observe(message);
                }

                return isAdmitted;
            },
        };
        VersionChoice = new VersionChoice(
            directory.Dialect, options.RequestedVersion, options.StandsFor, Membership, State.V2Store, start.Survey, logger);
        Peers = connect(
            options.ForTransport(instruments, Version, start.Identity) with { ReadServerVersion = () => Version.Server }, Receiver);
        Node = new RaftNode(options.ForRaft(directory.Dialect, Id), start.State) { History = start.History };

        var cause = new TimeoutCause(Id, Membership, Peers, Progress, LeaderClock, options.ElectionTimeout, time);
        Pending = new PendingProposals(time, options.RequestTimeout, cause.Find, options.Threads);
        RequestIds = new RequestIdSequence(Id, StartTime);
        var waits = new WaitClock(time);
        SlowRequests = new SlowRequestLog(waits, options, logger);
        WriteSteps = new WriteTracer(Pending, waits, SlowRequests);
        Wal = new WalQueue(directory.Wal, options.Threads, Inbox.Wake) { Pacer = Pacer };
        Disk = new DiskWatchdog(Node, Wal, State.V2Store, options, logger);
        ClockSync = new LeaderClockSync(Node, Clock, options.Threads);
        Mixed = new MixedCluster(
            Membership, State, VersionChoice, oldPeers, directory, Node, Peers, inquiry, work => Inbox.Post(work), Clock, logger,
            Lifetime.Stopping);
        Successors = new SuccessorChoice(Node, Peers, options.ElectionTicks);
        SlowDisk = new SlowDiskHandover(Node, Successors, Disk, options, time, logger);
        FullDisk = new FullDiskGuard(Node, Successors, Lockout, options, logger);
        Settings = new PeerSettings(Membership, shared, logger);
        PeerStatuses = new PeerStatusReader(Membership, Settings, inquiry, time, Lifetime.Stopping) { History = () => History.Own };
        Mixed.Prober.Probed += program => Settings.Record(program.Id, program.Status?.Settings);
        Mixed.Prober.Probed += program =>
            History.ReportStatus(program.Id, program.Status?.History ?? default, program.Status is { HasRunBefore: true });
        V2Quota = new V2Quota(State.V2Store, State.V3Store, options, Membership, time, logger);
        Clients = new ClientTable(options.ElectionTicks, options.Threads, time, logger) { Guards = options.Guards };
        Writes = new WriteScheduler(Inbox, Pending, Clients, options.ElectionTicks, () => directory.Wal.LastSyncTime, time);
        Proposals = new Proposer(
            Inbox, Pending, RequestIds, Membership, Progress, Clock, ClockSync.Synchronized, () => Disk.Refusal, Mixed,
            ReserveV2Async, Writes)
        {
            Guards = options.Guards,
        };
        QuotaAdmission = new QuotaAdmission(Proposals, options.RequestTimeout, time);
        QuotaCompaction = options.CompactsNearQuota
            ? new QuotaCompaction(State.V3Store, options.RevisionsKeptNearQuota, Proposals, options.Threads, time, logger)
            : null;
        Prefixes = new PrefixQuotas(State.V3Store, State.V2Store, QuotaAdmission, Inbox, Lifetime, options, QuotaCompaction, Clock, logger);
        LargestPrefixes = new LargestPrefixes(State.V3Store, State.V2Store, options.Threads);
    }

    public MemberId Id => Membership.Id;

    public MemberOptions Options { get; }

    public DataDirectory Directory { get; }

    public VersionChoice VersionChoice { get; }

    /// <summary>The release that this member reports now.</summary>
    public ReportedVersion Version => VersionChoice.Current;

    public MixedCluster Mixed { get; }

    public PeerSettings Settings { get; }

    public PeerStatusReader PeerStatuses { get; }

    public ILogger Logger { get; }

    /// <summary>The system clock, or a test clock.</summary>
    public TimeProvider Time { get; }

    /// <summary>The cluster's clock, by which keys expire.</summary>
    public SteadyClock Clock { get; }

    public DateTimeOffset StartTime { get; }

    public MemberLifetime Lifetime { get; }

    public DriverInbox Inbox { get; }

    /// <summary>The applied state of the stores.</summary>
    public AppliedState State { get; }

    public DamageReports Damage { get; }

    public Scrubber Scrubber { get; }

    public RepairStatus Repair { get; }

    public ClusterMembership Membership { get; }

    public IPeerTransport Peers { get; }

    /// <summary>Receives messages from other members.</summary>
    public PeerReceiver Receiver { get; }

    public HistoryGate History { get; }

    public EmptyVoterGate Votes { get; }

    public IClusterInquiry Inquiry { get; }

    /// <summary>The Raft node. Driver thread only.</summary>
    public RaftNode Node { get; }

    /// <summary>Raft's leader, term and indexes, published for any thread.</summary>
    public RaftProgress Progress { get; } = new();

    public DelayCounters Delays { get; }

    public LeaderObserver Leaders { get; }

    public LeaderContact LeaderContact { get; }

    /// <summary>Tracks when the current leader was elected.</summary>
    public LeaderTenureTracker LeaderClock { get; }

    public LeaderClockSync ClockSync { get; }

    public WalQueue Wal { get; }

    public BackgroundPacer Pacer { get; }

    public DiskWatchdog Disk { get; }

    public WriteTracer WriteSteps { get; }

    public SlowRequestLog SlowRequests { get; }

    /// <summary>The requests that wait for a result.</summary>
    public PendingProposals Pending { get; }

    public RequestIdSequence RequestIds { get; }

    public SuccessorChoice Successors { get; }

    public SlowDiskHandover SlowDisk { get; }

    public FullDiskGuard FullDisk { get; }

    public ClientLockout Lockout { get; } = new();

    public QuotaAdmission QuotaAdmission { get; }

    public V2Quota V2Quota { get; }

    public QuotaCompaction? QuotaCompaction { get; }

    public PrefixQuotas Prefixes { get; }

    public LargestPrefixes LargestPrefixes { get; }

    public ClientTable Clients { get; }

    public WriteScheduler Writes { get; }

    public Proposer Proposals { get; }

    private ValueTask<ProposalResult.Failed?> ReserveV2Async(Reservation room, V2Command command, CancellationToken cancellationToken) =>
        QuotaAdmission.ReserveAsync(V2Quota, room, command, cancellationToken);

    private void AdviseIfAlone(Damage damage)
    {
        if (Membership.IsAlone && (damage.Part == DamagedPart.Backend || !Options.Repairs)) // Memory has what the other files had.
        {
            var remedies = DamageAdvice.Remedies(Options, Directory.BackupTimelines);
            MemberLog.DamageNeedsOperator(Logger, remedies);
        }
    }
}
