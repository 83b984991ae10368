using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>
/// Measures the fan-out of sequential writes to 10,000 watches on one prefix, spread over the given number of connections.
/// </summary>
internal sealed class PrefixWatchWorkload(string name, int connectionCount, TimeSpan duration) : BenchWorkload(name)
{
    private const int WatchCount = 10_000;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start(); // Use a fresh server: reused memory would hide the cost of the watches.
        var put = V3CallTemplates.Put(WatcherGroup.Directory, WatcherGroup.ValueBytes);
        server.WaitFor(put, key: 0);
        using var watchers = new WatcherGroup(WatchCount);
        var rssBefore = server.RssMB;
        watchers.Start(() => new V3WatchConnection(server.Endpoint, watchers, WatchCount / connectionCount), connectionCount);
        var rssPerWatch = (server.RssMB - rssBefore) * 1000 / WatchCount;
        target.V3.Prepare(server);
        using var writer = new BlockingGrpcClient(server.Endpoint, put);
        watchers.Write(writer, WarmUp);

        var cpuBefore = server.Cpu;
        var start = Stopwatch.GetTimestamp();
        var fanOuts = watchers.Write(writer, duration);
        var elapsed = Stopwatch.GetElapsedTime(start);
        var cpu = server.Cpu - cpuBefore;
        var events = (double)fanOuts.Count * WatchCount;
        return new Measurement(
            [
                new("events/s", events / elapsed.TotalSeconds, Better.Higher),
                new("to last watch p50 ms", fanOuts.PercentileMs(percent: 50), Better.Lower),
                new("server CPU us/event", cpu.TotalMicroseconds / events, Better.Lower),
                new("memory kB/watch", rssPerWatch, Better.Lower),
            ],
            watchers.ErrorCount);
    }
}
