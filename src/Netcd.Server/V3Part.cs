using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Raft;
using Netcd.Server.Apply;
using Netcd.Server.Compaction;
using Netcd.Server.Driver;
using Netcd.Server.Leases;
using Netcd.Server.Reads;
using Netcd.Server.Snapshots;
using Netcd.Server.State;
using Netcd.Server.Stats;
using Netcd.Server.Storage;

namespace Netcd.Server;

/// <summary>What a member has for the v3 API alone: its keys and leases, and counts of what clients do with them. Thread-safe.</summary>
public sealed class V3Part
{
    private readonly RaftNode _node;
    private readonly AppliedState _state;
    private readonly DriverInbox _inbox;
    private readonly MemberLife _life;
    private readonly TaskCreationOptions _waiting;

    internal V3Part(SharedParts shared)
    {
        (_node, _state, _inbox, _life) = (shared.Node, shared.State, shared.Inbox, shared.Life);
        var (options, id, clock) = (shared.Options, shared.Id, shared.Clock);
        IsServed = options.ServesV3 && shared.Directory.KeepsV3Data;
        Revisions = shared.State.Revisions;
        Quota = new StorageQuota(id, options, Revisions, KeyCounts, shared.Proposals, shared.Logger);
        _waiting = options.Threads.Waiting;
        LeaseClocks = new LeaseClocks(Revisions, clock, options.ElectionTimeout);
        LeaseTimes = new LeaseTimes(
            id, Revisions, LeaseClocks, shared.Progress, shared.Membership, shared.Proposals, shared.Inquiry, clock, options.RequestTimeout);
        Applier = new RevisionsApplier(shared.State, LeaseClocks, KeyCounts, Quota, clock, options.ElectionTimeout);
        LeaseExpiry = new LeaseExpiry(shared.Node, LeaseClocks, shared.RequestIds, clock);
        AutoCompaction = new AutoCompaction(shared.Node, Revisions, options.CompactionRule, shared.RequestIds, clock);
    }

    /// <summary>Whether clients can use the API. The data is kept and replicated either way.</summary>
    public bool IsServed { get; }

    /// <summary>Limits the size of keys and leases.</summary>
    public StorageQuota Quota { get; }

    /// <summary>The keys, to read.</summary>
    public RevisionReader Revisions { get; }

    /// <summary>The names of active alarms. None with the API off: they affect no client, and no client could end them.</summary>
    public IEnumerable<string> AlarmNames => IsServed ? Revisions.Alarms.List(AlarmKind.None).Select(static alarm => alarm.Name) : [];

    /// <summary>Counts the calls of clients, by method.</summary>
    public CallCounts CallCounts { get; } = new();

    /// <summary>What was done with the keys.</summary>
    public KeyCounts KeyCounts { get; } = new();

    /// <summary>How long leases have to live, if this member leads.</summary>
    public LeaseClocks LeaseClocks { get; }

    /// <summary>How long leases have to live, at any member: a follower asks the leader.</summary>
    public LeaseTimes LeaseTimes { get; }

    /// <summary>Applies the v3 entries of the log.</summary>
    internal RevisionsApplier Applier { get; }

    /// <summary>Ends leases while this member leads.</summary>
    internal LeaseExpiry LeaseExpiry { get; }

    /// <summary>Gives up old revisions while this member leads.</summary>
    internal AutoCompaction AutoCompaction { get; }

    /// <summary>For a stream of watches that the driver is to wake up.</summary>
    public RevisionPulse NewPulse() => new(_waiting);

    /// <summary>The <c>db</c> file of this moment, for a backup of the keys.</summary>
    public async Task<BackendImage> FreezeBackendAsync()
    {
        BackendImage? image = null;
        _inbox.Post(() => image = BackendImage.Of(_node.AppliedIndex, _state));
        await _life.TurnAsync();
        return image ?? throw new IOException("the member stops");
    }
}
