using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Key operations over the v2 API.</summary>
internal sealed class V2KeyApi(int valueBytes) : IKeyApi
{
    public string PutName => "PUT";

    public string ListName => "list";

    public BenchTarget Resolve(BenchTarget target) => target;

    public void WaitUntilWritable(BenchServer server) => server.WaitUntilWritable();

    public ClosedLoopResult Fill(BenchServer server, string prefix, int keyCount) => ClosedLoop.Run(
        server.Endpoint, IKeyApi.Clients, () => V2RequestTemplate.Put(prefix, valueBytes), KeySource.EachOnce(keyCount), TimeSpan.MaxValue);

    public FixedRateWriter StartFixedRatePuts(BenchServer server) => new(server.Endpoint);

    public ClosedLoopResult ListAll(BenchServer server, string prefix, TimeSpan duration) => ClosedLoop.Run(
        server.Endpoint, clientCount: 1, () => V2RequestTemplate.FixedGet($"/v2/keys/{prefix}?recursive=true"),
        KeySource.Random(keyCount: 1), duration);

    public void WaitForKey(BenchServer server, string prefix, int key, bool localRead) =>
        server.WaitFor(V2RequestTemplate.Get(prefix, query: "").For(key).ToArray());
}
