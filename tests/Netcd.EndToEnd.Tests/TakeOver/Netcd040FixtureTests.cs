using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

public sealed class Netcd040FixtureTests() : ArchivingReleaseFixtureTests("netcd-6f586e13-v3")
{
    [Fact]
    public async Task A_full_store_starts_from_its_index_and_its_alarm_ends_after_a_compaction()
    {
        var options = new ServerOptions { DataDir = PathOf("-full"), HeapMiB = 64, Extra = ["--quota-backend-bytes=6000000"] };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
        var (full, root) = (Facts["full"]!, await LogInAsync(options));

        await AssertStateAsync(server, full, hasV2: true);
        await Poll.UntilLoggedAsync("revisions from the saved index", () => server.Log);
        Assert.Equal("NOSPACE", $"{(await root.CallAsync("maintenance/alarm"))["alarms"]?[0]?["alarm"]}");
        await root.CallAsync("kv/compaction", $$"""{"revision":{{full["revision"]}},"physical":true}""");
        await Poll.UntilAsync(
            "the alarm ends", async () => (await root.CallAsync("maintenance/alarm"))["alarms"] is null ? "" : null, () => server.Log);
    }

    [Fact]
    public async Task The_limits_file_keeps_a_prefix_full()
    {
        var options = new ServerOptions { DataDir = PathOf(""), Extra = ["--client-limits-file", PathOf(".limits")] };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
        var root = await LogInAsync(options);

        var refused = await root.SendAsync("kv/put", $$"""{"key":"{{Convert.ToBase64String("cart/5"u8)}}"}""");

        Assert.Contains("keys=4 of prefix cart/", refused.Body, StringComparison.Ordinal);
    }

    [Fact]
    public void Recover_reads_the_report() => Assert.Contains(
        "netcd-6f586e13-v3", ChildProcess.Succeed(TestServers.Netcdctl, "recover", PathOf(".report.json")), StringComparison.Ordinal);
}
