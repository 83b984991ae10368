using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>A fault of the leader while v3 clients write at both followers. They have no timeout, and repeat nothing.</summary>
/// <param name="Name">What happens to the leader.</param>
/// <param name="Inject">Does it.</param>
internal sealed record LeaderFault(string Name, Action<BenchServer> Inject)
{
    private const int WriterCount = 16;

    private static readonly TimeSpan TimeBefore = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FreezeTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TimeAfter = TimeSpan.FromSeconds(3);

    public static IReadOnlyList<LeaderFault> All { get; } =
    [
        new("killed", static leader => leader.Kill()),
        new("frozen", Freeze),
        new("stopped", static leader => leader.Stop()),
        new("removed", Remove),
    ];

    /// <summary>Runs in a new cluster.</summary>
    public IReadOnlyList<Metric> Measure(BenchTarget target)
    {
        using var cluster = target.StartCluster();
        var leader = cluster.Leader;
        var followers = cluster.Members.Where(member => member != leader).ToArray();
        using var stop = new CancellationTokenSource();
        var writers = Enumerable.Range(start: 0, WriterCount)
            .Select(number => WriteAsync(followers[number % followers.Length], number, stop.Token)).ToArray();
        Thread.Sleep(TimeBefore);
        Inject(leader);
        Thread.Sleep(TimeAfter);
        stop.Cancel();
        var counts = Task.WhenAll(writers).GetAwaiter().GetResult();

        // A put that has failed may have been applied once.
        var surplus = counts.Sum(count => Math.Max(0, ReadVersion(followers[0], count.Key) - count.Acknowledged - count.Failed));
        return
        [
            new($"leader {Name}: failed v3 writes", counts.Sum(static count => count.Failed), Better.Lower),
            new($"leader {Name}: v3 writes applied twice", surplus, Better.Lower),
        ];
    }

    private static async Task<(byte[] Key, long Acknowledged, long Failed)> WriteAsync(
        BenchServer server, int number, CancellationToken stop)
    {
        using var client = new StoreClient(server.Endpoint);
        var key = Encoding.ASCII.GetBytes($"failover/{number}");
        byte[] put = [.. ProtoField.Bytes(field: 1, key), .. ProtoField.Bytes(field: 2, new byte[BenchTarget.ValueBytes])];
        long acknowledged = 0;
        long failed = 0;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await client.SendAsync("KV/Put", put);
                acknowledged++;
            }
            catch (InvalidOperationException)
            {
                failed++;
            }
        }

        return (key, acknowledged, failed);
    }

    private static long ReadVersion(BenchServer server, byte[] key) =>
        ProtoField.Find(ProtoField.Find(server.Call("KV/Range", ProtoField.Bytes(field: 1, key)), field: 2).Bytes, field: 4).Number;

    private static void Freeze(BenchServer leader)
    {
        leader.Member.Pause();
        Thread.Sleep(FreezeTime);
        leader.Member.Resume();
    }

    /// <summary>A cluster refuses the removal until its members have been connected for five seconds.</summary>
    private static void Remove(BenchServer leader)
    {
        var header = ProtoField.Find(leader.Call("Maintenance/Status", []), field: 1).Bytes;
        Thread.Sleep(TimeSpan.FromSeconds(6));
        try
        {
            leader.Call("Cluster/MemberRemove", ProtoField.Number(field: 1, ProtoField.Find(header, field: 2).Number));
        }
        catch (InvalidOperationException failure) when (failure.Message.Contains("server stopped", StringComparison.Ordinal))
        {
            // A member that has removed itself may stop before it responds.
        }
    }
}
