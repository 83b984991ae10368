using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Compares puts, transactions and ranges by 64 clients with and without a token.</summary>
internal sealed class V3AuthWorkload(TimeSpan duration) : BenchWorkload("v3auth64")
{
    private const int Clients = 64;

    public override Measurement Measure(BenchTarget target)
    {
        using var open = target.V3.StartPrepared();
        var (server, token) = V3AuthSetup.Start(target);
        using var guarded = server;
        var errors = 0L;
        Metric[] metrics =
        [
            .. Compare("range", static () => V3CallTemplates.Get(BenchTarget.Prefix, isSerializable: false)),
            .. Compare("put", static () => V3CallTemplates.Put(BenchTarget.Prefix, BenchTarget.ValueBytes)),
            .. Compare("txn", static () => V3CallTemplates.Txn(BenchTarget.Prefix, BenchTarget.ValueBytes)),
        ];
        return new Measurement(metrics, errors);

        Metric[] Compare(string name, Func<GrpcCallTemplate> template)
        {
            var pairs = Alternation.Run(() => Rate(open, template), () => Rate(guarded, () => template().WithToken(token)));
            return
            [
                new($"{name}s/s with a token", pairs.Median(static pair => pair.With), Better.Higher),
                new($"share of {name}s/s without", pairs.Median(static pair => pair.With / pair.Without), Better.Higher),
            ];
        }

        double Rate(BenchServer at, Func<GrpcCallTemplate> template)
        {
            var result = ClosedLoop.RunGrpc(
                at.Endpoint, Clients, concurrency: 1, template, KeySource.Random(BenchTarget.PreparedKeys), duration);
            errors += result.ErrorCount;
            return result.RequestsPerSecond;
        }
    }
}
