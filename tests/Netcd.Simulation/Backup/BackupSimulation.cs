using System.Collections.Immutable;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Simulation.Backup;

/// <summary>A deterministic run of a cluster and its clones, which all have the same <c>--backup-url</c>.</summary>
internal sealed class BackupSimulation : IDisposable
{
    private const string Url = "s3://bucket";

    private static readonly TimeSpan RecoveryTimeMax = TimeSpan.FromMinutes(3);

    /// <summary>A writer looks once a minute whether a former one has finished a newer chain.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(75);

    private readonly ulong _seed;
    private readonly TemporaryDirectory _scratch = new();
    private readonly BackupFaults _faults;
    private readonly List<string> _keys = [];

    public BackupSimulation(ulong seed, BackupMistake mistake)
    {
        _seed = seed;
        Mistake = mistake;
        Random = new SimulationRandom(seed);
        TrueClock = new HostClock(Timeline, skew: TimeSpan.Zero, driftPpm: 0);
        Log = new BackupLog(Timeline);
        Bucket = new SimulatedBucket(Timeline, Random.Fork(), mistake);
        SnapshotCount = Random.Percent(30) ? 100_000UL : (ulong)(10 + Random.Below(40));
        _faults = new BackupFaults(this, Random.Fork());
    }

    public BackupMistake Mistake { get; }

    /// <summary>Whether the bucket loses single objects. There are no clones and no wrong clocks then.</summary>
    public bool LosesObjects { get; init; }

    public SimulationRandom Random { get; }

    public Timeline Timeline { get; } = new();

    public RunTrace Trace { get; } = new();

    public HostClock TrueClock { get; }

    public SimulatedBucket Bucket { get; }

    public ulong SnapshotCount { get; }

    public List<BackupCluster> Clusters { get; } = [];

    /// <summary>The cluster that was first seen with each timeline.</summary>
    public Dictionary<uint, BackupCluster> Founders { get; } = [];

    public BackupLog Log { get; }

    public bool IsQuiet { get; private set; }

    /// <summary>When the clients have stopped.</summary>
    public TimeSpan QuietSince { get; private set; }

    /// <summary>A real folder, for keys and for what a restore writes.</summary>
    public string Scratch => _scratch.Path;

    /// <summary>A file with every key of the run.</summary>
    public string AllKeys => _scratch.Child("all.key");

    /// <exception cref="SimulationFailedException">An invariant was violated. The message has the command that repeats the run.</exception>
    public BackupStatistics Run()
    {
        try
        {
            Bootstrap();
            var promises = LosesObjects ? StartLosses() : null;
            _faults.Start(count: 3 + Random.Below(8));
            RunUntil(() => _faults.IsDone && promises?.IsDone != false, TimeSpan.FromHours(1), "the faults to end");
            Settle();
            var repairs = Clusters.SelectMany(static cluster => cluster.Hosts).Sum(static host => host.Repairs);
            var checks = new BackupChecks(this, Random.Fork());
            if (promises is null)
            {
                checks.Run();
            }
            else
            {
                promises.Finish();
            }

            return new BackupStatistics(
                [.. _faults.Injected.Select(static injected => injected.Fault)], promises?.Restored ?? checks.TimesRestored,
                checks.TimesRefused, repairs, $"{Trace.Hash:x16} {string.Join(' ', Bucket.Names)}");
        }
#pragma warning disable CA1031 // Whatever it is, the seed that found it must be named.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            var faults = _faults.Injected.Select(static one => $"\n  {one.At.TotalSeconds:F3} s: {one.Fault} {one.Target}");
            throw new SimulationFailedException(
                failure is SimulationFailedException { Rule: var rule } ? rule : Rule.MembersRun,
                $"{failure.Message}\nat {Timeline.Now.TotalSeconds:F3} s of\n  dotnet run --project tests/Netcd.Simulation -c Release -- "
                    + $"--backup-seed {_seed}{(LosesObjects ? " --lose" : "")}{(Mistake == BackupMistake.None ? "" : $" --bug {Mistake}")}"
                    + string.Concat(faults.Concat(Bucket.Lost.Select(static name => $"\n  lost {name}"))),
                failure);
        }
    }

    /// <summary>Restarts all members of an idle cluster, without any other fault. Returns the segments that they then upload.</summary>
    public List<LogSegmentName> RestartIdleCluster()
    {
        IsQuiet = true;
        Bootstrap();
        Settle();
        var before = Bucket.Names.ToList();
        Log.Takeovers.Clear();
        Clusters[0].Hosts.ForEach(static host => host.CutPower(CrashKind.KillProcess));
        Clusters[0].Hosts.ForEach(static host => host.Start());
        var end = Timeline.Now + TimeSpan.FromSeconds(20);
        RunUntil(() => Timeline.Now > end, RecoveryTimeMax, "the trials to end");
        return [.. Bucket.Names.Except(before).Select(LogSegmentName.Parse).OfType<LogSegmentName>()];
    }

    /// <summary>Returns the file of a new key.</summary>
    public string CreateKey()
    {
        var path = _scratch.Child($"{_keys.Count}.key");
        _keys.Add($"{_keys.Count + 1:x64}");
        File.WriteAllText(path, _keys[^1]);
        File.WriteAllLines(AllKeys, _keys);
        return path;
    }

    /// <summary>Opens the backup as <c>netcdctl</c> would, on a machine with the true time.</summary>
    public ArchiveStore OpenStore(string keyFile) => ArchiveStore.Open(
        new ArchiveOptions(Url) { KeyFile = keyFile, OpenBucket = _ => Bucket.Connect(static _ => { }, static _ => { }) },
        new ReaderClock(TrueClock.UtcNow));

    public void Dispose() => _scratch.Dispose();

    private void Bootstrap()
    {
        var archive = new ArchiveOptions(Url)
        {
            KeyFile = CreateKey(),
            SegmentsPerBase = Random.Percent(50) ? 10_000 : 4 + Random.Below(10),
            SegmentsPerDigest = 3,
            Retention = Random.Percent(25) ? TimeSpan.FromSeconds(30) : TimeSpan.FromDays(7),
            IntegrityInterval = Mistake == BackupMistake.SkipChecks ? TimeSpan.FromDays(1) : TimeSpan.FromSeconds(5),
            Keep = LosesObjects ? new KeepRule(Daily: 1, Weekly: 0, Monthly: 0) : default,
        };
        var cluster = new BackupCluster(this, archive, original: null);
        ImmutableArray<InitialMember> members =
            [.. Enumerable.Range(0, Random.Percent(40) ? 1 : 3).Select(static n => new InitialMember($"n{n}", [Host.UrlOf($"n{n}")]))];
        foreach (var member in members)
        {
            cluster.AddHost(member.Name, new MemoryFileSystem(), options => options with { InitialCluster = members });
        }

        Observe();
    }

    private PromiseChecks StartLosses()
    {
        _faults.Kinds =
        [
            BackupFault.StoreFails, BackupFault.StoreIsSlow, BackupFault.Crash, BackupFault.CrashOfAll, BackupFault.Restart,
            BackupFault.Partition, BackupFault.Freeze, BackupFault.NewKey,
        ];
        var promises = new PromiseChecks(this, Random.Fork());
        promises.Start(losses: 1 + Random.Below(4));
        return promises;
    }

    private void Observe()
    {
        Bucket.CheckNoOverwrite();
        Log.CheckNoViolation();
        foreach (var cluster in Clusters)
        {
            cluster.CheckNoIntrusion();
            if (cluster.Timeline is { } timeline)
            {
                Founders.TryAdd(timeline, cluster);
            }
        }

        Timeline.After(TimeSpan.FromMilliseconds(500), Observe);
    }

    /// <summary>Each cluster takes a last write, and must then say that its backup is current.</summary>
    private void Settle()
    {
        IsQuiet = true;
        QuietSince = Timeline.Now;
        Clusters.ForEach(static cluster => cluster.Hosts.ForEach(static host => host.Start()));
        RunUntil(() => Clusters.TrueForAll(static cluster => cluster.IsBackupCurrent), RecoveryTimeMax, "current backups");
        Clusters.ForEach(static cluster => cluster.Write(cluster.Leader));
        var settledAt = Timeline.Now + SettlingTime;
        RunUntil(
            () => Timeline.Now > settledAt && Clusters.TrueForAll(static cluster => cluster.IsBackupCurrent), RecoveryTimeMax,
            "the last writes in the backups");
        Bucket.CheckNoOverwrite();
        Log.CheckNoViolation();
    }

    private void RunUntil(Func<bool> condition, TimeSpan timeMax, string what)
    {
        for (var deadline = Timeline.Now + timeMax; !condition(); Timeline.Step())
        {
            if (Timeline.Now > deadline)
            {
                var states = Clusters.Select(static cluster => $"\n  {cluster.Name}: {cluster.Leader?.Member?.ArchiveStatus}");
                throw new SimulationFailedException(Rule.Recovery, $"waited in vain for {what}{string.Concat(states)}");
            }
        }
    }

    private sealed class ReaderClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}

/// <summary>What a run has done.</summary>
/// <param name="Faults">The faults that it has injected.</param>
/// <param name="TimesRestored">The times that a restore has reached.</param>
/// <param name="TimesRefused">The times that a restore has refused.</param>
/// <param name="Repairs">The repairs that members have finished.</param>
/// <param name="Trace">Differs if anything in two runs does.</param>
internal sealed record BackupStatistics(IReadOnlyList<BackupFault> Faults, int TimesRestored, int TimesRefused, long Repairs, string Trace);
