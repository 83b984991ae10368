using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.Costs;
using Netcd.LoadTest.Workloads.Crowd;
using Netcd.LoadTest.Workloads.Faults;
using Netcd.LoadTest.Workloads.Restore;
using Netcd.LoadTest.Workloads.V3;
using Netcd.LoadTest.Workloads.V3.Day;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads;

/// <summary>Every workload in the order in which they run. bench/README.md describes each.</summary>
internal static class AllWorkloads
{
    public static IEnumerable<BenchWorkload> Create(LoadTestOptions options)
    {
        var duration = options.Duration;
        var v2 = new V2KeyApi(valueBytes: 128);
        yield return new StartupWorkload(duration);
        foreach (var clientCount in new[] { 1, 64, 256 })
        {
            yield return Requests($"put{clientCount}", clientCount, Put);
        }

        yield return new SyncWorkload(duration);
        foreach (var clientCount in new[] { 1, 64, 256 })
        {
            yield return Requests($"get{clientCount}", clientCount, () => Get(query: ""));
        }

        yield return Requests("qget64", clientCount: 64, () => Get("?quorum=true"));
        yield return Requests("list1k", clientCount: 4, ListThousand);
        yield return new LargeListWorkload("list100k", new V2KeyApi(BenchTarget.ValueBytes), duration);
        foreach (var (name, watcherCount) in new[] { ("watch1k", 1000), ("watch10k", 10_000) })
        {
            yield return new WatchWorkload(
                name, watcherCount, (server, watchers) => new V2StreamWatcher(server, watchers), duration);
        }

        foreach (var (name, watcherCount) in new[] { ("poll1k", 1000), ("poll10k", 10_000) })
        {
            yield return new WatchWorkload(
                name, watcherCount, (server, watchers) => new V2LongPollWatcher(server, watchers, firstIndex: 0), duration);
        }

        yield return new SlowWatchWorkload(duration);
        yield return new AuthWorkload(duration);
        yield return new LoginAttackWorkload(duration);
        yield return new ExpiryWorkload(options.KeyCount);
        yield return new FillWorkload("load", v2, options.KeyCount);
        yield return new LargeValueWorkload();
        foreach (var clientCount in new[] { 1, 64, 256 })
        {
            yield return new ClusterWorkload($"cput{clientCount}", clientCount, atLeader: true, Put, duration);
        }

        yield return new ClusterWorkload("cfput1", clientCount: 1, atLeader: false, Put, duration);
        yield return new ClusterWorkload("cfput64", clientCount: 64, atLeader: false, Put, duration);
        yield return new ClusterWorkload("cfget64", clientCount: 64, atLeader: false, () => Get(query: ""), duration);
        foreach (var (name, atLeader) in new[] { ("cqget64", true), ("cfqget64", false) })
        {
            yield return new ClusterWorkload(name, clientCount: 64, atLeader, () => Get("?quorum=true"), duration);
        }

        yield return new IdleClusterWorkload();
        yield return new FailoverWorkload();
        yield return new RestartWorkload();
        yield return new CatchUpWorkload("catchup", v2, options.KeyCount);
        foreach (var workload in V3Workloads.Create(options).Concat(StoreWorkloads.Create(options)).Concat(FloodWorkload.Create()))
        {
            yield return workload;
        }

        var slowSync = TimeSpan.FromMilliseconds(200);
        yield return new CloudWorkload("cloud", duration);
        yield return new CloudWorkload("cloudslow", duration, slowSync);
        yield return new SlowDiskWorkload("diskfollower", atLeader: false, slowSync, duration);
        yield return new SlowDiskWorkload("diskleader", atLeader: true, slowSync, duration);
        yield return new SlowDiskWorkload("diskstall", atLeader: true, TimeSpan.FromMinutes(1), duration);
        yield return new RepairWorkload(options);
        yield return new RestoreWorkload(options, isDay: true);
        yield return new RestoreWorkload(options, isDay: false);
        yield return new CostsWorkload(duration);
        yield return new KubeDayWorkload(options);
        yield return new CrowdWorkload(options);

        KeyValueWorkload Requests(string name, int clientCount, Func<V2RequestTemplate> template) => new(
            name, v2, (server, keys) => ClosedLoop.Run(server, clientCount, template, keys, duration));
    }

    private static V2RequestTemplate Put() => V2RequestTemplate.Put(BenchTarget.Prefix, BenchTarget.ValueBytes);

    private static V2RequestTemplate Get(string query) => V2RequestTemplate.Get(BenchTarget.Prefix, query);

    private static V2RequestTemplate ListThousand() =>
        V2RequestTemplate.FixedGet($"/v2/keys/{BenchTarget.Prefix}/d0000?recursive=true");
}
