using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Measures Kubernetes' update of 1 KB values. Each round has a fresh server, because nothing compacts.</summary>
internal sealed class UpdateWorkload(string name, int connectionCount, int concurrency, TimeSpan duration) : BenchWorkload(name)
{
    private const int ValueBytes = 1024;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        server.WaitFor(Put(), key: 0);
        var fill = ClosedLoop.RunGrpc(
            server.Endpoint, connectionCount: 1, concurrency: 64, Put, KeySource.EachOnce(BenchTarget.PreparedKeys), TimeSpan.MaxValue);

        var (cpuBefore, ownCpuBefore) = (server.Cpu, Environment.CpuUsage.TotalTime);
        var result = ClosedLoop.RunGrpc(
            server.Endpoint, connectionCount, concurrency, static () => V3CallTemplates.Update(BenchTarget.Prefix, ValueBytes),
            KeySource.Random(BenchTarget.PreparedKeys), duration);
        var (cpu, ownCpu) = (server.Cpu - cpuBefore, Environment.CpuUsage.TotalTime - ownCpuBefore);
        var count = result.Latencies.Count;
        var failedCompares = result.BodyBytes / ValueBytes > count / 2 ? 1 : 0; // Only a failed compare returns the value.
        return new Measurement(
            [
                new("requests/s", result.RequestsPerSecond, Better.Higher),
                new("server CPU us/request", cpu.TotalMicroseconds / count, Better.Lower),
                new("client CPU us/request", ownCpu.TotalMicroseconds / count, Better.Lower),
                new("p99 ms", result.Latencies.PercentileMs(percent: 99), Better.Lower),
            ],
            fill.ErrorCount + result.ErrorCount + failedCompares);
    }

    private static GrpcCallTemplate Put() => V3CallTemplates.Put(BenchTarget.Prefix, ValueBytes);
}
