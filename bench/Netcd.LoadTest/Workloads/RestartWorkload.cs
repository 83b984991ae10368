using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Stops all three members gracefully and restarts them. Measures the time until one accepts a write.</summary>
internal sealed class RestartWorkload() : BenchWorkload("restart")
{
    private const int Restarts = 5; // The election timeout is randomized.

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.StartCluster();
        var stops = new Latencies();
        var writes = new Latencies();
        for (var i = 0; i < Restarts; i++)
        {
            var signaled = Stopwatch.GetTimestamp();
            cluster.Stop();
            var started = Stopwatch.GetTimestamp();
            cluster.Launch();
            cluster.WaitUntilAnyWritable();
            stops.Add(started - signaled);
            writes.Add(Stopwatch.GetTimestamp() - started);
        }

        return new Measurement(
            [
                new("ms to next write", writes.PercentileMs(percent: 50), Better.Lower),
                new("longest ms to next write", writes.PercentileMs(percent: 100), Better.Lower),
                new("longest ms to stop", stops.PercentileMs(percent: 100), Better.Lower),
            ],
            ErrorCount: 0);
    }
}
