using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Compares reads and writes by 64 clients with and without password authentication.</summary>
internal sealed class AuthWorkload(TimeSpan duration) : BenchWorkload("auth64")
{
    private const int Clients = 64;

    public override Measurement Measure(BenchTarget target)
    {
        using var noAuth = target.StartPrepared();
        using var withAuth = V2AuthSetup.Start(target);
        var errors = 0L;
        Rate(withAuth, () => Get().WithBasicAuth(V2AuthSetup.User)); // Warm up the JIT, as was done for the other server.
        var (getAs, getShare, getCpu) = Compare(Get);
        var (putAs, putShare, putCpu) = Compare(Put);
        return new Measurement(
            [
                new("GET/s with a password", getAs, Better.Higher),
                new("share of GET/s without", getShare, Better.Higher),
                new("CPU us of a GET for it", getCpu, Better.Lower),
                new("PUT/s with a password", putAs, Better.Higher),
                new("share of PUT/s without", putShare, Better.Higher),
                new("CPU us of a PUT for it", putCpu, Better.Lower),
            ],
            errors);

        (double Rate, double Share, double MoreCpu) Compare(Func<V2RequestTemplate> template)
        {
            var pairs = Alternation.Run(
                () => Rate(noAuth, template), () => Rate(withAuth, () => template().WithBasicAuth(V2AuthSetup.User)));
            return (
                pairs.Median(static pair => pair.With.Rate), pairs.Median(static pair => pair.With.Rate / pair.Without.Rate),
                pairs.Median(static pair => pair.With.Cpu - pair.Without.Cpu));
        }

        // Returns the request rate and the CPU time per request in microseconds.
        (double Rate, double Cpu) Rate(BenchServer server, Func<V2RequestTemplate> template)
        {
            var cpu = server.Cpu;
            var result = ClosedLoop.Run(
                server.Endpoint, Clients, template, KeySource.Random(BenchTarget.PreparedKeys), duration);
            errors += result.ErrorCount;
            return (result.RequestsPerSecond, (server.Cpu - cpu).TotalMicroseconds / result.Latencies.Count);
        }
    }

    private static V2RequestTemplate Get() => V2RequestTemplate.Get(BenchTarget.Prefix, query: "");

    private static V2RequestTemplate Put() => V2RequestTemplate.Put(BenchTarget.Prefix, BenchTarget.ValueBytes);
}
