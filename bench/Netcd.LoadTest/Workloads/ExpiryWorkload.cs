using System.Globalization;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Measures fixed-rate PUTs while many keys expire within one second.</summary>
internal sealed class ExpiryWorkload(int keyCount) : BenchWorkload("ttl")
{
    private const int ValueBytes = 128;
    private const int SetsPerSecondExpected = 10_000; // A lower bound for any machine worth measuring.

    private static readonly TimeSpan LeadTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxExpiryDelay = TimeSpan.FromSeconds(60);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.StartPrepared();
        var due = DateTime.UtcNow + LeadTime + TimeSpan.FromSeconds((double)keyCount / SetsPerSecondExpected);
        var fill = ClosedLoop.Run(
            server.Endpoint, clientCount: 64, () => V2RequestTemplate.PutWithTtl("ttl", ValueBytes),
            (template, key) => template.For(key, ttlSeconds: Math.Max((int)(due - DateTime.UtcNow).TotalSeconds, 1)),
            KeySource.EachOnce(keyCount), TimeSpan.MaxValue);

        Thread.Sleep(Max(due - DateTime.UtcNow - TimeSpan.FromSeconds(2), TimeSpan.Zero));
        using var puts = new FixedRateWriter(server.Endpoint);
        var cpuBefore = server.Cpu;
        var allExpired = WaitUntilExpired(server, due + MaxExpiryDelay);
        var late = DateTime.UtcNow - due;
        var cpu = server.Cpu - cpuBefore;
        puts.Stop();
        return new Measurement(
            [
                new("all gone ms after due", late.TotalMilliseconds, Better.Lower),
                new("longest PUT ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("server CPU us/key", cpu.TotalMicroseconds / keyCount, Better.Lower),
                new("RSS MB", server.RssMB, Better.Lower),
            ],
            fill.ErrorCount + puts.ErrorCount + (allExpired ? 0 : 1));
    }

    private bool WaitUntilExpired(BenchServer server, DateTime deadline)
    {
        using var client = new BlockingHttpClient(server.Endpoint);
        while (DateTime.UtcNow < deadline)
        {
            if (ExpireCount(client.GetText("/v2/stats/store")) >= keyCount)
            {
                return true;
            }

            Thread.Sleep(millisecondsTimeout: 10);
        }

        return false;
    }

    private static int ExpireCount(string statistics)
    {
        const string Name = "\"expireCount\":";
        var start = statistics.IndexOf(Name, StringComparison.Ordinal) + Name.Length;
        var end = statistics.AsSpan(start).IndexOfAny(',', '}') + start;
        return int.Parse(statistics.AsSpan(start, end - start), CultureInfo.InvariantCulture);
    }

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
