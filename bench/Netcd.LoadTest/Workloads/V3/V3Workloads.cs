using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Lists the v3 workloads in run order.</summary>
internal static class V3Workloads
{
    public static IEnumerable<BenchWorkload> Create(LoadTestOptions options)
    {
        var duration = options.Duration;
        var api = new V3KeyApi();
        foreach (var (name, template) in new (string, Func<GrpcCallTemplate>)[]
        {
            ("v3put", static () => V3CallTemplates.Put(BenchTarget.Prefix, BenchTarget.ValueBytes)),
            ("v3get", static () => V3CallTemplates.Get(BenchTarget.Prefix, isSerializable: false)),
            ("v3sget", static () => V3CallTemplates.Get(BenchTarget.Prefix, isSerializable: true)),
        })
        {
            foreach (var clientCount in new[] { 1, 64, 256 })
            {
                yield return Calls($"{name}{clientCount}", clientCount, concurrency: 1, template);
            }

            yield return Calls($"{name}1x64", connectionCount: 1, concurrency: 64, template);
        }

        yield return new UpdateWorkload("v3update1", connectionCount: 1, concurrency: 1, duration);
        yield return new UpdateWorkload("v3update64", connectionCount: 64, concurrency: 1, duration);
        yield return new UpdateWorkload("v3update1x64", connectionCount: 1, concurrency: 64, duration);
        yield return new LargeListWorkload("v3range100k", api, duration);
        yield return new PrefixWatchWorkload("v3watch1x10k", connectionCount: 1, duration);
        yield return new PrefixWatchWorkload("v3watch1kx10", connectionCount: 1000, duration);
        yield return new FurtherWatchWorkload();
        yield return new KeyValueWorkload("v3watchidle", api, (server, keys) =>
        {
            using var idle = new WatcherGroup(watcherCount: 10_000);
            idle.Start(() => new V3WatchConnection(server, idle, watchCount: 10), connectionCount: 1000);
            return ClosedLoop.RunGrpc(
                server, connectionCount: 64, concurrency: 1, static () => V3CallTemplates.Put(BenchTarget.Prefix, BenchTarget.ValueBytes),
                keys, duration);
        });
        yield return new V3AuthWorkload(duration);
        yield return new V3LoginWorkload(duration);
        yield return new LeaseWorkload(duration);
        yield return new CompactionWorkload(options.KeyCount);
        yield return new FillWorkload("v3load", api, options.KeyCount);
        yield return new CatchUpWorkload("v3catchup", api, options.KeyCount);

        // The client sends a request as one frame, so a value must stay below 16 KiB.
        yield return new V3TakeOverWorkload(options.Etcd, Math.Max(options.KeyCount, 200_000));

        KeyValueWorkload Calls(string name, int connectionCount, int concurrency, Func<GrpcCallTemplate> template) => new(
            name, api, (server, keys) => ClosedLoop.RunGrpc(server, connectionCount, concurrency, template, keys, duration));
    }
}
