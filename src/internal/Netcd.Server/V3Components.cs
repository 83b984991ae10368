using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Watching;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Backup.Reading;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Counters;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Quotas;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;
using Netcd.Server.State;
using Netcd.Server.Storage;
using Netcd.Server.V3;
using Netcd.Server.V3.Auth;
using Netcd.Server.V3.Compaction;
using Netcd.Server.V3.Corruption;
using Netcd.Server.V3.Leases;

namespace Netcd.Server;

/// <summary>A member's v3 components: keys, leases, users and counters. Thread-safe.</summary>
public sealed class V3Components
{
    private static readonly TimeSpan ShrinkPollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Less than etcdctl waits for a response.</summary>
    private static readonly TimeSpan ShrinkWaitMax = TimeSpan.FromSeconds(3);

    private readonly DataDirectory _directory;
    private readonly TimeProvider _time;
    private readonly RaftNode _node;
    private readonly AppliedState _state;
    private readonly DriverInbox _inbox;
    private readonly MemberLifetime _life;
    private readonly IMemberThreads _threads;
    private readonly EtcdReleaseHistory _etcdReleases;
    private readonly BackgroundPacer _pacer;
    private readonly ILogger _logger;
    private readonly StrongBox<int> _spools = new();

    internal V3Components(SharedComponents shared, Func<ProposalResult.Failed?> findBackendRefusal)
    {
        (_node, _state, _inbox, _life) = (shared.Node, shared.State, shared.Inbox, shared.Lifetime);
        var (options, clock) = (shared.Options, shared.Clock);
        (_directory, _time) = (shared.Directory, shared.Time);
        IsServed = options.ServesV3 && shared.Directory.KeepsV3Data;
        IsKept = shared.Directory.KeepsV3Data;
        Store = shared.State.V3Store;
        shared.State.V3Store.PersistsLeaseCheckpoints = () => options.PersistsLeaseCheckpoints
            || shared.Membership.Current.Features.PersistsLeaseCheckpoints;
        Hashes = new KeyHashes(
            shared.State.V3Store, shared.Membership, () => MayCompareCompactions(shared), MvccCounters, options.Threads, clock);
        var peers = new PeerHashes(shared.Membership, shared.Inquiry) { IsForeign = shared.PeerStatuses.IsForeignAsync };
        Sampler = new StateSampler(shared.Node, shared.State);
        var states = new StateComparison(Sampler, shared.Mixed.Prober, shared.PeerStatuses, Store, TryCatchUpAsync, shared.Logger);
        var hashes = new HashComparison(
            shared.Membership, shared.Mixed.Prober, shared.Peers, shared.State.V3Store, Hashes, peers,
            () => shared.Scrubber.Status.LastEnd, TryCatchUpAsync,
            new ComparisonRecord(shared.Membership, _directory.Comparisons, new MarkerWriter(write => _inbox.Post(write)), _time),
            shared.Logger)
        {
            AsksForComputedHashes = options.CorruptionChecks.AsksForComputedHashes,
            ComparesAll = () => shared.Lockout.HasOtherKeys || states.HasClaims,
        };
        OtherKeys = new OtherKeysGuard(
            shared.Lockout, shared.Directory.Markers, shared.Membership, shared.Mixed.Prober, hashes, states, shared.Node,
            shared.Successors, shared.Options.Guards, shared.Logger);
        OtherKeys.Resume();
        Corruption = new CorruptionMonitor(
            options.CorruptionChecks,
            shared.Settings,
            new CorruptionChecks(
                shared.Membership, shared.State.V3Store, Hashes, peers, shared.Proposals, options.RequestTimeout, shared.Logger),
            hashes, states, IsKept ? Store : null, shared.Progress, shared.Time, shared.Logger, shared.Lifetime.Stopping);
        Archived = options.Archive is { } archive
            ? new ArchivedKeys(options, archive, shared.Directory.BackupTimelines, Store, shared.Time)
            : null;
        Users = new V3UserDirectory(Store);
        Passwords = new PasswordAuthenticator(Users, options.Threads, clock) { Guards = options.Guards };
        Quota = new StorageQuota(
            shared.Membership, options, _state.V3Store, _state.V2Store, MvccCounters, shared.Proposals, shared.QuotaAdmission,
            shared.Prefixes, shared.QuotaCompaction, _time, shared.Logger)
        {
            FindPrefixesAsync = shared.LargestPrefixes.FindAsync,
            FindDiskRefusal = findBackendRefusal,
        };
        _pacer = shared.Pacer;
        _logger = shared.Logger;
        Shrinking = new ShrinkPolicy(_pacer, needsRoom: () => shared.Disk.IsFull || Quota.NeedsRoom, _time);
        _threads = options.Threads;
        LeaseClocks = new LeaseClocks(Store, clock, options.ElectionTimeout, options.TickGapMax);
        LeaseTimes = new LeaseTtlService(
            Store, LeaseClocks, new LeaseForwarder(shared.Progress, shared.Membership, shared.Inquiry, _threads), shared.Leaders,
            shared.Proposals, clock, options);
        Applier = new V3Applier(
            shared.State, LeaseClocks, Hashes, MvccCounters, Quota, shared.Mixed.Rules, _time, options.ElectionTimeout, shared.Logger);
        _etcdReleases = shared.Mixed.Releases;
        SecretReaders = new SecretReaders(shared.Mixed.Prober, _etcdReleases);
        var checkpoints = new LeaseCheckpoints(
            shared.Node, LeaseClocks, () => options.CheckpointsLeases || shared.Settings.Safer.CheckpointsLeases, shared.RequestIds, clock);
        LeaseExpiry = new LeaseExpiry(shared.Node, LeaseClocks, checkpoints, shared.RequestIds, clock);
        AutoCompaction = new AutoCompaction(shared.Node, Store, options.CompactionRule, shared.Settings, shared.RequestIds, clock);
        AutoDisarm = new AutoDisarm(
            options.DisarmsNoSpace, shared.Membership, Store, Quota, shared.PeerStatuses, shared.Proposals, shared.Time, shared.Logger,
            shared.Lifetime.Stopping);

        // Without a response, the read would go through the log of a leader that may have been restored meanwhile.
        async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken) =>
            shared.LeaderContact.HasLeader && await shared.Proposals.ConfirmLeadershipAsync(cancellationToken) is null;
    }

    /// <summary>The past keys in the continuous backup; null without one.</summary>
    public ArchivedKeys? Archived { get; }

    /// <summary>The logins at etcd members.</summary>
    public EtcdLogins EtcdLogins => Applier.EtcdLogins;

    /// <inheritdoc cref="EtcdReleaseHistory.Latest"/>
    public Version? EtcdRelease => _etcdReleases.Latest;

    /// <summary>Decides whether an entry must carry a password or a token in clear text.</summary>
    public SecretReaders SecretReaders { get; }

    /// <summary>Whether clients can use the API. The data is kept and replicated either way.</summary>
    public bool IsServed { get; }

    /// <summary>Whether this member keeps v3 data at all.</summary>
    public bool IsKept { get; }

    /// <summary>Hashes the v3 keys for other members.</summary>
    public KeyHashes Hashes { get; }

    /// <summary>Limits the size of keys and leases.</summary>
    public StorageQuota Quota { get; }

    /// <summary>Read access to the v3 keys.</summary>
    public MvccReader Store { get; }

    /// <summary>Whether v3 authentication is on, even if this member does not serve the API.</summary>
    public bool IsAuthEnabled => Store.Auth.IsEnabled;

    /// <summary>Whether there are v3 users. Authentication cannot be on without one.</summary>
    public bool HasUsers => !Store.Auth.Users.IsEmpty;

    /// <summary>The v3 users that have a password.</summary>
    public IUserDirectory Users { get; }

    /// <summary>Verifies the passwords of v3 users.</summary>
    public PasswordAuthenticator Passwords { get; }

    /// <summary>The names of active alarms. None with the API off: they affect no client, and no client could end them.</summary>
    public IEnumerable<string> AlarmNames => IsServed ? Store.Alarms.List(AlarmKind.None).Select(static alarm => alarm.Name) : [];

    /// <summary>Counts client calls by method.</summary>
    public V3CallCounters CallCounters { get; } = new();

    /// <summary>Counts key operations and watches.</summary>
    public MvccCounters MvccCounters { get; } = new();

    /// <summary>The remaining TTLs of leases, valid while this member is the leader.</summary>
    public LeaseClocks LeaseClocks { get; }

    /// <summary>The remaining TTLs of leases on any member. A follower asks the leader.</summary>
    public LeaseTtlService LeaseTimes { get; }

    /// <summary>Applies the v3 entries of the log.</summary>
    internal V3Applier Applier { get; }

    /// <summary>Compares the v3 keys with those of other members.</summary>
    internal CorruptionMonitor Corruption { get; }

    /// <summary>Acts on the results of those comparisons.</summary>
    internal OtherKeysGuard OtherKeys { get; }

    /// <summary>Samples what the other members compare with their own state.</summary>
    internal StateSampler Sampler { get; }

    /// <summary>Expires leases while this member is the leader.</summary>
    internal LeaseExpiry LeaseExpiry { get; }

    /// <summary>Compacts old revisions while this member is the leader.</summary>
    internal AutoCompaction AutoCompaction { get; }

    /// <summary>Ends NOSPACE when its cause has ended.</summary>
    internal AutoDisarm AutoDisarm { get; }

    /// <summary>Decides how fast <c>db</c> is compacted and shrunk.</summary>
    internal ShrinkPolicy Shrinking { get; }

    /// <summary>Whether a v3 user has the role root, or one of these.</summary>
    public bool IsRootOr(string user, IReadOnlyList<string> roles) =>
        Store.Auth.Users.TryGetValue(user, out var found) && (found.IsRoot || found.Roles.Any(roles.Contains));

    /// <summary>Whether a user may read all keys with a prefix, which must not be empty.</summary>
    public bool MayReadPrefix(string user, string prefix)
    {
        var auth = Store.Auth;
        var start = Encoding.UTF8.GetBytes(prefix);
        byte[] end = [.. start[..^1], (byte)(start[^1] + 1)]; // UTF-8 has no 0xff.
        return new V3Authorizer(auth, Store.Leases, new(user, auth.Revision)).CheckRead(new(start, end)) is null;
    }

    /// <summary>Creates the signal with which the driver wakes a watch stream.</summary>
    public RevisionSignal CreateWatchSignal() => new(_threads);

    /// <summary>Drops the backlogs of watch streams that took spare memory. Returns the most that this can have freed.</summary>
    public long DropBacklogs() => Store.DropBacklogs(ChangeFeed.StepBytes);

    /// <summary>Returns the size of <c>db</c> and of its used pages, both with the writes that it is about to get.</summary>
    public (long Bytes, long UsedBytes) ReadFileSize()
    {
        var file = _directory.Backend;
        var usedBytes = file.UsedBytes + Store.ReadSize().UnsavedBytes;
        return (Math.Max(file.Bytes, usedBytes), usedBytes);
    }

    /// <summary>Waits until <c>db</c> has lost what a compaction has discarded.</summary>
    /// <remarks>Slow reads are overtaken. A snapshot is not, and may take hours, so the wait ends without the removal.</remarks>
    /// <returns>False if the member stops.</returns>
    public async Task<bool> WaitForRemovalAsync(long compacted, CancellationToken cancellationToken)
    {
        var startedAt = _time.GetTimestamp();
        while (_directory.Backend.CompactedRevision < compacted)
        {
            if (_life.Stopping.IsCancellationRequested)
            {
                return false;
            }

            if (_time.GetElapsedTime(startedAt) >= ShrinkWaitMax)
            {
                Shrinking.OverdueRevision = compacted;
                if (Shrinking.AwaitedReaders is { IsAnyFirm: true })
                {
                    MemberLog.RemovalWaits(_logger, compacted, "a snapshot");
                    return true;
                }
            }

            await Task.Delay(ShrinkPollInterval, _time, cancellationToken);
        }

        return true;
    }

    /// <summary>Lets <c>db</c> shrink fully and at full speed. It waits for that, but only briefly.</summary>
    public async Task WaitForShrinkAsync(CancellationToken cancellationToken)
    {
        var (compacted, startedAt) = (Store.CompactedRevision, _time.GetTimestamp());
        while (_directory.Backend is var file && (file.CompactedRevision < compacted || file.IsOversized)
            && _time.GetElapsedTime(startedAt) < ShrinkWaitMax)
        {
            Shrinking.RequestShrink();
            await Task.Delay(ShrinkPollInterval, _time, cancellationToken);
        }

        if (_directory.Backend.CompactedRevision < compacted && Shrinking.AwaitedReaders is { } readers)
        {
            MemberLog.RemovalWaits(_logger, compacted, readers.IsAnyFirm ? "a snapshot" : "a range, watch, hash or backup");
        }
    }

    /// <summary>Returns a point-in-time image of the <c>db</c> file, for a backup. Hold the values of the store first.</summary>
    public async Task<BackendImage> FreezeBackendAsync()
    {
        BackendImage? image = null;
        _inbox.Post(() => image = BackendImage.Capture(_node.LastApplied, _state));
        await _life.DrainInboxAsync();
        return image ?? throw new IOException("the member stops");
    }

    /// <summary>Prepares to pass such an image to a client.</summary>
    public SnapshotDownload CreateDownload(CancellationToken cancellationToken) =>
        new(_directory.CreateSpool(), _spools, _pacer, _time, cancellationToken);

    /// <summary>An etcd member reports no settings, so it may have the check on.</summary>
    private static bool MayCompareCompactions(SharedComponents shared) =>
        (shared.Settings.Safer.CompactionCheckInterval ?? shared.Options.CorruptionChecks.CompactionInterval) is not null
        || shared.Membership.Current.Members.Keys.Any(member => shared.Settings.Of(member) is null);
}
