using Netcd.Conformance.V2.Tests.Running;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests;

public sealed class RestartConformanceTests
{
    private static readonly string[] Reads =
    [
        "/v2/keys/?recursive=true&sorted=true",
        "/v2/keys/k3?wait=true&waitIndex=1",
        "/v2/keys/?wait=true&waitIndex=9&recursive=true",
        "/v2/keys/%ff",
        "/v2/keys/absent",
        "/v2/members",
        "/v2/machines",
        "/version",
        "/v2/stats/self",
    ];

    [Theory]
    [InlineData(100_000)]
    [InlineData(7)]
    public async Task A_restarted_member_responds_as_a_restarted_etcd_does(int snapshotCount)
    {
        using var first = await ServerPair.StartAsync([$"--snapshot-count={snapshotCount}"]);
        using (var run = new CorpusRun(first, raftIndexDrifts: true))
        {
            // Write this first, so that the first snapshot contains it. Snapshots are JSON, where these bytes become U+FFFD.
            await run.RunStepAsync(Request(RawRequest.WithForm("PUT", "/v2/keys/%ff", "value=%fe")));
            for (var i = 0; i < 12; i++)
            {
                await run.RunStepAsync(Request(RawRequest.WithForm("PUT", $"/v2/keys/k{i % 5}", $"value={i}")));
            }

            await run.RunStepAsync(Request(RawRequest.WithForm("PUT", "/v2/keys/leased", "value=1&ttl=100000")));
            await run.RunStepAsync(Request(RawRequest.Create("DELETE", "/v2/keys/k0", headers: [], body: null)));
            await run.RunStepAsync(Request(RawRequest.Get("/v2/keys/absent")));
            await run.RunStepAsync(Request(RawRequest.Get("/v2/stats/store")));
            Assert.True(run.Differences.Count == 0, string.Join("\n", run.Differences));
        }

        using var second = await first.RestartAsync();
        using var rerun = new CorpusRun(second, raftIndexDrifts: true);
        // A snapshot stores the current counters, and each server takes it at a different moment.
        foreach (var target in snapshotCount > 1000 ? Reads.Prepend("/v2/stats/store") : Reads)
        {
            await rerun.RunStepAsync(Request(RawRequest.Get(target)));
        }

        Assert.True(rerun.Differences.Count == 0, string.Join("\n", rerun.Differences));
    }

    private static CorpusStep.Exchange Request(RawRequest request) =>
        new(_ => request, System.Text.Encoding.Latin1.GetString(request.Bytes), Times: 1) { Location = "restart" };
}
