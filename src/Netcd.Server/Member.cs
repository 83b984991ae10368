using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Auth;
using Netcd.Server.Driver;
using Netcd.Server.Instruments;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Startup;
using Netcd.Server.Stats;
using Netcd.Server.Storage;
using Netcd.Store;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server;

/// <summary>One running member of a cluster: it takes proposals, keeps them durably and serves reads from its store.</summary>
/// <remarks>All public members are thread-safe.</remarks>
public sealed class Member : IAsyncDisposable
{
    private readonly SharedParts _parts;
    private readonly MemberDriver _driver;
    private readonly SnapshotTaker _snapshots;
    private readonly ClusterStatusReader _status;
    private readonly DriverLoop _loop;
    private readonly Lazy<PasswordCheck> _passwords;
    private readonly Func<long> _measureData;
    private int _stopping;

    private Member(SharedParts parts, StartPoint start, Func<long> measureData)
    {
        (_parts, _measureData) = (parts, measureData);
        parts.State.Keys.RememberEvents(parts.Options.WatchHistory);
        AuthRecords = new AuthRecords(Store);
        _passwords = new(() => new PasswordCheck(AuthRecords, Clock));
        V3 = new V3Part(parts);
        Statistics = new MemberStatistics(
            Id, parts.Options.Name, parts.StartTime, Progress, parts.LeaderClock, parts.Membership, parts.Peers.Statistics, parts.Pending,
            parts.Clock);
        _status = new ClusterStatusReader(
            Id, parts.StartTime, parts.Node, parts.Membership, parts.Peers, parts.Directory.KeepsV3Data ? V3 : null, parts.Inbox,
            parts.Inquiry, Completion);
        var changes = new MembershipChanges(
            Id, Version, parts.Membership, parts.Peers, new PeerUrlCheck(ClusterId, parts.Inquiry), parts.Inbox, parts.Pending,
            parts.RequestIds, parts.Options.StrictReconfigCheck, parts.Time, parts.Logger);
        Changes = changes;

        var driver = new DriverParts(parts, start, changes, V3);
        (_driver, _snapshots) = (driver.Driver, driver.Snapshots);
        _loop = new DriverLoop(_driver, parts.Inbox, _snapshots, OnEnded, OnFailed);
        driver.Recover();
        V3.Quota.Start(logsLoweredDefault: V3.IsServed);
        if (V3.IsServed)
        {
            parts.PeerCapabilities.Start();
        }
    }

    public MemberId Id => _parts.Id;

    public BuildInfo Build => _parts.Options.Build;

    public ClusterId ClusterId => _parts.Membership.ClusterId;

    /// <summary>The keys, to read and to watch. They are written by what the log says, and by nothing else.</summary>
    public KeyReader Store => _parts.State.Keys;

    /// <summary>The keys, leases and counts of the v3 API.</summary>
    public V3Part V3 { get; }

    /// <summary>Users and roles, which the store holds.</summary>
    public AuthRecords AuthRecords { get; }

    /// <summary>Verifies passwords. Made at the first log-in, because loading OpenSSL takes time and memory.</summary>
    public PasswordCheck Passwords => _passwords.Value;

    public RaftProgress Progress => _parts.Progress;

    /// <summary>The way into the log.</summary>
    public Proposer Proposals => _parts.Proposals;

    /// <summary>The way to add, remove and move members.</summary>
    public IMembershipChanges Changes { get; }

    /// <summary>The membership at the last applied change.</summary>
    public ClusterView Cluster => _parts.Membership.Current;

    public Dialect Dialect => Version.Dialect;

    /// <summary>The etcd release that this member announces, and its capabilities.</summary>
    public AnnouncedVersion Version => _parts.Version;

    /// <summary>The clock that gives keys their moment of expiry, and by which they expire.</summary>
    public TimeProvider Clock => _parts.Clock;

    /// <summary>How long a leader may be silent before another is elected.</summary>
    public TimeSpan ElectionTimeout => _parts.Options.ElectionTimeout;

    /// <summary>How long a request waits for its answer.</summary>
    public TimeSpan RequestTimeout => _parts.Options.RequestTimeout;

    /// <summary>Ends when the member has published its name and client URLs, which takes a leader.</summary>
    /// <remarks>Faulted if the member ends before. Clients are served from then on, peers before.</remarks>
    public Task Published { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// Ends if publishing fails because there is no leader, at a member that has published itself in an earlier run. Clients
    /// are then served anyway: they can still read its keys and the status of the cluster.
    /// </summary>
    public Task LeftAlone { get; private set; } = Task.CompletedTask;

    /// <summary>Ends when the member has ended; faulted if it had to, with the reason for the operator.</summary>
    public Task<MemberEnd> Completion => _parts.Life.Completion;

    /// <summary>Whether writes are refused, because the disk is full.</summary>
    public bool RefusesWrites => _parts.Log.IsDiskFull;

    /// <summary>Whether this member has no vote yet.</summary>
    public bool IsLearner => _parts.Membership.Self is { IsLearner: true };

    /// <summary>What this member counts.</summary>
    public MemberStatistics Statistics { get; }

    /// <summary>
    /// Opens or creates the data directory and starts the member. When the task ends, it takes part in consensus, so
    /// that its peer port has to be served; see <see cref="Published"/>.
    /// </summary>
    /// <exception cref="MemberStartException">The configuration does not fit the directory or the cluster.</exception>
    /// <exception cref="IOException">The directory cannot be used; the message says which file, why and what to do.</exception>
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
        var directoryOptions = options.ForDirectory(instruments?.Disk);
        var directory = DataDirectory.Open(files, directoryOptions, loggers.CreateLogger("wal"));
        IPeerTransport? peers = null;
        try
        {
            // Without a heap limit the kernel kills the process, and this is the last line of its log.
            if (directory.IsInitialized && MeasureData() is var dataBytes && dataBytes > options.Memory.LimitBytes / 4 * 3)
            {
                StorageLog.DataExceedsMemory(logger, MemoryBudget.ToMiB(dataBytes), options.Memory.DescribeNeed(dataBytes));
            }

            var start = await new StartPoints(options, directory, inquiry, logger).FindAsync(cancellationToken);
            if (options.ServesV3 && !AnnouncedVersion.For(directory.Dialect).HasV3Api)
            {
                Log.V3OffByDialect(logger);
            }

            var parts = new SharedParts(options, directory, start, time, Connect, instruments?.Peers, inquiry, logger);
            var member = new Member(parts, start, MeasureData);
            instruments?.Observe(member);
            member.Run();
            return member;
        }
        catch (Exception failure)
        {
            if (peers is not null)
            {
                await peers.DisposeAsync();
            }

            directory.Dispose();
            if (failure is OutOfMemoryException)
            {
                throw new MemberStartException(options.Memory.DescribeShortage(MeasureData()));
            }

            throw;
        }

        long MeasureData() => RecoverySize.Measure(files, directoryOptions);

        IPeerTransport Connect(TransportOptions transport, IPeerReceiver receiver) =>
            peers = connect(transport, receiver);
    }

    /// <summary>Whether another member is reachable.</summary>
    public bool IsActive(MemberId other) => _parts.Peers.ActiveSince(other) is not null;

    /// <summary>How all members are doing, as far as this one knows; a leader knows most.</summary>
    public Task<ClusterStatus> ReadStatusAsync() => _status.ReadAsync();

    /// <summary>The leader's status of the cluster, as JSON; null if this member leads, or if no leader answers.</summary>
    public Task<byte[]?> AskLeaderForStatusAsync(CancellationToken cancellationToken) =>
        _status.AskLeaderAsync(Progress.Leader, cancellationToken);

    /// <summary>
    /// Whether there is a leader, writes are taken and this member gets work done within <paramref name="timeout"/>. A learner
    /// is not healthy yet: a script that replaces members one by one must not go on to the next.
    /// </summary>
    public async Task<bool> IsHealthyAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Progress.Leader == MemberId.None || Completion.IsCompleted || IsLearner || RefusesWrites)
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

            await _parts.Life.TurnAsync().WaitAsync(timeout, _parts.Clock, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>
    /// Stops cleanly: what was proposed is finished as far as it can be, the log is closed so that any etcd may open it.
    /// A leader has another member take over first; in the 2.3 dialect a netcd, since an etcd could not.
    /// </summary>
    public async Task StopAsync()
    {
        var isFirst = Interlocked.Exchange(ref _stopping, 1) == 0;
        if (isFirst && !Completion.IsFaulted) // Otherwise the last line of the log is the reason.
        {
            await Handover().RunAsync(
                _driver.HandOverToFirst,
                _parts.Peers.ActiveSince,
                _parts.Options.RequestTimeout,
                _parts.Options.ElectionTimeout,
                _parts.Options.HeartbeatInterval);
            _parts.Inbox.Stop();
        }

        await ((Task)Completion).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Has another voter lead instead of this member. False if it does not come to that within an election and a half.</summary>
    public Task<bool> HandOverToAsync(MemberId successor) => Handover().RunAsync(
        successor, _driver.HandOverToFirst, _parts.Peers.ActiveSince, 1.5 * _parts.Options.ElectionTimeout, _parts.Options.HeartbeatInterval);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _parts.Peers.DisposeAsync();
        _parts.Pending.Dispose();
        _parts.Life.Dispose();
    }

    /// <summary>Whether a snapshot is being written now.</summary>
    internal bool IsSavingSnapshot => _snapshots.IsSaving;

    /// <summary>Ends when the driver has got to what is in its inbox now, or has ended.</summary>
    internal Task TurnAsync() => _parts.Life.TurnAsync();

    private LeadershipHandover Handover() =>
        new(_parts.Membership, _parts.Inbox, _parts.Leaders, _parts.Life, _parts.Clock, _parts.Logger);

    private void Run()
    {
        var own = Version.Server.ToString();
        var version = Cluster.Version is { } known ? MembershipNews.Shown(known) : "to_be_decided";
        Log.ServerStarts(_parts.Logger, own, version);
        _parts.Ticker.Start(_parts.Options.HeartbeatInterval);
        _parts.Options.Threads.Start(_loop);
        var publisher = new Publisher(
            _parts.Membership, Version, Proposals, _parts.Leaders, _parts.Life, _parts.Options, _parts.Clock, _parts.Logger);
        LeftAlone = publisher.LeftAlone;
        Published = publisher.RunAsync();
        Observe(Published);
        Observe(WarnIfV3IsOpenAsync());
        Observe(new ClusterVersionMonitor(
            _parts.Membership, Version, Proposals, _parts.Leaders, _parts.Life, _parts.Inquiry, _parts.Clock, _parts.Logger).RunAsync());
    }

    private async Task WarnIfV3IsOpenAsync()
    {
        if (!AuthRecords.IsEnabledIn(Store))
        {
            await Published; // A member that joins, or is behind, learns of it from the leader.
        }

        if (V3.IsServed && AuthRecords.IsEnabledIn(Store))
        {
            Log.V3IsOpen(_parts.Logger);
        }
    }

    /// <summary>The result of a task may be asked for; it need not be.</summary>
    private static void Observe(Task task) => task.ContinueWith(
        static ended => ended.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private void OnEnded(MemberEnd end)
    {
        _parts.Directory.CloseCleanly();
        Release();
        _parts.Life.End(end);
    }

    private void OnFailed(Exception failure)
    {
        var reason = failure is OutOfMemoryException ? _parts.Options.Memory.DescribeShortage(_measureData()) : failure.Message;
        Log.Failed(_parts.Logger, reason);
        Release();
        _parts.Life.End(failure);
    }

    /// <summary>Before the completion: what follows that may dispose of everything.</summary>
    private void Release()
    {
        _parts.Ticker.Dispose();
        _parts.Pending.Stop();
        _parts.Life.BeginEnd();
        _parts.Directory.Dispose();
    }
}
