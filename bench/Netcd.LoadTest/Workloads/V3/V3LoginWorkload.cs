using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Measures repeated logins and reads by 16 clients: alone, and while 256 others guess passwords.</summary>
internal sealed class V3LoginWorkload(TimeSpan duration) : BenchWorkload("v3login")
{
    private const int Clients = 16;
    private const int Guessers = 256;

    public override Measurement Measure(BenchTarget target)
    {
        var (started, token) = V3AuthSetup.Start(target);
        using var server = started;
        var (logins, reads) = (Run(Clients, V3AuthSetup.Login), Run(Clients, Get));
        var (loginsBeside, readsBeside) = (RunBesideGuessers(V3AuthSetup.Login), RunBesideGuessers(Get));
        return new Measurement(
            [
                new("logins/s", logins.RequestsPerSecond, Better.Higher),
                new("logins/s beside guessers", loginsBeside.RequestsPerSecond, Better.Higher),
                new("login p99 ms beside guessers", loginsBeside.Latencies.PercentileMs(percent: 99), Better.Lower),
                new("ranges/s", reads.RequestsPerSecond, Better.Higher),
                new("ranges/s beside guessers", readsBeside.RequestsPerSecond, Better.Higher),
                new("range p99 ms beside guessers", readsBeside.Latencies.PercentileMs(percent: 99), Better.Lower),
            ],
            logins.ErrorCount + reads.ErrorCount + loginsBeside.ErrorCount + readsBeside.ErrorCount);

        GrpcCallTemplate Get() => V3CallTemplates.Get(BenchTarget.Prefix, isSerializable: false).WithToken(token);

        ClosedLoopResult Run(int clientCount, Func<GrpcCallTemplate> template) => ClosedLoop.RunGrpc(
            server.Endpoint, clientCount, concurrency: 1, template, KeySource.Random(BenchTarget.PreparedKeys), duration);

        ClosedLoopResult RunBesideGuessers(Func<GrpcCallTemplate> template)
        {
            var guessing = Task.Run(() => Run(Guessers, static () => V3CallTemplates.Authenticate(V3AuthSetup.User, CallKey.Digits)));
            var result = Run(Clients, template);
            guessing.Wait();
            return result;
        }
    }
}
