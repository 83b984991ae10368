using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;
using Netcd.TestKit.Disks;

namespace Netcd.LoadTest.Workloads.Faults;

/// <summary>Times quiet clients of the leader and of a follower, for the slow syncs and far links that the options ask for.</summary>
internal sealed class CloudWorkload(string name, TimeSpan duration, TimeSpan? followerSyncDelay = null) : BenchWorkload(name)
{
    private const int Writers = 4;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.V3.StartCluster(
            shape => shape with { FaultyCalls = followerSyncDelay is null ? DiskCalls.None : DiskCalls.Syncs });
        var (leader, errorCount) = (cluster.Leader, 0);
        var followers = cluster.Members.Where(member => member != leader).ToArray();
        leader.WaitFor(V3CallTemplates.Put("read", valueBytes: 0), key: 0);
        leader.WaitFor(V3CallTemplates.Grant(ttlSeconds: 60), key: 0);
        followers[1].Member.DiskFaults?.Delay(followerSyncDelay ?? target.Options.SyncDelay);
        (string Name, int Count, Func<BenchServer, Latencies> Run)[] kinds =
        [
            ("put", Writers, at => TimeCalls(at, V3CallTemplates.Put("written", valueBytes: 0))),
            ("linearizable get", 1, at => TimeCalls(at, V3CallTemplates.Get("read", isSerializable: false))),
            ("lease renewal", 1, at => TimeCalls(at, new("/etcdserverpb.Lease/LeaseKeepAlive", V3CallTemplates.RenewLease(key: 0)))),
            ("watch event", 1, at => TimeEvents(followers[0], at)),
        ];
        var runs = (
            from kind in kinds
            from at in (BenchServer[])[leader, followers[1]]
            let clients = Enumerable.Range(start: 0, kind.Count).Select(_ => Repeater.OnOwnThread(() => kind.Run(at))).ToArray()
            select (Name: $"{kind.Name} at {(at == leader ? "the leader" : "a follower")}", Clients: clients)).ToList();
        var metrics = runs.SelectMany(static run => Latencies.Of(Task.WhenAll(run.Clients).Result).Summarize(run.Name)).ToList();
        return new Measurement(metrics, errorCount);

        Latencies TimeCalls(BenchServer at, GrpcCallTemplate call)
        {
            var client = new ProbeClient(at.Endpoint, RequestTimeout, call);
            var latencies = client.Run(elapsed => elapsed < duration, RandomPause);
            Interlocked.Add(ref errorCount, client.FailureCount);
            return latencies;
        }
    }

    /// <summary>Requests come at random times, 20 ms apart on average.</summary>
    private static TimeSpan RandomPause() => TimeSpan.FromMilliseconds(-20 * Math.Log(1 - Random.Shared.NextDouble()));

    /// <summary>Times a put at one member until its event arrives at another.</summary>
    private Latencies TimeEvents(BenchServer from, BenchServer to)
    {
        using var writer = new BlockingGrpcClient(from.Endpoint, V3CallTemplates.Put(to.Member.Name, valueBytes: 0), RequestTimeout);
        using var watcher = new BlockingGrpcClient(to.Endpoint, V3CallTemplates.Watch(to.Member.Name), RequestTimeout);
        watcher.Begin(key: 0);
        watcher.WaitForMessage();
        var latencies = new Latencies();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; Thread.Sleep(RandomPause()))
        {
            var began = Stopwatch.GetTimestamp();
            writer.Begin(key: 0);
            watcher.WaitForMessage();
            latencies.Add(Stopwatch.GetTimestamp() - began);
            writer.WaitForEnd();
        }

        return latencies;
    }
}
