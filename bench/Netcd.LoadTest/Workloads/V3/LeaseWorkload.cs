using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Measures fixed-rate puts while 64 streams renew 100,000 leases as fast as they can.</summary>
internal sealed class LeaseWorkload(TimeSpan duration) : BenchWorkload("v3lease100k")
{
    private const int LeaseCount = 100_000;
    private const int LeaseBytes = 8; // Per lease in a LeaseLeases response.
    private const int Clients = 64;
    private const int TtlSeconds = 600;

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.StartPrepared();
        var rssBefore = server.RssMB;
        var grants = ClosedLoop.RunGrpc(
            server.Endpoint, Clients, concurrency: 1, () => V3CallTemplates.Grant(TtlSeconds), KeySource.EachOnce(LeaseCount),
            TimeSpan.MaxValue);
        var rssPerLease = (server.RssMB - rssBefore) * 1e6 / LeaseCount;

        using var puts = FixedRateWriter.ForV3(server.Endpoint);
        var cpuBefore = server.Cpu;
        var renewals = ClosedLoop.Run(
            Clients, (loop, _) => new LeaseKeepAliveClient(loop, server.Endpoint), KeySource.Random(LeaseCount), duration);
        var cpu = server.Cpu - cpuBefore;
        puts.Stop();
        var noneExpired = BlockingGrpcClient.CallOnce(server.Endpoint, V3CallTemplates.ListLeases()) >= LeaseCount * LeaseBytes;
        return new Measurement(
            [
                new("grants/s", grants.RequestsPerSecond, Better.Higher),
                new("renewals/s", renewals.RequestsPerSecond, Better.Higher),
                new("server CPU us/renewal", cpu.TotalMicroseconds / renewals.Latencies.Count, Better.Lower),
                new("longest put ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("memory bytes/lease", rssPerLease, Better.Lower),
            ],
            grants.ErrorCount + renewals.ErrorCount + puts.ErrorCount + (noneExpired ? 0 : 1));
    }
}
