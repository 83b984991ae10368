using System.Diagnostics;
using System.Globalization;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Day;

/// <summary>The load of a Kubernetes cluster of 5,000 nodes on three members, through the routine events of its day.</summary>
internal sealed class KubeDayWorkload(LoadTestOptions options) : BenchWorkload("kubeday")
{
    public static readonly string[] DefaultPhases = ["steady", "compact", "snapshot", "list", "reboot", "leader", "replace", "coldlist"];
    public static readonly string[] Phases = ["swap", .. DefaultPhases, "restart", "undo", "restore", "purge", "rollback"];

    private const int SnapshotCount = 10_000;

    /// <summary>Five minutes of updates at 150 a second, and a little more.</summary>
    private const int OldRevisionsMax = 50_000;

    private static readonly string[] Flags = ["--snapshot-count", $"{SnapshotCount}", "--quota-backend-bytes", "68719476736"];

    private string EtcdCommand => options.Etcd ?? BenchBinaries.InstallEtcd35("etcd");

    public override Measurement Measure(BenchTarget target)
    {
        var (own, etcd) = (target.V3.ProgramOf(target.V3.Command), new Lazy<ServerProgram>(() => target.V3.ProgramOf(EtcdCommand)));
        using var cluster = target.V3.StartCluster(shape => shape with
        {
            ExtraFlags = Flags,
            Programs = options.Phases.Contains("swap") ? [.. shape.Programs.Select(_ => etcd.Value)] : shape.Programs,
        });
        Load(cluster);
        using var traffic = new KubeTraffic(cluster.Members, options);
        Thread.Sleep(TimeSpan.FromSeconds(5));
        List<Metric> metrics = [new("db MB", new FileInfo(cluster.Leader.BackendPath).Length / 1e6, Better.Lower)];
        foreach (var phase in Phases.Intersect(options.Phases))
        {
            var first = metrics.Count;
            metrics.AddRange(Run(phase, cluster, traffic, phase switch { "swap" => own, "rollback" => etcd.Value, _ => null }));
            metrics[first..].ForEach(static metric => Console.Error.WriteLine($"  {metric.Name} = {metric.Value:0.#}"));
        }

        return new(metrics, ErrorCount: 0); // Failed requests are a result.
    }

    private static long TermOf(ServerCluster cluster) =>
        ProtoField.Find(cluster.Members[0].Call("Maintenance/Status", []), field: 6).Number;

    private static double SnapshotsReceived(BenchServer member) => member.GetText("/metrics").Split('\n')
        .Where(static line => line.StartsWith("etcd_network_snapshot_receive_success", StringComparison.Ordinal))
        .Sum(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    private void Load(ServerCluster cluster)
    {
        using var client = new StoreClient(cluster.Leader.Endpoint);
        cluster.Volumes.Values.ToList().ForEach(static volume => volume.SetLimited(false));

        // These entries change no key. After them, etcd has compacted its log, and so sends a new member a snapshot as netcd does.
        Parallel.For(0, SnapshotCount, new ParallelOptions { MaxDegreeOfParallelism = 4 }, _ => client.Delete("absent"u8.ToArray()));
        KubeObjects.Load(client, options.Reports, options.Reports, valueBytes: 100, KubeObjects.Report);
        KubeObjects.Load(client, KubeObjects.NodeCount, KubeObjects.NodeCount, KubeObjects.NodeLeaseBytes, KubeObjects.NodeLease);
        KubeObjects.Load(client, options.Pods, options.Pods, options.PodBytes, KubeObjects.Pod);
        KubeObjects.Load(client, Math.Min(options.Pods / 3, OldRevisionsMax), options.Pods, options.PodBytes, KubeObjects.Pod);
        Thread.Sleep(TimeSpan.FromSeconds(3));
        cluster.Volumes.Values.ToList().ForEach(static volume => volume.SetLimited(true));
    }

    /// <summary>Runs one event, and returns what clients saw during it and in the seconds after it.</summary>
    private List<Metric> Run(string phase, ServerCluster cluster, KubeTraffic traffic, ServerProgram? swappedIn)
    {
        var (members, backup) = (new MemberEvents(cluster, traffic), new BackupEvents(cluster, options));
        var member = phase == "leader" ? cluster.Leader : cluster.Follower;
        var (term, cpu, clock) = (TermOf(cluster), cluster.Cpu, Stopwatch.StartNew());
        traffic.Take(phase);
        var (seconds, afterSeconds) = phase switch
        {
            "steady" => (LargeStore.Seconds(() => Thread.Sleep(6 * options.Duration)), 0),
            "compact" => (Call(member, static client => client.Compact(client.ReadStatus().Revision - 2000)), 20),
            "snapshot" => (Call(member, static client => client.StreamAsync("Maintenance/Snapshot", [], static _ => { }).Wait()), 2),
            "list" or "coldlist" => (List(member, isCold: phase == "coldlist"), 2),
            "reboot" => (members.Reboot(member), 2),
            "leader" => (members.Restart(member), 8),
            "replace" => (members.Replace(member), 5),
            "restart" or "swap" or "rollback" => (members.RestartAll(swappedIn), 0),
            "undo" => (backup.Undo(), 2),
            "restore" => (backup.Restore(), 0),
            _ => (Call(member, Purge), 13),
        };
        Thread.Sleep(TimeSpan.FromSeconds(afterSeconds));
        Metric last = phase is "reboot" or "leader" or "replace" or "restart" or "swap" or "rollback"
            ? new($"{phase}, snapshots", SnapshotsReceived(member), Better.Lower)
            : new($"{phase}, CPU % of a member", 100 * ((cluster.Cpu - cpu) / clock.Elapsed) / cluster.Members.Count, Better.Lower);
        return
        [
            new($"{phase}, s", seconds, Better.Lower), .. traffic.Take(phase), last,
            new($"{phase}, elections", TermOf(cluster) - term, Better.Lower),
            new($"{phase}, own MB of a member", cluster.Members.Average(static one => one.OwnMB), Better.Lower),
        ];
    }

    private static void Purge(StoreClient client)
    {
        try
        {
            client.Call("KV/DeleteRange", StoreClient.Range(KubeObjects.Reports));
        }
        catch (InvalidOperationException failure)
        {
            Console.Error.WriteLine(failure.Message); // After a timeout it is still applied.
        }
    }

    private static double Call(BenchServer member, Action<StoreClient> call)
    {
        using var client = new StoreClient(member.Endpoint);
        return LargeStore.Seconds(() => call(client));
    }

    private double List(BenchServer member, bool isCold)
    {
        if (isCold)
        {
            PageCache.Drop(member);
        }

        return Call(member, client =>
        {
            if (KubeObjects.ListPods(client) is var count && count != options.Pods)
            {
                throw new InvalidOperationException($"The list has {count} pods, not {options.Pods}.");
            }
        });
    }
}
