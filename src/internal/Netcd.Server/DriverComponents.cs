using Netcd.Server.Backup.Archiving;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Driver;
using Netcd.Server.Proposals;
using Netcd.Server.Repair;
using Netcd.Server.Snapshots;
using Netcd.Server.Startup;
using Netcd.Server.Storage;
using Netcd.Server.V2;
using Netcd.Server.V3.Leases;

namespace Netcd.Server;

/// <summary>Wires up the driver and the components that run on its thread, in dependency order.</summary>
internal sealed class DriverComponents
{
    private readonly SharedComponents _shared;
    private readonly StartupState _start;
    private readonly MembershipLogger _membershipLog;
    private readonly PeerRoster _roster;
    private readonly WalCatchUp _catchUp;
    private readonly ClockOffsetKeeper _clockOffset;

    public DriverComponents(SharedComponents shared, StartupState start, MembershipComponents members, V3Components v3)
    {
        (_shared, _start) = (shared, start);
        var (options, directory, state, logger) = (shared.Options, shared.Directory, shared.State, shared.Logger);
        var (node, membership, peers, pending) = (shared.Node, shared.Membership, shared.Peers, shared.Pending);
        _membershipLog = new MembershipLogger(membership.ClusterId, start.LastLoggedIndex, logger);
        _roster = new PeerRoster(shared.Id, peers);
        _clockOffset = new ClockOffsetKeeper(
            shared.Clock, shared.ClockSync, node, membership, state, directory.Markers, options.RequestTimeout, shared.Time, logger);

        var transfers = new SnapshotTransfers(node, state, directory, peers, shared.Pacer, options.ElectionTicks, shared.Clock, logger);
        var log = new RaftLogRetention(node, transfers, options, logger);
        var backend = directory.KeepsV3Data
            ? new BackendCommitter(directory, shared.Wal, state, v3.Shrinking, options, shared.Time, logger)
            : null;
        Snapshots = new Snapshotter(directory, state, node, log, backend, shared.Wal, shared.Inbox, options, shared.Time, logger)
        {
            RequiredIndex = start.LastAmbiguousIndex,
        };
        Snapshots.StartFrom(start.State.Snapshot);
        var savedIndex = new IndexSaver(directory.SavedIndex, state.V3Store, shared.Pacer, options, shared.Time, logger);
        var warmer = new CacheWarmer(directory, shared.Pacer, options.Threads, shared.Time, logger);
        Housekeeping = new Housekeeping(node, state, Snapshots, backend, savedIndex, warmer, log);
        var installer = new SnapshotInstaller(
            directory, state, membership, _roster, _membershipLog, options.Threads, logger);
        Installer = installer;

        var values = new ValueFetcher(node.Id, directory, membership, shared.History, shared.Inquiry, options);
        directory.CopyReader = new PeerValues(values, options.Threads, options.RequestTimeout).Read;

        var repairer = new Repairer(
            node, directory, shared.Wal, state.V3Store, shared.Damage, shared.Repair, values,
            new StateFetcher(
                node, membership, peers, shared.Successors, () => shared.Receiver.IsReceivingSnapshot, shared.Mixed.Prober, options,
                logger),
            Snapshots, shared.Mixed.Prober, options, shared.Time, logger);

        // The snapshot of a member without v3 data would lack what the log has.
        var joins = directory.KeepsV3Data ? new JoinSnapshots(node, membership, log, transfers) : null;
        var exited = new ExitedPeers(node, peers, options.ElectionTicks);
        var inFlight = new InFlightProposals(node, pending, exited, options, shared.Time, logger);
        var filter = shared.Mixed.CreateSendFilter(shared.Receiver, index => shared.Inbox.Post(() => log.DiscardThrough(index)));
        _catchUp = new WalCatchUp(node, directory, transfers, peers, shared.Pacer, shared.Inbox, options, shared.Time, logger);
        var sender = new MessageSender(peers, shared.ClockSync, transfers, _catchUp, filter);
        var reads = new ReadIndexBatcher(
            node, pending, shared.RequestIds, options.ElectionTicks, startsWithLogFallback: !shared.Version.Features.HasReadIndex,
            mayUseLog: () => !membership.Current.Features.AdmitsEtcd36 && !shared.Mixed.V2Gate.IsActive, shared.Delays);
        Tail = options.Archive is not { } archive
            ? null
            : new AppliedTail(
                state, shared.Id, new WriteClock(node, shared.Time, archive.NewId()), shared.Mixed.Rules.DefaultAt, start.State.Snapshot,
                directory.BackupTimelines.ReadForcedIndex(), options.Memory.UnsavedBytesMax);
        var applied = new ApplyLoop(
            node, CreateApplier(v3), state.V3Store, installer, Snapshots, repairer, backend, reads, inFlight, pending, shared.ClockSync,
            shared.Delays, shared.WriteSteps, shared.Clock)
        {
            Heap = options.Heap,
            Tail = Tail,
            Sampler = v3.Sampler,
        };

        var failures = new LeaderFailureDetector(node, membership, peers, shared.Mixed.Prober, exited, logger);
        var ticks = new TickMonitor(options, directory.Dialect, peers, shared.Delays, shared.Time, logger);
        var history = new HistoryTracker(node, shared.History, directory.Markers, options, shared.Time, logger);
        Driver = new MemberDriver(
            node,
            shared.Inbox,
            new MessageStepper(
                node, history, shared.ClockSync, exited, shared.Writes, shared.Disk, shared.FullDisk, Housekeeping, repairer, transfers,
                joins),
            new RaftLogWriter(node, shared.Wal, installer, shared.Disk, shared.SlowDisk, pending, shared.WriteSteps, logger),
            sender,
            applied,
            reads,
            inFlight,
            new ProposalDelay(node, shared.Clock) { OnCommitted = shared.Pacer.OnCommitted },
            shared.WriteSteps,
            CreateLeaderDuties(v3),
            shared.Disk,
            shared.SlowDisk,
            Housekeeping,
            installer,
            shared.Leaders)
        {
            TickJobs =
            [
                failures.Tick,
                TickRaft,
                .. CreateBackgroundJobs(members, v3, backend),
                transfers.Tick,
                () => joins?.Tick(),
                TickCatchUp,
                repairer.Tick,
                reads.Tick,
                exited.Tick,
                inFlight.Tick,
            ],
            TickRaft = TickRaft,
            TicksAfterRemoval = ticks.PerSecond,
        };
        state.V3Store.OnLongWork = Driver.ServeHeartbeats;
        shared.Receiver.Connect(Driver, new SnapshotReceiver(
            directory, Driver, state.V2Store, shared.Inbox, shared.Lifetime, options.Threads, options.Memory, shared.Time, logger),
            failures);

        void TickRaft()
        {
            ticks.Observe(node);
            node.Tick();
        }
    }

    public MemberDriver Driver { get; }

    public Snapshotter Snapshots { get; }

    public Housekeeping Housekeeping { get; }

    public SnapshotInstaller Installer { get; }

    /// <summary>Gets every applied entry, if the member has an archive.</summary>
    public AppliedTail? Tail { get; }

    /// <summary>Restores the member's state from its disk. Call it once, before the driver's first iteration.</summary>
    public void Recover()
    {
        Driver.ApplyRecovered();
        _clockOffset.Start();

        // A peer that replayed those entries would lack the restored keys.
        _shared.Node.DiscardThrough(_shared.Directory.Startup.RestoredIndex);
        if (_start.LastLoggedIndex > 0) // Otherwise the members were just logged during replay.
        {
            _membershipLog.LogCurrent(_shared.Membership.Current);
        }

        _roster.Reset(_shared.Membership.Current);
        TickCatchUp(); // The first iteration may compact the log and purge the WAL.
        if (_shared.Node.Configuration.IsSoleVoter(_shared.Id))
        {
            _shared.Node.Campaign(); // No other member can be the leader, so do not wait for an election timeout.
        }
    }

    private void TickCatchUp() => _catchUp.Tick(storeBytes: Snapshots.LastBytes + _shared.State.V3Store.ReadSize().Bytes);

    private Applier CreateApplier(V3Components v3) => new(
        new V2Applier(_shared.State.V2Store, _shared.State.Cluster),
        _shared.Directory.KeepsV3Data ? v3.Applier : null,
        _shared.Membership,
        new VersionGate(_shared.Membership, _shared.Version, _membershipLog),
        _shared.Mixed.Releases.ReleaseOfChangeAt,
        _roster,
        _shared.Pending,
        _shared.WriteSteps,
        _shared.Options.AllowV3Keys,
        _membershipLog,
        _shared.Logger);

    private LeaderDuties CreateLeaderDuties(V3Components v3) => new(
        _shared.Node,
        new V2ExpirySweep(
            _shared.State.V2Store,
            _shared.Options.ElectionTimeout,
            _shared.Options.TickGapMax,
            alwaysSyncs: () => _shared.Version.Features.NeedsSyncEntries && !_shared.Membership.IsAlone),
        _shared.Mixed.V2Gate,
        v3.LeaseExpiry,
        v3.AutoCompaction,
        _shared.Clock);

    /// <summary>What runs at each tick, on the leader and on followers.</summary>
    private List<Action> CreateBackgroundJobs(MembershipComponents members, V3Components v3, BackendCommitter? backend)
    {
        var rollback = new RollbackKeeper(
            _shared.Node, _shared.State.V2Store, _shared.Mixed.V2Gate, () => Snapshots.Barrier.IsSaved, _shared.Clock, _shared.Logger);
        List<Action> jobs =
        [
            _shared.ClockSync.Tick,
            _clockOffset.Tick,
            v3.Quota.Tick,
            v3.AutoDisarm.Tick,
            v3.LeaseClocks.Tick,
            _shared.Mixed.Prober.ProbeInBackground,
            v3.Sampler.Tick,
            v3.Corruption.Tick,
            v3.OtherKeys.Tick,
            () => members.Promoter.Observe(_shared.Node),
            rollback.Tick,
            _shared.Writes.Tick,
            _shared.Prefixes.Tick,
            () => _shared.Disk.Tick(backend),
            () => _shared.FullDisk.Tick(DiskState.Of(_shared.Disk, backend?.Failure).Problem),
            _shared.Pacer.Tick,
            _shared.Scrubber.Tick,
            TickHeap,
        ];
        if (backend is not null)
        {
            jobs.Add(new RenewalConnection(
                _shared.Progress, _shared.Membership, _shared.Inquiry, _shared.Time, _shared.Logger, _shared.Lifetime.Stopping).Tick);
        }

        if (_shared.Options.AvoidsLeadership)
        {
            jobs.Add(new LeadershipReturn(_shared.Node, _shared.Successors, _shared.Options.ElectionTicks, _shared.Logger).Tick);
        }

        return jobs;
    }

    private void TickHeap()
    {
        var size = _shared.State.V3Store.ReadSize();
        _shared.Options.Heap.Tick(size.Bytes + size.MemoryBytes, _shared.Node.LastApplied.Index, _shared.Options.ElectionTimeout);
    }
}
