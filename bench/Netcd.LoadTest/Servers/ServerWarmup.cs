using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Servers;

/// <summary>Loads keys into a server and warms it up, so that JIT compilation is done.</summary>
internal static class ServerWarmup
{
    private const int Clients = 64;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    public static void RunV2(BenchServer server)
    {
        static V2RequestTemplate Put() => V2RequestTemplate.Put(BenchTarget.Prefix, BenchTarget.ValueBytes);
        static V2RequestTemplate Get() => V2RequestTemplate.Get(BenchTarget.Prefix, query: "");
        ClosedLoop.Run(server.Endpoint, Clients, Put, KeySource.EachOnce(BenchTarget.PreparedKeys), TimeSpan.MaxValue);
        ClosedLoop.Run(server.Endpoint, Clients, Put, KeySource.Random(BenchTarget.PreparedKeys), WarmUp);
        ClosedLoop.Run(server.Endpoint, Clients, Get, KeySource.Random(BenchTarget.PreparedKeys), WarmUp);
    }

    public static void RunV3(BenchServer server)
    {
        static GrpcCallTemplate Put() => V3CallTemplates.Put(BenchTarget.Prefix, BenchTarget.ValueBytes);
        static GrpcCallTemplate Get() => V3CallTemplates.Get(BenchTarget.Prefix, isSerializable: false);
        server.WaitFor(Put(), key: 0);
        Run(Put, KeySource.EachOnce(BenchTarget.PreparedKeys), TimeSpan.MaxValue);
        Run(Put, KeySource.Random(BenchTarget.PreparedKeys), WarmUp);
        Run(Get, KeySource.Random(BenchTarget.PreparedKeys), WarmUp);

        void Run(Func<GrpcCallTemplate> template, KeySource keys, TimeSpan duration) =>
            ClosedLoop.RunGrpc(server.Endpoint, Clients, concurrency: 1, template, keys, duration);
    }
}
