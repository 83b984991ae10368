using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Measures the fan-out of sequential writes to many watchers of one directory.</summary>
internal sealed class WatchWorkload(
    string name, int watcherCount, Func<IPEndPoint, WatcherGroup, IWatcher> watcher, TimeSpan duration)
    : BenchWorkload(name)
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.Start(); // Use a fresh server: reused memory would hide the cost of the watchers.
        server.WaitUntilWritable();
        using var watchers = new WatcherGroup(watcherCount);
        var rssBefore = server.RssMB;
        watchers.Start(() => watcher(server.Endpoint, watchers));
        var rssPerWatcher = (server.RssMB - rssBefore) * 1000 / watcherCount;
        target.Prepare(server);
        watchers.Write(server.Endpoint, WarmUp);

        var cpuBefore = server.Cpu;
        var start = Stopwatch.GetTimestamp();
        var fanOuts = watchers.Write(server.Endpoint, duration);
        var elapsed = Stopwatch.GetElapsedTime(start);
        var cpu = server.Cpu - cpuBefore;
        var events = (double)fanOuts.Count * watcherCount;
        return new Measurement(
            [
                new("events/s", events / elapsed.TotalSeconds, Better.Higher),
                new("to last watcher p50 ms", fanOuts.PercentileMs(percent: 50), Better.Lower),
                new("server CPU us/event", cpu.TotalMicroseconds / events, Better.Lower),
                new("memory kB/watcher", rssPerWatcher, Better.Lower),
            ],
            watchers.ErrorCount);
    }
}
