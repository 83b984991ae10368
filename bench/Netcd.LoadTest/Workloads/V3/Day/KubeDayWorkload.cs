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
    public static readonly string[] Phases = [.. DefaultPhases, "purge"];

    private const int SnapshotCount = 10_000;

    private static readonly TimeSpan RebootTime = TimeSpan.FromSeconds(30);
    private static readonly string[] Flags = ["--snapshot-count", $"{SnapshotCount}", "--quota-backend-bytes", "17179869184"];

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.V3.StartCluster(static shape => shape with { ExtraFlags = Flags });
        Load(cluster);
        using var traffic = new KubeTraffic(cluster.Members, options);
        Thread.Sleep(TimeSpan.FromSeconds(5));
        List<Metric> metrics = [];
        foreach (var phase in Phases.Intersect(options.Phases))
        {
            var first = metrics.Count;
            metrics.AddRange(Run(phase, cluster, traffic));
            metrics[first..].ForEach(static metric => Console.Error.WriteLine($"  {metric.Name} = {metric.Value:0.#}"));
        }

        return new(metrics, ErrorCount: 0); // Failed requests are a result.
    }

    private static double Seconds(Action action)
    {
        var clock = Stopwatch.StartNew();
        action();
        return clock.Elapsed.TotalSeconds;
    }

    private static long TermOf(ServerCluster cluster) =>
        ProtoField.Find(cluster.Members[0].Call("Maintenance/Status", []), field: 6).Number;

    private static double SnapshotsReceived(BenchServer member) => member.GetText("/metrics").Split('\n')
        .Where(static line => line.StartsWith("etcd_network_snapshot_receive_success", StringComparison.Ordinal))
        .Sum(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    /// <summary>Stops a member, and starts it after something else. Returns the seconds from then to its first linearizable read.</summary>
    private static double Restart(BenchServer member, KubeTraffic traffic, Action whileStopped)
    {
        traffic.Disconnect(member);
        member.Stop();
        whileStopped();
        var seconds = Seconds(() =>
        {
            member.Restart();
            member.WaitFor(V3CallTemplates.Get("health", isSerializable: false), key: 0);
        });
        traffic.Connect(member);
        return seconds;
    }

    private static void Replace(BenchServer member, BenchServer through)
    {
        var url = member.Member.Options.AdvertisedPeerUrl ?? member.Member.Options.PeerUrl;
        var members = new ProtoFields(through.Call("Cluster/MemberList", []));
        while (members.MoveTo(field: 2) && System.Text.Encoding.ASCII.GetString(ProtoFields.Find(members.Bytes, field: 3).Bytes) != url)
        {
        }

        through.Call("Cluster/MemberRemove", ProtoField.Number(field: 1, ProtoFields.Find(members.Bytes, field: 1).Number));
        member.Member.Wipe();
        through.Call("Cluster/MemberAdd", ProtoField.Text(field: 1, url));
        member.Member.Options = member.Member.Options with { JoinsExisting = true };
    }

    private void Load(ServerCluster cluster)
    {
        using var client = new StoreClient(cluster.Leader.Endpoint);
        cluster.Volumes.Values.ToList().ForEach(static volume => volume.SetLimited(false));

        // These entries change no key. After them, etcd has compacted its log, and so sends a new member a snapshot as netcd does.
        Parallel.For(0, SnapshotCount, new ParallelOptions { MaxDegreeOfParallelism = 4 }, _ => client.Delete("absent"u8.ToArray()));
        KubeObjects.Load(client, options.Reports, options.Reports, valueBytes: 100, KubeObjects.Report);
        KubeObjects.Load(client, KubeObjects.NodeCount, KubeObjects.NodeCount, KubeObjects.NodeLeaseBytes, KubeObjects.NodeLease);
        KubeObjects.Load(client, options.Pods, options.Pods, options.PodBytes, KubeObjects.Pod);
        KubeObjects.Load(client, options.Pods / 3, options.Pods, options.PodBytes, KubeObjects.Pod); // The history to compact.
        Thread.Sleep(TimeSpan.FromSeconds(3));
        cluster.Volumes.Values.ToList().ForEach(static volume => volume.SetLimited(true));
    }

    /// <summary>Runs one event, and returns what clients saw during it and in the seconds after it.</summary>
    private List<Metric> Run(string phase, ServerCluster cluster, KubeTraffic traffic)
    {
        var member = phase == "leader" ? cluster.Leader : cluster.Follower;
        var (term, cpu, clock) = (TermOf(cluster), cluster.Cpu, Stopwatch.StartNew());
        traffic.Take(phase);
        var (seconds, afterSeconds) = phase switch
        {
            "steady" => (Seconds(() => Thread.Sleep(6 * options.Duration)), 0),
            "compact" => (Call(member, static client => client.Compact(client.ReadStatus().Revision - 2000)), 20),
            "snapshot" => (Call(member, static client => client.StreamAsync("Maintenance/Snapshot", [], static _ => { }).Wait()), 2),
            "list" or "coldlist" => (List(member, isCold: phase == "coldlist"), 2),
            "reboot" => (Restart(member, traffic, () => Reboot(member)), 2),
            "leader" => (Restart(member, traffic, static () => { }), 8),
            "replace" => (Restart(member, traffic, () => Replace(member, cluster.Leader)), 5),
            _ => (Call(member, Purge), 13),
        };
        Thread.Sleep(TimeSpan.FromSeconds(afterSeconds));
        Metric last = phase is "reboot" or "leader" or "replace"
            ? new($"{phase}, snapshots", SnapshotsReceived(member), Better.Lower)
            : new($"{phase}, CPU % of a member", 100 * ((cluster.Cpu - cpu) / clock.Elapsed) / cluster.Members.Count, Better.Lower);
        return
        [
            new($"{phase}, s", seconds, Better.Lower), .. traffic.Take(phase), last,
            new($"{phase}, elections", TermOf(cluster) - term, Better.Lower),
            new($"{phase}, own MB of a member", cluster.Members.Average(static one => one.OwnMB), Better.Lower),
        ];
    }

    private static void Reboot(BenchServer member)
    {
        member.Volume?.Remount();
        Thread.Sleep(RebootTime);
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
        return Seconds(() => call(client));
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
