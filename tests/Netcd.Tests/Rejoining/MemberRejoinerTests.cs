using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup.Rejoining;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.Transport.Inquiry;

namespace Netcd.Tests.Rejoining;

public sealed class MemberRejoinerTests : IDisposable
{
    private const string OwnUrl = "http://own:2380";
    private const string Loopback = "http://127.0.0.1:2380";
    private const string Localhost = "http://localhost:2380";

    private static readonly ClusterId Cluster = new(0xc);
    private static readonly RemoteMember Other = Row(new MemberId(1), "n1", ["http://n1:2380"]);
    private static readonly MemberId Old = new(2);
    private static readonly MemberId New = new(3);

    private readonly string _root = Directory.CreateTempSubdirectory("netcd-rejoin-").FullName;
    private readonly FakeCluster _cluster = new();
    private readonly LineLogger _log = new();
    private string? _walPath;
    private string[] _defaultUrls = [];

    public MemberRejoinerTests() => _cluster.Members.Add(Other);

    [Fact]
    public async Task A_listed_member_with_its_directory_is_left_unchanged()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));

        var options = await PrepareAsync();

        Assert.Empty(_cluster.Changes);
        Assert.Equal(["member"], NamesInDataDirectory());
        Assert.True(options.JoinsExisting); // In case its first join was interrupted.
    }

    [Fact]
    public async Task A_member_that_only_a_stale_list_lacks_keeps_its_directory()
    {
        CreateDataDirectory(Cluster, New); // The fake lists this ID from the second request on.

        await PrepareAsync();

        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task An_unlisted_member_is_added_and_its_old_data_is_kept()
    {
        CreateDataDirectory(Cluster, Old);

        var options = await PrepareAsync();

        Assert.Equal([$"add {OwnUrl}"], _cluster.Changes);
        Assert.StartsWith("member.before-rejoin-", Assert.Single(NamesInDataDirectory()), StringComparison.Ordinal);
        Assert.True(options.JoinsExisting);
        Assert.Equal(
            ["1=http://n1:2380", $"own={OwnUrl}"],
            options.InitialCluster.Select(member => $"{member.Name}={string.Join(',', member.PeerUrls)}"));
        using var again = DataDirectory.Open(new PhysicalFileSystem(), DirectoryOptions(), NullLogger.Instance);
        Assert.False(again.Startup.IsInitialized); // The data that was moved aside does not prevent a new member from using the directory.
    }

    [Fact]
    public async Task A_member_that_was_added_already_is_not_added_again()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.Add(Row(New, "", [OwnUrl]));

        await PrepareAsync();

        Assert.Empty(_cluster.Changes);
        Assert.StartsWith("member.before-rejoin-", Assert.Single(NamesInDataDirectory()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_lost_its_directory_is_removed_and_added()
    {
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));

        await PrepareAsync();

        Assert.Equal(["remove 2", $"add {OwnUrl}"], _cluster.Changes);
    }

    [Theory]
    [InlineData("own", Localhost, $"remove 2, add {Localhost}", Localhost)]
    [InlineData("", Localhost, "", Localhost)] // An interrupted start has added it.
    [InlineData("another", "http://another:2380", $"add {OwnUrl}", OwnUrl)]
    public async Task A_member_without_a_peer_URL_rejoins_at_the_default_that_the_cluster_lists(
        string listedName, string listedUrl, string changes, string url)
    {
        _defaultUrls = [OwnUrl, Localhost];
        _cluster.Members.Add(Row(Old, listedName, [listedUrl]));

        var options = await PrepareAsync();

        Assert.Equal(changes, string.Join(", ", _cluster.Changes));
        Assert.Equal(url, Assert.Single(options.AdvertisePeerUrls.GetValueOrDefault()));
        Assert.Equal(url, Assert.Single(options.InitialCluster.Single(static member => member.Name == "own").PeerUrls));
    }

    [Theory]
    [InlineData("own", Localhost, Localhost, $"remove 2, add {Localhost}")] // Its entry resolves to its advertised URL.
    [InlineData("", Localhost, Localhost, "")] // The operator has added it.
    [InlineData("another", "http://127.0.0.2:2380", Localhost, $"add {Localhost}")]
    [InlineData("own", Localhost, Loopback, $"add {Loopback}")] // Its flags do not have that host name.
    [InlineData("own", "http://127.0.0.2:2380", "http://127.0.0.2:2380", $"add {Loopback}")] // The flags of another machine.
    public async Task A_host_name_stands_for_the_advertised_address_only_if_it_resolves_to_that(
        string listedName, string listedUrl, string entry, string changes)
    {
        _cluster.Members.Add(Row(Old, listedName, [listedUrl]));
        var options = CreateOptions() with { AdvertisePeerUrls = [Loopback], InitialCluster = [new("own", [entry])] };

        var listed = await CreateRejoiner(options).PrepareAsync(CancellationToken.None);

        Assert.Equal(changes, string.Join(", ", _cluster.Changes));
        var own = MemberRejoiner.JoinOptionsOf(options, listed).InitialCluster.Single(static member => member.Name == "own");
        Assert.Equal<string>(_cluster.Members[^1].PeerUrls, own.PeerUrls);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)] // Members that run may share a name, such as "default".
    public async Task A_stopped_member_of_which_only_the_name_matches_is_logged_and_stays(int runningChecks, bool isLogged)
    {
        _cluster.Members.Add(Row(Old, "own", ["http://127.0.0.2:2380"]));
        _cluster.RunningChecksLeft = runningChecks;

        await CreateRejoiner(CreateOptions() with { AdvertisePeerUrls = [Loopback] }).PrepareAsync(CancellationToken.None);

        Assert.Equal([$"add {Loopback}"], _cluster.Changes);
        Assert.Equal(isLogged, _log.Lines.Any(static line => line.EndsWith("member remove 2", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_running_member_is_not_removed_but_one_whose_failure_is_noticed_late_is()
    {
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));
        _cluster.RunningChecksLeft = int.MaxValue;

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains($"member 2 (own) has the peer URL {OwnUrl}, and is running", refused.Message);
        Assert.Empty(_cluster.Changes);
        _cluster.RunningChecksLeft = 6;
        await PrepareAsync();
        Assert.Equal(["remove 2", $"add {OwnUrl}"], _cluster.Changes);
    }

    [Fact]
    public async Task A_stopped_member_of_another_name_is_not_removed()
    {
        _cluster.Members.Add(Row(Old, "another", [OwnUrl]));

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains("member 2 (another), but this member is named own", refused.Message);
        Assert.Empty(_cluster.Changes);
    }

    [Fact]
    public async Task A_member_that_starts_while_its_removal_waits_for_a_quorum_is_not_removed()
    {
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));
        _cluster.WhileLeaderless = () => _cluster.RunningChecksLeft = int.MaxValue;

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains("and is running", refused.Message);
        Assert.Empty(_cluster.Changes);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 0)]
    [InlineData(2, 20)] // With a login, the first list already waits for the quorum.
    public async Task No_removal_is_sent_without_a_quorum_nor_just_after_its_return(int secondsAfterQuorum, int leaderlessLists)
    {
        _cluster.LeaderlessListsLeft = leaderlessLists;
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));
        var clock = new AutoAdvancingClock();
        var quorumReturns = TimeSpan.FromSeconds(20);
        var rejoiner = new MemberRejoiner(_cluster, CreateOptions(), new PhysicalFileSystem(), clock, _log)
        {
            CheckQuorumAsync = _ => Task.FromResult(clock.GetElapsedTime(0) < quorumReturns ? "no leader" : null),
            IsRunningAsync = (_, _) => Task.FromResult(clock.GetElapsedTime(0) >= quorumReturns + TimeSpan.FromSeconds(secondsAfterQuorum)),
        };

        var refused = await Assert.ThrowsAsync<MemberStartException>(() => rejoiner.PrepareAsync(CancellationToken.None));

        Assert.Contains("and is running", refused.Message);
        Assert.Empty(_cluster.Changes);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, true)]
    public async Task A_refused_addition_names_recover_only_without_a_quorum(int checksWithoutQuorum, bool isNamed)
    {
        _cluster.RejectionsLeft = 1;
        var rejoiner = new MemberRejoiner(_cluster, CreateOptions(), new PhysicalFileSystem(), new AutoAdvancingClock(), _log)
        {
            CheckQuorumAsync = _ => Task.FromResult(checksWithoutQuorum-- > 0 ? "no leader" : null),
            IsRunningAsync = static (_, _) => Task.FromResult(false),
        };

        await rejoiner.PrepareAsync(CancellationToken.None);

        Assert.Contains(_log.Lines, static line => line.Contains("waiting, since another one is waited for"));
        Assert.Equal(isNamed, _log.Lines.Any(static line => line.Contains("recover")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_whose_log_is_not_mounted_is_not_replaced(bool isListed)
    {
        _walPath = Path.Combine(_root, "wal");
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.AddRange(isListed ? [Row(Old, "own", [OwnUrl])] : []);
        Directory.Move(_walPath, Path.Combine(_root, "unmounted"));

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains("check that it is mounted. If the log is lost, move the data directory away", refused.Message);
        Assert.Empty(_cluster.Changes);
        Assert.Equal(["member"], NamesInDataDirectory());
        Directory.Move(DataDir, Path.Combine(_root, "away"));
        await PrepareAsync();
        Assert.Equal($"add {OwnUrl}", _cluster.Changes[^1]);
    }

    [Fact]
    public async Task A_member_that_has_lost_its_own_WAL_directory_is_replaced()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));
        Directory.Delete(Path.Combine(DataDir, "member", "wal"), recursive: true);

        await PrepareAsync();

        Assert.Equal($"add {OwnUrl}", _cluster.Changes[^1]);
    }

    [Fact]
    public async Task A_member_that_has_quarantined_its_log_is_left_to_its_repair()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.Add(Row(Old, "own", [OwnUrl]));
        var repairs = new RepairFiles(new PhysicalFileSystem(), DirectoryOptions());
        repairs.Write(new RepairNote(RepairStage.DropLog, new WalMetadata(Old, Cluster), Other.PeerUrls));
        repairs.SetLogAside();

        await PrepareAsync();

        Assert.Empty(_cluster.Changes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_separate_log_directory_stays_in_place_and_keeps_the_old_log(bool hasDataDirectory)
    {
        _walPath = Directory.CreateDirectory(Path.Combine(_root, "wal")).FullName;
        Directory.CreateDirectory(Path.Combine(_walPath, "lost+found")); // As in a mount point, which cannot be renamed.
        CreateDataDirectory(Cluster, Old);
        if (!hasDataDirectory)
        {
            Directory.Delete(DataDir, recursive: true);
        }

        await PrepareAsync();

        Assert.True(Directory.Exists(Path.Combine(_walPath, "lost+found")));
        Assert.Single(Directory.GetFiles(Assert.Single(Directory.GetDirectories(_walPath, "member.before-rejoin-*")), "*.wal"));
        var moved = new OfflineDataDirectory(new PhysicalFileSystem(), DirectoryOptions()).ListMovedAside();
        Assert.Equal(hasDataDirectory ? 2 : 1, moved.Count);
        using var again = DataDirectory.Open(new PhysicalFileSystem(), DirectoryOptions(), NullLogger.Instance);
        Assert.False(again.Startup.IsInitialized);
    }

    [Fact]
    public async Task A_member_that_uses_another_directory_is_not_replaced()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.Members.Add(Row(New, "own", [OwnUrl]));

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains($"{OwnUrl} belongs to member 3 (own), which has started with another data directory", refused.Message);
        Assert.Empty(_cluster.Changes);
        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task A_directory_of_another_cluster_is_not_touched()
    {
        CreateDataDirectory(new ClusterId(0xd), Old);

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Contains("belongs to cluster d, and the one that is running is c", refused.Message);
        Assert.Empty(_cluster.Changes);
        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task A_directory_that_is_in_use_is_not_touched()
    {
        using var inUse = CreateDataDirectory(Cluster, Old, keepOpen: true);

        var refused = await Assert.ThrowsAsync<DataDirectoryException>(PrepareAsync);

        Assert.Contains("Stop the etcd or netcd that uses it", refused.Message);
        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task A_temporarily_rejected_change_is_retried()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.RejectionsLeft = 1;

        await PrepareAsync();

        Assert.Equal(["refused", $"add {OwnUrl}"], _cluster.Changes);
    }

    [Fact]
    public async Task A_cluster_that_starts_later_is_waited_for()
    {
        CreateDataDirectory(Cluster, Old);
        _cluster.ConnectFailuresLeft = 100;

        await PrepareAsync();

        Assert.Equal([$"add {OwnUrl}"], _cluster.Changes);
    }

    [Theory]
    [InlineData(true, int.MaxValue, false, false)] // The peer is down.
    [InlineData(true, 0, true, false)] // The login is refused.
    [InlineData(true, 2, false, true)] // The peer starts together with it.
    [InlineData(false, 100, false, true)] // An interrupted join is nothing to start from.
    public async Task A_member_with_data_needs_no_peer_and_no_login(bool hasState, int connectFailures, bool isDenied, bool rejoins)
    {
        using (var directory = CreateDataDirectory(Cluster, Old, keepOpen: true))
        {
            if (hasState)
            {
                directory.Wal.Save(new HardState(Term: 1, Old, Commit: 0), []);
            }
        }

        _cluster.ConnectFailuresLeft = connectFailures;
        _cluster.IsDenied = isDenied;

        var listed = await CreateRejoiner().TryPrepareAsync(CancellationToken.None);

        Assert.Equal((rejoins, rejoins), (listed is not null, _cluster.Changes.Count > 0));
    }

    [Theory]
    [InlineData("/ /var/fast", "/ /var/fast", true)]
    [InlineData("", "/ /var/fast", true)] // An older release has recorded nothing.
    [InlineData("/ /var/fast", "/", false)]
    [InlineData("", "/ /data", false)] // The root is not the WAL's own disk.
    [InlineData("/ /var /var/fast", "/ /var", false)] // Nor is the disk around its mount point.
    [InlineData("", "/ /var", false)]
    public void An_empty_WAL_directory_means_a_lost_log_only_on_its_own_mounted_disk(string before, string after, bool isLost)
    {
        var files = new MemoryFileSystem { MountPoints = before.Split(' ', StringSplitOptions.RemoveEmptyEntries) };
        var options = new DataDirectoryOptions { Path = "/data", WalPath = "/var/fast/wal" };
        using (var directory = DataDirectory.Open(files, options, NullLogger.Instance))
        {
            directory.Create(new WalMetadata(Old, Cluster));
        }

        files.List(options.WalPath).ToList().ForEach(name => files.DeleteFile($"{options.WalPath}/{name}"));
        files.MountPoints = after.Split(' ');
        files.CreateDirectory("/var/log");

        Assert.Equal(isLost, new OfflineDataDirectory(files, options).FindMissingLog() is null);
        Assert.NotNull(new OfflineDataDirectory(files, options with { WalPath = "/var/fast/mistyped" }).FindMissingLog());
    }

    [Fact]
    public async Task A_cluster_that_never_starts_is_reported()
    {
        _cluster.ConnectFailuresLeft = int.MaxValue;

        var refused = await Assert.ThrowsAsync<MemberStartException>(() => CreateRejoiner().TryPrepareAsync(CancellationToken.None));

        Assert.Equal("--rejoin: connection refused, for 2 minutes; nothing was changed here", refused.Message);
    }

    [Fact]
    public async Task A_change_rejected_for_two_minutes_fails_with_the_reason_and_keeps_the_data()
    {
        const int AttemptsAtOnePerSecond = 122;
        CreateDataDirectory(Cluster, Old);
        _cluster.RejectionsLeft = int.MaxValue;

        var refused = await Assert.ThrowsAsync<MemberStartException>(PrepareAsync);

        Assert.Equal("--rejoin: another one is waited for, for 2 minutes; nothing was changed here", refused.Message);
        Assert.Equal(Enumerable.Repeat("refused", AttemptsAtOnePerSecond), _cluster.Changes);
        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task A_cluster_without_a_leader_is_waited_for()
    {
        _cluster.LeaderlessListsLeft = 100;

        await PrepareAsync();

        Assert.Equal([$"add {OwnUrl}"], _cluster.Changes);
        Assert.Matches("since no leader", Assert.Single(_log.Lines, static line => line.Contains("waiting", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_with_data_starts_from_it_despite_a_stale_list(bool listsPredecessor)
    {
        using (var directory = CreateDataDirectory(Cluster, New, keepOpen: true))
        {
            directory.Wal.Save(new HardState(Term: 1, New, Commit: 0), []);
        }

        _cluster.Members.AddRange(listsPredecessor ? [Row(Old, "own", [OwnUrl])] : []);
        _cluster.RejectionsLeft = int.MaxValue;

        Assert.Null(await CreateRejoiner().TryPrepareAsync(CancellationToken.None));
        Assert.Equal(["member"], NamesInDataDirectory());
    }

    [Fact]
    public async Task A_member_with_data_starts_from_it_beside_another_cluster()
    {
        using (var directory = CreateDataDirectory(new ClusterId(0xd), Old, keepOpen: true))
        {
            directory.Wal.Save(new HardState(Term: 1, Old, Commit: 0), []);
        }

        Assert.Null(await CreateRejoiner().TryPrepareAsync(CancellationToken.None));
        Assert.Empty(_cluster.Changes);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private string DataDir => Path.Combine(_root, "data");

    private static RemoteMember Row(MemberId id, string name, string[] urls) => new() { Id = id, Name = name, PeerUrls = [.. urls] };

    private DataDirectoryOptions DirectoryOptions() => new() { Path = DataDir, WalPath = _walPath };

    /// <summary>Creates a member's data directory. With <paramref name="keepOpen"/> it stays open, as if the member were running.</summary>
    private DataDirectory CreateDataDirectory(ClusterId cluster, MemberId member, bool keepOpen = false)
    {
        var directory = DataDirectory.Open(new PhysicalFileSystem(), DirectoryOptions(), NullLogger.Instance);
        directory.Create(new WalMetadata(member, cluster));
        if (!keepOpen)
        {
            directory.Dispose();
        }

        return directory;
    }

    private IEnumerable<string?> NamesInDataDirectory() => Directory.GetFileSystemEntries(DataDir).Select(Path.GetFileName);

    private async Task<MemberOptions> PrepareAsync() =>
        MemberRejoiner.JoinOptionsOf(CreateOptions(), await CreateRejoiner().PrepareAsync(CancellationToken.None));

    private MemberOptions CreateOptions() => new()
    {
        Name = "own",
        DataDirectory = DataDir,
        WalDirectory = _walPath,
        AdvertisePeerUrls = [OwnUrl],
        DefaultPeerUrls = [.. _defaultUrls],
    };

    private MemberRejoiner CreateRejoiner() => CreateRejoiner(CreateOptions());

    private MemberRejoiner CreateRejoiner(MemberOptions options) =>
        new(_cluster, options, new PhysicalFileSystem(), new AutoAdvancingClock(), _log)
        {
            IsRunningAsync = (_, _) => Task.FromResult(_cluster.RunningChecksLeft-- > 0),
            CheckQuorumAsync = static _ => Task.FromResult<string?>(null),
        };

    private sealed class FakeCluster : IRejoinClient
    {
        public List<RemoteMember> Members { get; } = [];

        public List<string> Changes { get; } = [];

        public bool IsDenied { get; set; }

        public int LeaderlessListsLeft { get; set; }

        /// <summary>How often a member will still be reported as running.</summary>
        public int RunningChecksLeft { get; set; }

        public int RejectionsLeft { get; set; }

        /// <summary>If set, it runs during the next removal, which fails for lack of a leader.</summary>
        public Action? WhileLeaderless { get; set; }

        /// <summary>The number of connection attempts that will still be refused.</summary>
        public int ConnectFailuresLeft { get; set; }

        public Task<string?> PingAsync(CancellationToken cancellationToken) =>
            Task.FromResult(ConnectFailuresLeft-- > 0 ? "connection refused" : null);

        public Task<RemoteCluster> ListAsync(CancellationToken cancellationToken) =>
            IsDenied ? throw new MemberStartException("denied")
            : LeaderlessListsLeft-- > 0 ? throw new NoLeaderException("no leader")
            : Task.FromResult(new RemoteCluster(Cluster, [.. Members]));

        public Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken)
        {
            if (RejectionsLeft-- > 0)
            {
                Changes.Add("refused");
                return Task.FromResult<string?>("another one is waited for");
            }

            Changes.Add($"add {string.Join(',', peerUrls)}");
            Members.Add(Row(New, "", [.. peerUrls]));
            return Task.FromResult<string?>(null);
        }

        public Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken)
        {
            if (WhileLeaderless is { } happen)
            {
                WhileLeaderless = null;
                happen();
                return Task.FromResult<string?>("no leader");
            }

            Changes.Add($"remove {member}");
            Members.RemoveAll(listed => listed.Id == member);
            return Task.FromResult<string?>(null);
        }
    }

    /// <summary>A clock on which every delay elapses immediately.</summary>
    private sealed class AutoAdvancingClock : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _now);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Interlocked.Add(ref _now, dueTime.Ticks);
            ThreadPool.QueueUserWorkItem(_ => callback(state));
            return new ElapsedTimer();
        }

        private sealed class ElapsedTimer : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => false;

            public void Dispose()
            {
            }

            public ValueTask DisposeAsync() => ValueTask.CompletedTask;
        }
    }
}
