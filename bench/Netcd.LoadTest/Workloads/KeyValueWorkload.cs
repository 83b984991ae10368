using System.Net;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Closed-loop reads or writes of random keys.</summary>
/// <param name="name">The workload's name.</param>
/// <param name="api">The API that the clients use.</param>
/// <param name="run">Runs the clients with the given keys.</param>
internal sealed class KeyValueWorkload(string name, IKeyApi api, Func<IPEndPoint, KeySource, ClosedLoopResult> run)
    : BenchWorkload(name)
{
    public override Measurement Measure(BenchTarget target)
    {
        var server = api.Resolve(target).Shared;
        var cpuBefore = server.Cpu;
        var result = run(server.Endpoint, KeySource.Random(BenchTarget.PreparedKeys));
        var cpu = server.Cpu - cpuBefore;
        return new Measurement(
            [
                new("requests/s", result.RequestsPerSecond, Better.Higher),
                new("server CPU us/request", cpu.TotalMicroseconds / result.Latencies.Count, Better.Lower),
                new("p99 ms", result.Latencies.PercentileMs(percent: 99), Better.Lower),
                new("p99.9 ms", result.Latencies.PercentileMs(percent: 99.9), Better.Lower),
                new("RSS MB", server.RssMB, Better.Lower),
            ],
            result.ErrorCount);
    }
}
