using Netcd.Ctl.Tools.Recovery;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>
/// One drawn disaster that nobody notices at first. Units or pods restart whatever exits, members are stopped and paused, and clients may
/// write. Then the operator stops the members one by one, and follows <c>recover</c> with every copy.
/// </summary>
internal sealed class AftermathRun
{
    private const int StepCount = 6;
    private const double StepSeconds = 5;

    private readonly SimulationRandom _random;
    private readonly string _prefix;
    private readonly AftermathPast _past;
    private readonly DiskFate[] _fates;
    private readonly SpareCopy _spare;
    private readonly bool _hasClients;
    private readonly bool _repairsOldDb;
    private readonly List<string> _steps = [];
    private readonly Dictionary<string, string[]> _keysAtWrite = [];
    private readonly HashSet<Host> _refused = [];

    public AftermathRun(ulong seed)
    {
        _random = new SimulationRandom(seed);
        _prefix = Draw("n", "n", "pod-");
        _past = AftermathPast.Of(_prefix);

        // At most one is stale: a stale majority has the ID of the history, and only the hash checks would find it.
        DiskFate[] fates =
        [
            Draw(DiskFate.Current, DiskFate.Current, DiskFate.Stale, DiskFate.WithoutWal, DiskFate.OldDb),
            Draw(DiskFate.Wiped, DiskFate.Wiped, DiskFate.Wiped, DiskFate.WithoutWal, DiskFate.Current),
            Draw(DiskFate.Wiped, DiskFate.Wiped, DiskFate.Wiped, DiskFate.WithoutWal, DiskFate.OldDb),
        ];
        _fates = [.. fates.OrderBy(_ => _random.Next())];
        _spare = Draw(Enum.GetValues<SpareCopy>());
        _hasClients = _random.Percent(50);
        _repairsOldDb = seed % 2 == 0;
    }

    private enum SpareCopy
    {
        None,
        SnapshotFile,
        BackupDirectory,
        CutBackup,
    }

    private bool ArePods => _prefix != "n";

    public override string ToString() => $"{string.Join(' ', _fates)}, spare copy {_spare}; {string.Join(", ", _steps)}";

    /// <exception cref="SimulationFailedException">A rule is broken.</exception>
    public void Run()
    {
        var cluster = Boot(_fates.Select((fate, member) => _past.DiskOf(member, fate)), ClusterPast.HourAfter);
        cluster.Hosts.FindAll(host => _fates[host.Number] == DiskFate.OldDb)
            .ForEach(host => host.Options = host.Options with { Repairs = _repairsOldDb });
        Shuffled().ForEach(host => Take(cluster, "start", host));
        for (var step = 0; step < StepCount; step++)
        {
            Take(cluster, Draw("start", "start", "stop", "pause"), Shuffled()[0]);
        }

        Shuffled().ForEach(host => Take(cluster, "stop", host));
        Recover(cluster.CopyDisks(), cluster.Hosts.ConvertAll(static host => host.Name));

        List<Host> Shuffled() => [.. cluster.Hosts.OrderBy(_ => _random.Next())];
    }

    private static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Rule.Recovery, failure);
        }
    }

    private static SurvivingCopy? TryRead(MemoryFileSystem disk)
    {
        try
        {
            return SurvivingCopy.Read(disk, DisasterCluster.Directory)?.CountAsync(disk, Path.GetTempPath()).GetAwaiter().GetResult();
        }
        catch (IOException)
        {
            return null; // As the command does with an empty directory.
        }
    }

    private T Draw<T>(params T[] values) => values[(int)(_random.Next() % (ulong)values.Length)];

    private DisasterCluster Boot(IEnumerable<MemoryFileSystem> disks, int hour)
    {
        var cluster = new DisasterCluster(voters: 3, disks, bucket: null, hour, _prefix);
        foreach (var host in cluster.Hosts)
        {
            host.IsSupervised = true;
            host.Place = ArePods ? (process, time) => new SimulatedPod(cluster.Hosts, host, process, time).PlaceAsync() : null;
        }

        return cluster;
    }

    private void Take(DisasterCluster cluster, string step, Host host)
    {
        _steps.Add($"{step} {host.Name}");
        switch (step)
        {
            case "start":
                host.Start();
                break;
            case "stop":
                host.TurnOff(disk: null);
                break;
            default:
                host.Process?.FreezeUntil(cluster.Timeline.Now + TimeSpan.FromSeconds(1.5 * StepSeconds));
                break;
        }

        cluster.Pass(StepSeconds);
        if (_hasClients)
        {
            OperatorSequenceTests.WriteIfServed(cluster, _keysAtWrite);
        }

        Require(!OperatorSequenceTests.HasMix(cluster, _keysAtWrite), "a member has keys of two histories");
        _refused.UnionWith(cluster.Hosts.Where(static other => other.LastRefusal?.Contains("knows it", StringComparison.Ordinal) == true));
        var emptied = cluster.Hosts.FindAll(static other =>
            other.Member is { Published.IsCompletedSuccessfully: true } member && !DisasterCluster.KeysOf(member).Contains("old"));
        Require(!emptied.Exists(other => ArePods || _refused.Contains(other)), "a pod or a refused member serves an empty cluster");
    }

    private void Recover(MemoryFileSystem[] disks, List<string> names)
    {
        var found = disks.Select(static disk => (Disk: disk, Copy: TryRead(disk))).Append(ReadSpare()).ToList();
        var copies = found.Select(static pair => pair.Copy).OfType<SurvivingCopy>().ToList();
        var members = copies.FindAll(static copy => !copy.IsStandalone);
        using var store = _spare == SpareCopy.CutBackup ? DisasterCluster.Open(_past.CutBackup) : null;
        var backup = store is null ? SurvivingBackup.None : SurvivingBackup.Read(store, members, named: null, Path.GetTempPath());
        Require(copies.Count > 0 || backup.Own is not null, "recover finds no copy");
        var plan = RecoveryPlan.Of(copies, backup, wanted: null, gone: []);
        var asks = plan.Verdict is RecoveryVerdict.Choose or RecoveryVerdict.Fork;
        _steps.Add($"{plan.Verdict} from {plan.Proposed.Name}");
        if (plan.Verdict != RecoveryVerdict.Start)
        {
            plan = RecoveryPlan.Of(copies, backup, plan.Proposed, gone: []) with
            {
                Members = names.ConvertAll(static name => new CopyMember(name, name, IsVoter: true, [Host.UrlOf(name)], ClientUrls: [])),
            };
            var source = found.Find(pair => ReferenceEquals(pair.Copy, plan.Source)).Disk;
            disks = SimulatedRestore.Run(plan, source, names, _past.CutBackup, seed: 1);
        }

        var cluster = Boot(disks, ClusterPast.HourAfter + 1);
        cluster.Hosts.FindAll(host => ArePods || plan.Rejoining.All(other => other.Name != host.Name)).ForEach(static host => host.Start());
        CheckKeys(DisasterCluster.KeysOf(cluster.Leader), asks);
    }

    private (MemoryFileSystem Disk, SurvivingCopy? Copy) ReadSpare()
    {
        var disk = _spare == SpareCopy.BackupDirectory ? SimulatedRestore.BackUp(_past.Current[0]) : _past.DiskOf(0, DiskFate.Current);
        return (disk, _spare switch
        {
            SpareCopy.SnapshotFile => SurvivingCopy.ReadSnapshot(disk, AftermathPast.Db, Path.GetTempPath()),
            SpareCopy.BackupDirectory => TryRead(disk),
            _ => null,
        });
    }

    /// <summary>If clients have written to another history, one side is lost, but only after a question.</summary>
    private void CheckKeys(string[] keys, bool hasAsked)
    {
        // A spare copy is compared by its revision, which later writes pass.
        var hadAll = _fates.Any(static fate => fate is not (DiskFate.Stale or DiskFate.Wiped))
            || (_spare != SpareCopy.None && _keysAtWrite.Count == 0);
        string[] before = ["old", .. hadAll ? ClusterPast.NewKeys : []];
        var hasEarlier = before.All(keys.Contains);
        var hasLater = _keysAtWrite.Keys.All(keys.Contains);
        var hasForked = _keysAtWrite.Values.Any(static then => !then.Contains(ClusterPast.NewKeys[^1]));
        Require(hasAsked && hasForked ? hasEarlier || hasLater : hasEarlier && hasLater, $"recover leaves only {keys.Length} keys");
    }
}
