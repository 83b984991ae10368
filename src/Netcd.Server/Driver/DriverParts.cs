using Netcd.Server.Apply;
using Netcd.Server.Membership;
using Netcd.Server.Reads;
using Netcd.Server.Snapshots;
using Netcd.Server.Startup;

namespace Netcd.Server.Driver;

/// <summary>Puts the driver together with all that works on its thread, each part before those that need it.</summary>
internal sealed class DriverParts
{
    private readonly SharedParts _shared;
    private readonly StartPoint _start;
    private readonly MembershipNews _news;
    private readonly PeerRoster _roster;

    /// <exception cref="MemberStartException">The cluster has gone on to a version that this member does not speak.</exception>
    public DriverParts(SharedParts shared, StartPoint start, MembershipChanges changes, V3Part v3)
    {
        (_shared, _start) = (shared, start);
        var (options, directory, state, logger) = (shared.Options, shared.Directory, shared.State, shared.Logger);
        var (node, membership, peers, pending) = (shared.Node, shared.Membership, shared.Peers, shared.Pending);
        _news = new MembershipNews(membership.ClusterId, start.ToldIndex, logger);
        _roster = new PeerRoster(shared.Id, peers);
        var versions = new VersionGate(membership, shared.Version, _news);
        versions.CheckPresent();

        var transfers = new SnapshotTransfers(node, state, peers, shared.Clock, logger);
        var log = new LogInMemory(node, transfers, options, logger);
        Snapshots = new SnapshotTaker(directory, state, node, log, shared.Inbox, options, logger);
        Snapshots.StartFrom(start.State.Snapshot);

        Driver = new MemberDriver(
            shared.Id,
            node,
            shared.Log,
            new Applier(
                new KeysApplier(state.Keys, membership, versions),
                directory.KeepsV3Data ? v3.Applier : null,
                membership, _roster, pending, shared.WriteSteps, options.AllowV3Keys, _news, logger),
            new ReadRounds(node, pending, shared.RequestIds, options.ElectionTicks, isSilentAtFirst: !shared.Version.HasReadIndex),
            DutiesOf(shared, changes, v3),
            Snapshots,
            new SnapshotInstaller(directory, state, membership, _roster, _news, logger),
            new MessageSender(peers, shared.LeaderTime, transfers),
            shared.Inbox,
            pending,
            new ProposalsAtLeader(node, pending, options.ElectionTicks),
            shared.Leaders,
            new TickWatch(options, directory.Dialect, peers, shared.Time, logger),
            shared.Clock);
        shared.Receiver.Connect(Driver, new IncomingSnapshots(
            directory, Driver, state.Keys, shared.Inbox, shared.Life.Completion, options.Threads, options.Memory, logger));
    }

    public MemberDriver Driver { get; }

    public SnapshotTaker Snapshots { get; }

    /// <summary>Brings the member to where its disk says it was. To be called once, before the driver has its first turn.</summary>
    public void Recover()
    {
        Driver.ApplyRecovered(_start.State.HardState);
        if (_start.ToldIndex > 0) // Else it was told just now.
        {
            _news.TellPresent(_shared.Membership.Current);
        }

        _roster.TakeOver(_shared.Membership.Current);
        if (_shared.Node.Configuration.IsAlone(_shared.Id))
        {
            _shared.Node.Campaign(); // Nobody else can be leader, so there is nothing to wait for.
        }
    }

    private static LeaderDuties DutiesOf(SharedParts shared, MembershipChanges changes, V3Part v3) => new(
        shared.Node,
        new ExpirySweep(
            shared.State.Keys,
            shared.Options.ElectionTimeout,
            isSteady: () => shared.Version.NeedsSyncEntries && !shared.Membership.IsAlone),
        v3.LeaseExpiry,
        v3.AutoCompaction,
        v3.Quota,
        shared.PeerCapabilities,
        new LearnerWatch(
            shared.Id, shared.Options.ElectionTicks, shared.Membership, changes, shared.Peers, shared.Inquiry, shared.Logger,
            shared.Life.Ending),
        shared.LeaderTime,
        shared.Clock);
}
