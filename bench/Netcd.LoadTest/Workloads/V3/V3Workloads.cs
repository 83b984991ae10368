using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>The workloads of etcd's v3 API in the order in which they run.</summary>
internal static class V3Workloads
{
    public static IEnumerable<Workload> Of(LoadTestOptions options)
    {
        var duration = options.Duration;
        var api = new V3Keys();
        foreach (var (name, template) in new (string, Func<CallTemplate>)[]
        {
            ("v3put", static () => V3Calls.Put(Contender.Prefix, Contender.ValueBytes)),
            ("v3get", static () => V3Calls.Get(Contender.Prefix, isSerializable: false)),
            ("v3sget", static () => V3Calls.Get(Contender.Prefix, isSerializable: true)),
        })
        {
            foreach (var clientCount in new[] { 1, 64, 256 })
            {
                yield return Calls($"{name}{clientCount}", clientCount, callsAtOnce: 1, template);
            }

            yield return Calls($"{name}1x64", connectionCount: 1, callsAtOnce: 64, template);
        }

        yield return new LargeListWorkload("v3range100k", api, duration);
        yield return new PrefixWatchWorkload("v3watch1x10k", connectionCount: 1, duration);
        yield return new PrefixWatchWorkload("v3watch1kx10", connectionCount: 1000, duration);
        yield return new KeyValueWorkload("v3watchidle", api, (server, keys) =>
        {
            using var idle = new WatcherCrowd(watcherCount: 10_000);
            idle.Start(() => new WatchConnection(server, idle, watchCount: 10), connectionCount: 1000);
            return ClosedLoop.RunCalls(
                server, connectionCount: 64, callsAtOnce: 1, static () => V3Calls.Put(Contender.Prefix, Contender.ValueBytes), keys, duration);
        });
        yield return new LeaseWorkload(duration);
        yield return new CompactionWorkload(options.KeyCount);
        yield return new CheckpointWorkload(api, options.KeyCount);
        yield return new FillWorkload("v3load", api, options.KeyCount);
        yield return new CatchUpWorkload("v3catchup", api, options.KeyCount);

        KeyValueWorkload Calls(string name, int connectionCount, int callsAtOnce, Func<CallTemplate> template) => new(
            name, api, (server, keys) => ClosedLoop.RunCalls(server, connectionCount, callsAtOnce, template, keys, duration));
    }
}
