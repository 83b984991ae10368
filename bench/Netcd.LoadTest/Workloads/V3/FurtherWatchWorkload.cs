using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>
/// Measures the memory of 100,000 watches on a server that has 100,000 already. The first ones also pay for the heap's working space.
/// </summary>
internal sealed class FurtherWatchWorkload() : BenchWorkload("v3watchmore")
{
    private const int WatchCount = 100_000;
    private const int ConnectionCount = 10;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start(); // Use a fresh server: reused memory would hide the cost of the watches.
        server.WaitFor(V3CallTemplates.Put(WatcherGroup.Directory, WatcherGroup.ValueBytes), key: 0);
        using WatcherGroup first = new(WatchCount), further = new(WatchCount);
        return new Measurement(
            [new("memory kB/first watch", Add(first), Better.Lower), new("memory kB/further watch", Add(further), Better.Lower)],
            first.ErrorCount + further.ErrorCount);

        double Add(WatcherGroup watchers)
        {
            var rssBefore = server.RssMB;
            watchers.Start(() => new V3WatchConnection(server.Endpoint, watchers, WatchCount / ConnectionCount), ConnectionCount);
            return (server.RssMB - rssBefore) * 1000 / WatchCount;
        }
    }
}
