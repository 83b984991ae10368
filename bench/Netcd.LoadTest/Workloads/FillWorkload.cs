using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Measures fixed-rate PUTs, including during snapshots, while 64 clients fill an empty store. Then sends SIGKILL and measures the time
/// until the last key is readable again.
/// </summary>
internal sealed class FillWorkload(string name, IKeyApi api, int keyCount) : BenchWorkload(name)
{
    private const string Prefix = "fill";

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = api.Resolve(target).Start();
        api.WaitUntilWritable(server);
        using var puts = api.StartFixedRatePuts(server);
        var rssBefore = server.RssMB;
        var cpuBefore = server.Cpu;
        var fill = api.Fill(server, Prefix, keyCount);
        var cpu = server.Cpu - cpuBefore;
        var loadedRssMB = server.RssMB;
        puts.Stop();
        Thread.Sleep(SettleTime); // Let a running snapshot and the garbage collector finish.

        var rssMB = server.RssMB;
        var diskMB = server.DiskMB;
        var killed = Stopwatch.GetTimestamp();
        server.Kill();
        server.Restart();
        api.WaitForKey(server, Prefix, keyCount - 1, localRead: false);
        var recovery = Stopwatch.GetElapsedTime(killed);
        return new Measurement(
            [
                new("requests/s", fill.RequestsPerSecond, Better.Higher),
                new("server CPU us/request", cpu.TotalMicroseconds / keyCount, Better.Lower),
                new($"longest {api.PutName} ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("RSS MB under load", loadedRssMB, Better.Lower),
                new("RSS MB", rssMB, Better.Lower),
                new("memory bytes/key", (rssMB - rssBefore) * 1e6 / keyCount, Better.Lower),
                new("disk MB", diskMB, Better.Lower),
                new("recovery ms", recovery.TotalMilliseconds, Better.Lower),
            ],
            fill.ErrorCount + puts.ErrorCount);
    }
}
