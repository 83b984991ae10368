using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>
/// Measures fixed-rate puts while a filled server takes a snapshot every few seconds. netcd writes all keys each time. etcd updates its
/// database in place, so it has no checkpoint to time.
/// </summary>
internal sealed class CheckpointWorkload(V3KeyApi api, int keyCount) : BenchWorkload("v3checkpoint")
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        api.WaitUntilWritable(server);
        var fill = api.Fill(server, "checkpoint", keyCount);
        server.ExtraFlags = "--snapshot-count 100";
        server.KillAndRestart();
        api.WaitUntilWritable(server);

        using var puts = api.StartFixedRatePuts(server);
        var checkpoint = MeasureMaxFileLifetime(Path.Combine(server.Folder, "data/member/snap/tmpdb"));
        puts.Stop();
        return new Measurement(
            [
                new("longest checkpoint ms", checkpoint.TotalMilliseconds, Better.Lower),
                new("longest put ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
            ],
            fill.ErrorCount + puts.ErrorCount);
    }

    private static TimeSpan MeasureMaxFileLifetime(string file)
    {
        TimeSpan longest = default, lastAbsentAt = default;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed is var now && now < Duration; Thread.Sleep(millisecondsTimeout: 5))
        {
            lastAbsentAt = File.Exists(file) ? lastAbsentAt : now;
            longest = now - lastAbsentAt > longest ? now - lastAbsentAt : longest;
        }

        return longest;
    }
}
