using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Measures fixed-rate puts during the compaction of keys with four versions each.</summary>
internal sealed class CompactionWorkload(int keyCount) : BenchWorkload("v3compact")
{
    private const string Prefix = "compact";
    private const int Versions = 4;

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.StartPrepared();
        var errors = 0L;
        for (var version = 0; version < Versions; version++)
        {
            errors += ClosedLoop.RunGrpc(
                server.Endpoint, connectionCount: 64, concurrency: 1, () => V3CallTemplates.Put(Prefix, BenchTarget.ValueBytes),
                KeySource.EachOnce(keyCount), TimeSpan.MaxValue).ErrorCount;
        }

        Thread.Sleep(SettleTime); // Let a running snapshot finish.
        using var puts = FixedRateWriter.ForV3(server.Endpoint);
        var cpuBefore = server.Cpu;
        // Each write created one revision.
        var response = BlockingGrpcClient.CallOnce(server.Endpoint, V3CallTemplates.Compact(keyCount * Versions));
        Thread.Sleep(SettleTime);
        puts.Stop();
        return new Measurement(
            [
                new("longest put ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("server CPU ms", (server.Cpu - cpuBefore).TotalMilliseconds, Better.Lower),
                new("RSS MB", server.RssMB, Better.Lower),
            ],
            errors + puts.ErrorCount + (response > 0 ? 0 : 1));
    }
}
