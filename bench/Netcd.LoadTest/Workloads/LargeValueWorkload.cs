using System.Diagnostics;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>One client repeatedly overwrites one key with a large value.</summary>
internal sealed class LargeValueWorkload() : BenchWorkload("large")
{
    private const int ValueBytes = 300_000;
    private const int Writes = 1000;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.Start();
        server.WaitUntilWritable();
        using var client = new BlockingHttpClient(server.Endpoint);
        var put = V2RequestTemplate.BuildPut("large", new string('v', ValueBytes));
        var (errors, highestMB) = (0, 0.0);
        var cpuBefore = server.Cpu;
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; i < Writes; i++)
        {
            errors += client.Send(put) / 100 == 2 ? 0 : 1;
            highestMB = Math.Max(highestMB, server.RssMB);
        }

        var elapsed = Stopwatch.GetElapsedTime(start);
        return new Measurement(
            [
                new("requests/s", Writes / elapsed.TotalSeconds, Better.Higher),
                new("server CPU ms/request", (server.Cpu - cpuBefore).TotalMilliseconds / Writes, Better.Lower),
                new("highest RSS MB", highestMB, Better.Lower),
                new("disk MB", server.DiskMB, Better.Lower),
            ],
            errors);
    }
}
