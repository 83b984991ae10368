using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>One client writes, in turns with a bare sync of the same bytes: how much a write costs above what the disk asks for.</summary>
internal sealed class SyncWorkload(TimeSpan duration) : Workload("sync1")
{
    private const int Turns = 10; // A disk is not equally fast all the time.
    private const int RecordBytes = Contender.ValueBytes + 80; // What a write adds to netcd's log.

    public override Measurement Measure(Contender contender)
    {
        var server = contender.Shared;
        Latencies puts = new(), syncs = new(), served = new();
        var errorCount = 0L;
        using var sync = new BareSync(server.Folder, RecordBytes);
        for (var turn = 0; turn < Turns; turn++)
        {
            var result = ClosedLoop.Run(
                server.Endpoint, clientCount: 1, () => RequestTemplate.Put(Contender.Prefix, Contender.ValueBytes),
                KeyFeed.Random(Contender.PreparedKeys), duration / Turns);
            puts.Add(result.Latencies);
            errorCount += result.ErrorCount;
            syncs.Add(sync.Run(duration / Turns));
            served.Add(sync.RunAsServer(duration / Turns));
        }

        return new Measurement(
            [
                new("PUT p50 us", puts.Ms(percent: 50) * 1000, Better.Lower),
                new("bare sync p50 us", syncs.Ms(percent: 50) * 1000, Better.Lower),
                new("PUT / bare sync, p50", puts.Ms(percent: 50) / syncs.Ms(percent: 50), Better.Lower),
                new("bare server / bare sync, p50", served.Ms(percent: 50) / syncs.Ms(percent: 50), Better.Lower),
                new("longest bare sync ms", syncs.Ms(percent: 100), Better.Lower),
                new("PUT mean us", puts.MeanMs * 1000, Better.Lower),
                new("bare sync mean us", syncs.MeanMs * 1000, Better.Lower),
                new("PUT / bare sync, mean", puts.MeanMs / syncs.MeanMs, Better.Lower),
            ],
            errorCount);
    }
}
