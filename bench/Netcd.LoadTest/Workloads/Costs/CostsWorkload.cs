using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.Crowd;
using static Netcd.LoadTest.Grpc.ProtoField;

namespace Netcd.LoadTest.Workloads.Costs;

/// <summary>What one connection, call or event costs three members with mutual TLS, at the rates of real clusters.</summary>
internal sealed class CostsWorkload(TimeSpan duration) : BenchWorkload("costs")
{
    private const int CallsPerSecond = 500, ConnectionsPerSecond = 100, Members = 3, Dialers = 60, Lease = 7;

    private static readonly byte[] Key = Text(field: 1, "key");
    private static readonly byte[] Value = Bytes(field: 2, new byte[1000]);
    private static readonly byte[] LocalGet = [.. Key, .. Number(field: 7, 1)];

    public override Measurement Measure(BenchTarget target)
    {
        var options = target.Options with { Given = [.. target.Options.Given, "--mtls"] };
        using var secure = new BenchTarget(Name, target.V3.Command, options, target.NewFolder(), isV3: true);
        using var cluster = secure.StartCluster();
        var loop = new EventLoop();
        var context = CrowdCluster.NewContext(cluster.Processes.Certificates!, "root");
        var clients = loop.Run(() => Enumerable.Range(start: 0, Members + Dialers)
            .Select(_ => new CostClient(loop, [.. cluster.Members.Select(static member => member.Endpoint)], context)).ToArray());
        cluster.Leader.Call("KV/Put", [.. Key, .. Value]);
        cluster.Leader.Call("Lease/LeaseGrant", [.. Number(field: 1, 3600), .. Number(field: 2, Lease)]);
        Thread.Sleep(TimeSpan.FromSeconds(2));
        var idle = Use(cluster, () => Thread.Sleep(duration));
        List<Metric> metrics = [];
        Row("connection", ConnectionsPerSecond, number =>
        {
            var dialer = clients[Members + (number % Dialers)];
            dialer.Reconnect();
            dialer.Call("KV/Range", LocalGet);
        });
        Row("serializable get", CallsPerSecond, number => clients[number % Members].Call("KV/Range", LocalGet));
        Row("linearizable get", CallsPerSecond, number => clients[number % Members].Call("KV/Range", Key));
        Row("renewal", CallsPerSecond, number => clients[number % Members].Call(CostClient.Renewal, Number(field: 1, Lease)));
        metrics.AddRange(loop.Run(() => Latencies.Of([.. clients.Select(static client => client.Renewals)])).Summarize("renewal"));
        var watch = Bytes(field: 1, [.. Text(field: 1, "pods/"), .. Text(field: 2, "pods0"), .. Number(field: 6, 1)]);
        loop.Run(() => Array.ForEach(clients[..Members], client => client.Call(CostClient.Watch, watch)));
        Row("watched update", CallsPerSecond, number => clients[number % Members].Call("KV/Txn", Update($"pods/{number % 1000}")));
        loop.Stop();
        return new Measurement(metrics, ErrorCount: loop.Run(() => clients.Count(static client => !client.IsIdle)));

        void Row(string name, int rate, Action<int> call)
        {
            var count = (int)(rate * duration.TotalSeconds);
            var used = Use(cluster, () =>
            {
                var start = EventLoop.Now;
                for (var number = 0; number < count; number++)
                {
                    Thread.Sleep((int)Math.Ceiling(Math.Max(start + ((double)number / rate) - EventLoop.Now, 0) * 1000));
                    loop.Run(() => call(number));
                }

                SpinWait.SpinUntil(() => loop.Run(() => clients.All(static client => client.IsIdle)), TimeSpan.FromSeconds(10));
            });
            var share = used.Seconds / idle.Seconds;
            metrics.Add(new($"{name}: CPU of all us", (used.Cpu - (idle.Cpu * share)).TotalMicroseconds / count, Better.Lower));
            metrics.Add(new($"{name}: thread switches", (used.Switches - (idle.Switches * share)) / count, Better.Lower));
        }
    }

    /// <summary>Kubernetes' form, with a comparison that always holds: mod_revision is greater than -1.</summary>
    private static byte[] Update(string key) =>
    [
        .. Bytes(field: 1, [.. Number(field: 1, 1), .. Number(field: 2, 2), .. Text(field: 3, key), .. Number(field: 6, -1)]),
        .. Bytes(field: 2, Bytes(field: 2, [.. Text(field: 1, key), .. Value])),
    ];

    private static (TimeSpan Cpu, long Switches, double Seconds) Use(ServerCluster cluster, Action work)
    {
        var (cpu, before, start) = (cluster.Cpu, ReadSwitches(), EventLoop.Now);
        work();
        return (cluster.Cpu - cpu, ReadSwitches().Sum(one => one.Value - before.GetValueOrDefault(one.Key)), EventLoop.Now - start);

        Dictionary<string, long> ReadSwitches() => new(cluster.Members.SelectMany(static one => ProcessUsage.Switches(one.ProcessId)));
    }
}
