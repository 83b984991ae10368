using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Starts a server five times on an empty data directory, and measures the time to the first successful PUT.</summary>
/// <param name="duration">One second or less means a smoke test of this program, for which one start is enough.</param>
internal sealed class StartupWorkload(TimeSpan duration) : BenchWorkload("startup")
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    private readonly int _starts = duration > Idle ? 5 : 1; // The election timeout is randomized.

    public override Measurement Measure(BenchTarget target)
    {
        var times = new Latencies();
        var rssMB = 0.0;
        for (var i = 0; i < _starts; i++)
        {
            using var server = target.Start();
            server.WaitUntilWritable();
            times.Add(Stopwatch.GetTimestamp() - server.Cluster.LaunchedAt);
            Thread.Sleep(Idle);
            rssMB = Math.Max(rssMB, server.RssMB);
        }

        return new Measurement(
            [new("first PUT ms", times.PercentileMs(percent: 50), Better.Lower), new("idle RSS MB", rssMB, Better.Lower)],
            ErrorCount: 0);
    }
}
