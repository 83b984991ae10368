using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3;

/// <summary>Key operations over the v3 API.</summary>
internal sealed class V3KeyApi : IKeyApi
{
    public string PutName => "put";

    public string ListName => "range";

    public BenchTarget Resolve(BenchTarget target) => target.V3;

    public void WaitUntilWritable(BenchServer server) => server.WaitFor(V3CallTemplates.Put("started", valueBytes: 1), key: 0);

    public ClosedLoopResult Fill(BenchServer server, string prefix, int keyCount) => ClosedLoop.RunGrpc(
        server.Endpoint, IKeyApi.Clients, concurrency: 1, () => V3CallTemplates.Put(prefix, BenchTarget.ValueBytes),
        KeySource.EachOnce(keyCount),
        TimeSpan.MaxValue);

    public FixedRateWriter StartFixedRatePuts(BenchServer server) => FixedRateWriter.ForV3(server.Endpoint);

    public ClosedLoopResult ListAll(BenchServer server, string prefix, TimeSpan duration) => ClosedLoop.RunGrpc(
        server.Endpoint, connectionCount: 1, concurrency: 1, () => V3CallTemplates.List(prefix), KeySource.Random(keyCount: 1), duration);

    public void WaitForKey(BenchServer server, string prefix, int key, bool localRead) =>
        server.WaitFor(V3CallTemplates.Get(prefix, isSerializable: localRead), key, BenchTarget.ValueBytes);
}
