using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>
/// A filled server takes a snapshot every few seconds, while paced puts are timed. netcd writes all keys each time; etcd changes its
/// database in place, and has no checkpoint to time.
/// </summary>
internal sealed class CheckpointWorkload(V3Keys api, int keyCount) : Workload("v3checkpoint")
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);

    public override Measurement Measure(Contender contender)
    {
        using var server = contender.V3.Start();
        api.WaitUntilItWrites(server);
        var fill = api.Fill(server, "checkpoint", keyCount);
        server.MoreFlags = "--snapshot-count 100";
        server.KillAndRestart();
        api.WaitUntilItWrites(server);

        using var puts = api.StartPacedPuts(server);
        var checkpoint = LongestLifeOf(Path.Combine(server.Folder, "data/member/snap/tmpdb"));
        puts.Stop();
        return new Measurement(
            [
                new("longest checkpoint ms", checkpoint.TotalMilliseconds, Better.Lower),
                new("longest put ms", puts.Latencies.Ms(percent: 100), Better.Lower),
            ],
            fill.ErrorCount + puts.ErrorCount);
    }

    private static TimeSpan LongestLifeOf(string file)
    {
        TimeSpan longest = default, missedAt = default;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed is var now && now < Duration; Thread.Sleep(millisecondsTimeout: 5))
        {
            missedAt = File.Exists(file) ? missedAt : now;
            longest = now - missedAt > longest ? now - missedAt : longest;
        }

        return longest;
    }
}
