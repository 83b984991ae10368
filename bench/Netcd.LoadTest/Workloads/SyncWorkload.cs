using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Alternates one client's writes with a raw fdatasync of as many bytes, to measure the overhead above the disk's own cost.
/// </summary>
internal sealed class SyncWorkload(TimeSpan duration) : BenchWorkload("sync1")
{
    private const int Iterations = 10; // Disk latency varies over time.
    private const int RecordBytes = BenchTarget.ValueBytes + 80; // The size of one write's record in netcd's WAL.

    public override Measurement Measure(BenchTarget target)
    {
        var server = target.Shared;
        Latencies puts = new(), syncs = new(), served = new();
        var errorCount = 0L;
        using var sync = new FsyncBaseline(server.Folder, RecordBytes);
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            var result = ClosedLoop.Run(
                server.Endpoint, clientCount: 1, () => V2RequestTemplate.Put(BenchTarget.Prefix, BenchTarget.ValueBytes),
                KeySource.Random(BenchTarget.PreparedKeys), duration / Iterations);
            puts.Add(result.Latencies);
            errorCount += result.ErrorCount;
            syncs.Add(sync.Run(duration / Iterations));
            served.Add(sync.RunAsServer(duration / Iterations));
        }

        return new Measurement(
            [
                new("PUT p50 us", puts.PercentileMs(percent: 50) * 1000, Better.Lower),
                new("bare sync p50 us", syncs.PercentileMs(percent: 50) * 1000, Better.Lower),
                new("PUT / bare sync, p50", puts.PercentileMs(percent: 50) / syncs.PercentileMs(percent: 50), Better.Lower),
                new("bare server / bare sync, p50", served.PercentileMs(percent: 50) / syncs.PercentileMs(percent: 50), Better.Lower),
                new("longest bare sync ms", syncs.PercentileMs(percent: 100), Better.Lower),
                new("PUT mean us", puts.MeanMs * 1000, Better.Lower),
                new("bare sync mean us", syncs.MeanMs * 1000, Better.Lower),
                new("PUT / bare sync, mean", puts.MeanMs / syncs.MeanMs, Better.Lower),
            ],
            errorCount);
    }
}
