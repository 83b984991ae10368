using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Restarts a follower that was down while the keys were written. Measures the time until it has the last key, and the leader's PUT
/// latency meanwhile. With more than 100,000 keys, the follower needs a snapshot.
/// </summary>
internal sealed class CatchUpWorkload(string name, IKeyApi api, int keyCount) : BenchWorkload(name)
{
    private const string Prefix = "catchup";

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = api.Resolve(target).StartCluster();
        api.WaitUntilWritable(cluster.Leader);
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        follower.Kill();
        var fill = api.Fill(leader, Prefix, keyCount);
        Thread.Sleep(SettleTime);

        using var puts = api.StartFixedRatePuts(leader);
        var restarted = Stopwatch.GetTimestamp();
        follower.Restart();
        api.WaitForKey(follower, Prefix, keyCount - 1, localRead: true);
        var elapsed = Stopwatch.GetElapsedTime(restarted);
        puts.Stop();
        return new Measurement(
            [
                new("ms until it has all", elapsed.TotalMilliseconds, Better.Lower),
                new($"longest {api.PutName} ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
            ],
            fill.ErrorCount + puts.ErrorCount);
    }
}
