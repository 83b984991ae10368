using System.Diagnostics;
using Netcd.Disk.Files;
using Netcd.EndToEnd.Tests.Chaos.Faults;
using Netcd.EndToEnd.Tests.Chaos.Load;
using Netcd.EndToEnd.Tests.Chaos.Restores;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Histories;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>One chaos run: starts a cluster and its load, injects a sequence of faults, and verifies the history.</summary>
internal sealed class ChaosRun : IAsyncDisposable
{
    private const int MaxReportedFaults = 25;

    /// <summary>How long the cluster may take to recover after faults end. Generous, because the machine is shared.</summary>
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The longest injected link delay, plus slack for a busy machine.</summary>
    private static readonly TimeSpan MaxHeartbeatDelay = TimeSpan.FromMilliseconds(ChaosFaultGenerator.MaxDelayMs + 200);

    private static readonly TimeSpan MaxFaultDuration = TimeSpan.FromSeconds(6);

    private readonly ChaosOptions _options;
    private readonly Action<string> _report;
    private readonly ProcessCluster _cluster;
    private readonly ResourceLevels _levels;
    private readonly ChaosLoad _load;
    private readonly RestoredCopies _copies;
    private readonly HandOverChecker? _handOver;
    private readonly Random _random;
    private readonly SortedDictionary<string, int> _faultCounts = new(StringComparer.Ordinal);
    private readonly List<string> _faultLog = [];
    private int _etcdExits;
    private int _faultsUnderNetcd;

    private ChaosRun(ChaosOptions options, Action<string> report, ProcessCluster cluster)
    {
        (_options, _report, _cluster) = (options, report, cluster);
        _random = new Random(options.Seed);
        _levels = new ResourceLevels(cluster, report);
        _load = new ChaosLoad(cluster, options);
        var etcd = options.Etcds > 0 ? options.Etcd : TestServers.Etcd; // netcds alone stay at cluster version 3.4.
        _copies = new RestoredCopies(etcd, _load.ObservedIndexes.HighestOf);
        _handOver = options.Release is { ServesV2: false } release ? new HandOverChecker(release.Version.Minor) : null;
    }

    public static async Task RunAsync(ChaosOptions options, Action<string> report)
    {
        report(options.ReplayCommand);
        await using var cluster = await ProductionShape.StartAsync(options);
        await using var run = new ChaosRun(options, report, cluster);
        try
        {
            await run.InjectFaultsAsync();
            if (options.Soak > TimeSpan.Zero)
            {
                var requests = await new SoakLoad(cluster).RunAsync(() => run._levels.AssertFlatAsync(options.Soak));
                report($"soak: {requests} requests in the warm-up and the {options.Soak.TotalSeconds} s after it");
            }

            await run.VerifyHistoryAsync();
            await run.VerifyMembersAsync();
        }
        catch (Exception failure) when (failure is not ChaosException)
        {
            throw run.Failure(failure.Message, failure);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _load.DisposeAsync();
        _copies.Dispose();
    }

    /// <summary>Injects faults in sequence, one or two at a time. After each, the cluster must make progress.</summary>
    private async Task InjectFaultsAsync()
    {
        var source = new ChaosFaultGenerator(_cluster, _copies, _random, RecoveryTimeout)
        {
            Secured = _options.HasUsers || !_options.HasV2 ? new SecuredMembership(_cluster, _options.HasUsers, RecoveryTimeout) : null,
            HandOver = _handOver,
        };
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < _options.Duration)
        {
            await AlternateLeadershipAsync();
            await InjectNextAsync(source);
            ThrowIfLoadFaulted();
        }

        await WaitUntilAllHealthyAsync();
    }

    /// <summary>Stops the load and verifies everything that clients and watches observed.</summary>
    private async Task VerifyHistoryAsync()
    {
        var index = await _load.StopAsync(RecoveryTimeout);
        var v2History = new ObservedHistory
        {
            Operations = _load.History,
            Watches = [.. _load.Watchers.SelectMany(watcher => watcher.ToWatches())],
            Stored = _options.HasV2 ? await ReadEverywhereAsync(index) : new Dictionary<string, KeyState>(),
            Expiries = [.. _load.Expiries],
            RestartCount = _load.Watchers.Sum(watcher => watcher.RestartCount),
        };
        var v3History = await _load.V3.FinishAsync(RecoveryTimeout);
        Report(v2History, v3History);
        WatchedEvent[] events = [.. v2History.Watches.SelectMany(watch => watch.Events), .. v2History.Written];
        Verdict[] verdicts =
        [
            .. v2History.Check(_options.Etcds == 0 ? MaxHeartbeatDelay : null), // etcd expires keys by its own clock.
            .. _copies.All.Select(copy => RestoreChecker.Check(copy, events, v2History.Operations)),
            .. v3History.Check(_options.Etcds == 0 ? MaxHeartbeatDelay : null), // A leading etcd that was paused revokes leases early.
            _options.HasLocks ? _load.V3.Locks.Check() : Verdict.Good,
        ];
        if (verdicts.FirstOrDefault(verdict => verdict.Violation is not null) is { } bad)
        {
            throw Failure(bad.Violation ?? "", cause: null);
        }

        if (verdicts.SelectMany(verdict => verdict.UndecidedKeys).ToArray() is { Length: > 0 } undecided)
        {
            throw Failure($"The history is too tangled to decide: {string.Join(", ", undecided)}", cause: null);
        }
    }

    /// <summary>Verifies what the run has left behind: the backup, the members' resources and their files.</summary>
    private async Task VerifyMembersAsync()
    {
        if (_options.Etcds < _options.Members)
        {
            var gaps = await RestoredBackup.CompareAsync(_cluster, _options, _load.V3.LastRevision, RecoveryTimeout);
            _report($"the backup is verified and equals the cluster; gaps: {gaps}");
            await (_options.Settles ? _levels.WaitUntilBackAsync(RecoveryTimeout) : Task.CompletedTask);
        }

        if (_handOver is not null)
        {
            await Task.WhenAll(_cluster.Members.Select(member => member.KillAsync()));
            Assert.All(_cluster.Members, member => _handOver.Verify(new PhysicalFileSystem(), member.Options.DataDir));
        }
    }

    /// <summary>In a mixed cluster, the programs take turns as the leader before each fault, beginning with this netcd.</summary>
    private async Task AlternateLeadershipAsync()
    {
        var turns = _cluster.Members.DistinctBy(member => member.Program.Name)
            .OrderBy(member => member.Program != TestServers.Netcd).ToList();
        if (turns.Count == 1)
        {
            return;
        }

        var leader = await _cluster.LeaderAsync();
        var wanted = turns[_faultLog.Count % turns.Count];
        if (leader.Program.Name != wanted.Program.Name)
        {
            await _load.V3.TryMoveLeaderAsync(leader, wanted);
        }

        _faultsUnderNetcd += (await _cluster.LeaderAsync()).Program == TestServers.Netcd ? 1 : 0;
    }

    private async Task InjectNextAsync(ChaosFaultGenerator source)
    {
        var isDouble = _random.Next(3) == 0;
        var duration = TimeSpan.FromMilliseconds(_random.Next(500, (int)MaxFaultDuration.TotalMilliseconds));
        var isNetworkFault = _random.Next(3) == 0;
        List<ChaosFault> faults = [isNetworkFault ? await source.NextNetworkFaultAsync() : await source.NextMemberFaultAsync()];
        if (faults[0].NeedsAllHealthy)
        {
            await WaitUntilAllHealthyAsync();
        }

        if (isDouble && !isNetworkFault)
        {
            faults.Add(await source.NextNetworkFaultAsync());
        }

        _faultLog.Add(
            $"{_load.Microseconds() / 1000} ms: {string.Join(" and ", faults.Select(fault => fault.Description))} for "
                + $"{duration.TotalSeconds:F1} s");
        foreach (var fault in faults)
        {
            await fault.InjectAsync();
            _faultCounts[fault.Kind] = _faultCounts.GetValueOrDefault(fault.Kind) + 1;
        }

        await DelayAsync(duration);
        foreach (var fault in Enumerable.Reverse(faults)) // Heal the network first, because a joining member needs it.
        {
            await fault.HealAsync();
        }

        await AssertAllRunningAsync();
        await _load.WaitForProgressAsync(RecoveryTimeout);
        await AssertAllRunningAsync();
    }

    private static async Task DelayAsync(TimeSpan duration)
    {
        using var timer = new PeriodicTimer(duration);
        await timer.WaitForNextTickAsync();
    }

    // A netcd must never exit on its own. etcd is not under test, so it is simply restarted.
    private async Task AssertAllRunningAsync()
    {
        foreach (var member in _cluster.Members.Where(member => member.ProcessId is null))
        {
            if (member.Program != TestServers.Etcd)
            {
                throw Failure(
                    $"{member.Name} ended with status {await member.WaitForExitAsync()}, and nobody had told it to.\n{member.LogTail()}",
                    cause: null);
            }

            _etcdExits++;
            member.Launch();
        }
    }

    private async Task WaitUntilAllHealthyAsync()
    {
        foreach (var member in _cluster.Members)
        {
            await AssertAllRunningAsync();
            await Poll.UntilAsync($"{member.Name} is healthy", () => member.TryReadAsync("/health"), _cluster.LogTails, RecoveryTimeout);
        }
    }

    // All members must hold the same keys at the same index. Until the last TTL has expired, one may be ahead of another.
    private async Task<IReadOnlyDictionary<string, KeyState>> ReadEverywhereAsync(ulong index)
    {
        var responses = await Poll.UntilAsync(
            $"all members are at one index from {index} on", () => TryReadEverywhereAsync(index), _cluster.LogTails, RecoveryTimeout);
        var stored = responses.Select(response => V2ResponseParser.KeysOf(response.Body)).ToArray();
        foreach (var (member, keys) in _cluster.Members.Zip(stored))
        {
            Assert.True(
                keys.Count == stored[0].Count && keys.All(pair => stored[0].GetValueOrDefault(pair.Key) == pair.Value),
                $"{member.Name} holds {string.Join(", ", keys)} and {_cluster.Members[0].Name} {string.Join(", ", stored[0])}");
        }

        return stored[0];
    }

    private async Task<RawResponse[]?> TryReadEverywhereAsync(ulong index)
    {
        try
        {
            var responses = await Task.WhenAll(
                _cluster.Members.Select(member => member.GetAsync($"/v2/keys{ChaosLoad.RootKey}?recursive=true")));
            return responses.All(response => response.EtcdIndex >= index && response.EtcdIndex == responses[0].EtcdIndex)
                ? responses
                : null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return null;
        }
    }

    private void Report(ObservedHistory v2History, ObservedHistory v3History)
    {
        var acknowledged = v2History.Operations.Where(operation => operation.IsAcknowledgedWrite)
            .OrderBy(operation => operation.ReturnedAt).ToArray();
        var longestMs = acknowledged.Zip(acknowledged.Skip(1), (one, next) => next.ReturnedAt - one.ReturnedAt)
            .DefaultIfEmpty().Max() / 1000;
        _report($"faults: {_faultCounts.Values.Sum()} ({string.Join(", ", _faultCounts.Select(kind => $"{kind.Value} {kind.Key}"))})"
            + (Environment.IsPrivilegedProcess ? "" : "; no disk was filled and no power cut, for that takes root"));
        _report(_options.HasV2 ? $"{v2History}; at most {longestMs} ms without an acknowledged write" : "v2: no clients");
        _report($"v3: {v3History}; {_load.V3.Locks}; {_load.V3.OddCount} oddly encoded requests; users: {_options.HasUsers}");
        if (_options.Etcds > 0)
        {
            _report($"beside {_options.Etcd.Name}, a netcd led at {_faultsUnderNetcd} of {_faultLog.Count} steps");
        }

        Assert.All(_cluster.Members, static member => Assert.DoesNotContain("DATA INCONSISTENCY", member.Log, StringComparison.Ordinal));
        var damaged = _cluster.Members.Sum(member => member.Log.AsSpan().Count("found damage in"));
        _report($"damage found: {damaged}; copies restored: {_copies.All.Count / 2}; etcds that ended by themselves: {_etcdExits}");
        Assert.True(damaged > 0 || _faultCounts.GetValueOrDefault("damage to *.wal") < 3, "No member has noticed any damage.");
    }

    private void ThrowIfLoadFaulted()
    {
        if (_load.IsFaulted)
        {
            throw Failure("A client or a watch was told something that it could not understand.", _load.Failure);
        }
    }

    private ChaosException Failure(string message, Exception? cause) => new(
        $"{message}\n{string.Join('\n', _faultLog.TakeLast(MaxReportedFaults))}\nAgain: {_options.ReplayCommand}", cause);
}

/// <summary>The cluster violated a guarantee. The message gives the violation, the preceding faults and the replay command.</summary>
internal sealed class ChaosException(string message, Exception? cause) : Exception(message, cause);
