using Netcd.Server.Backup.Archiving;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Driver;
using Netcd.Server.Membership;
using Netcd.Server.Memory;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Startup;
using Netcd.Server.V2;

namespace Netcd.Server;

/// <summary>Wires up the driver and the components that run on its thread, in dependency order.</summary>
internal sealed class DriverComponents
{
    private readonly SharedComponents _shared;
    private readonly StartupState _start;
    private readonly MembershipLogger _membershipLog;
    private readonly PeerRoster _roster;

    public DriverComponents(
        SharedComponents shared, StartupState start, MembershipChanges changes, LearnerPromotion promotion, V3Components v3)
    {
        (_shared, _start) = (shared, start);
        var (options, directory, state, logger) = (shared.Options, shared.Directory, shared.State, shared.Logger);
        var (node, membership, peers, pending) = (shared.Node, shared.Membership, shared.Peers, shared.Pending);
        _membershipLog = new MembershipLogger(membership.ClusterId, start.LastLoggedIndex, logger);
        _roster = new PeerRoster(shared.Id, peers);
        var versions = new VersionGate(membership, shared.Version, _membershipLog);

        var transfers = new SnapshotTransfers(node, state, peers, shared.Clock, logger);
        var log = new RaftLogRetention(node, transfers, options, logger);
        var backend = directory.KeepsV3Data ? new BackendCommitter(directory, state, options, shared.Time, logger) : null;
        Snapshots = new Snapshotter(directory, state, node, log, backend, shared.Inbox, options, logger)
        {
            RequiredIndex = start.LastAmbiguousIndex,
        };
        Snapshots.StartFrom(start.State.Snapshot);

        var inFlight = new InFlightProposals(node, pending, options.ElectionTicks);
        var filter = shared.Mixed.CreateSendFilter(shared.Receiver, index => shared.Inbox.Post(() => log.DiscardThrough(index)));
        Driver = new MemberDriver(
            shared.Id,
            node,
            shared.Log,
            new Applier(
                new V2Applier(state.V2Store, state.Cluster),
                directory.KeepsV3Data ? v3.Applier : null,
                membership, versions, shared.Mixed.Releases.ReleaseOfChangeAt, _roster, pending, shared.WriteSteps, options.AllowV3Keys,
                _membershipLog, logger),
            new ReadIndexBatcher(
                node, pending, shared.RequestIds, options.ElectionTicks, startsWithLogFallback: !shared.Version.Features.HasReadIndex,
                mayUseLog: () => !membership.Current.Features.AdmitsEtcd36 && !shared.Mixed.V2Gate.IsActive, shared.Delays),
            CreateLeaderDuties(shared, changes, promotion, v3),
            Snapshots,
            new SnapshotInstaller(directory, state, membership, _roster, _membershipLog, logger),
            new MessageSender(peers, shared.ClockSync, transfers, filter),
            shared.Inbox,
            pending,
            inFlight,
            shared.Leaders,
            new TickMonitor(options, directory.Dialect, peers, shared.Delays, shared.Time, logger),
            new LeaderFailureDetector(node, peers, shared.Mixed.Prober, inFlight, logger),
            shared.SlowDisk,
            shared.Writes,
            shared.Delays,
            shared.Clock)
        {
            Collector = options.StartsCollections ? YoungCollectionTrigger.ForThisProcess() : null,
            Tail = options.Archive is null
                ? null
                : new AppliedTail(
                    state, shared.Mixed.Rules.DefaultAt, start.State.Snapshot,
                    directory.BackupHistories.ReadForcedIndex(), options.Memory.UnsavedBytesMax),
        };
        shared.Receiver.Connect(Driver, new SnapshotReceiver(
            directory, Driver, state.V2Store, shared.Inbox, shared.Lifetime.Completion, options.Threads, options.Memory, logger),
            shared.SlowDisk);
    }

    public MemberDriver Driver { get; }

    public Snapshotter Snapshots { get; }

    /// <summary>Restores the member's state from its disk. Call it once, before the driver's first iteration.</summary>
    public void Recover()
    {
        Driver.ApplyRecovered(_start.State.HardState);
        if (_start.LastLoggedIndex > 0) // Otherwise the members were just logged during replay.
        {
            _membershipLog.LogCurrent(_shared.Membership.Current);
        }

        _roster.Reset(_shared.Membership.Current);
        if (_shared.Node.Configuration.IsSoleVoter(_shared.Id))
        {
            _shared.Node.Campaign(); // No other member can be the leader, so do not wait for an election timeout.
        }
    }

    private LeaderDuties CreateLeaderDuties(
        SharedComponents shared, MembershipChanges changes, LearnerPromotion promotion, V3Components v3) => new(
        shared.Node,
        new V2ExpirySweep(
            shared.State.V2Store,
            shared.Options.ElectionTimeout,
            alwaysSyncs: () => shared.Version.Features.NeedsSyncEntries && !shared.Membership.IsAlone),
        shared.Mixed.V2Gate,
        new WayBackKeeper(
            shared.Node, shared.State.V2Store, shared.Mixed.V2Gate, () => Snapshots.Barrier.IsSaved, shared.Clock, shared.Logger),
        v3.LeaseExpiry,
        v3.AutoCompaction,
        v3.Quota,
        shared.Mixed.Prober,
        v3.Corruption,
        new AutoPromoter(
            shared.Options.ElectionTicks, shared.Membership, changes, promotion, shared.Proposals, shared.Peers, shared.Lifetime.Stopping),
        shared.ClockSync,
        shared.Clock);
}
