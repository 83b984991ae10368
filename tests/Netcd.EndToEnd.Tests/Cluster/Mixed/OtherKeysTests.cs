using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Only the member whose keys differ from a quorum's locks its clients out, whatever the other members run.</summary>
[Collection(ClusterCollection.Name)]
public sealed class OtherKeysTests
{
    [Fact]
    public Task Beside_an_etcd_and_a_netcd() => RunAsync(TestServers.Netcd);

    [Fact]
    [Trait("Tier", "Release")]
    public Task Beside_an_etcd_and_the_last_release() => RunAsync(NetcdRelease.BuildLast().Server);

    private static async Task RunAsync(ServerProgram netcd)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, TestServers.Etcd, netcd] });
        var (odd, sound) = (cluster.Members[0], cluster.Members[2]);

        // The etcd that is asked rejects a transaction with a future range, while the other members apply its put.
        Assert.Null(await odd.TryCallAsync(
            "kv/txn", """{"success":[{"request_range":{"key":"aw==","revision":99}},{"request_put":{"key":"eA=="}}]}"""));

        // Only its own next write stores that it has passed the transaction. Otherwise netcd would replay that, and not differ.
        await odd.PutV3Async("k", "at different revisions");
        await odd.StopAsync();
        odd.LaunchAs(TestServers.Netcd);

        await odd.WaitForLogAsync("a quorum of members has other keys");
        await AssertLockedOutAsync();
        await odd.KillAsync();
        odd.Launch();
        await odd.WaitForLogAsync("found before this start");
        await AssertLockedOutAsync();

        var doctor = await ChildProcess.RunAsync(
            TestServers.Netcdctl, ["--endpoints", sound.Options.ClientUrl, "doctor", "--dial-timeout=30s", "--command-timeout=60s"],
            new Dictionary<string, string>());
        Assert.True(doctor.Output.Contains("NetcdKeysDiffer", StringComparison.OrdinalIgnoreCase), $"{doctor}");

        // It still votes.
        await cluster.Members[1].KillAsync();
        await Poll.UntilAsync("a write", () => sound.TryCallAsync("kv/put", """{"key":"aw=="}"""), cluster.LogTails, Poll.Deadline);
        Assert.DoesNotContain("a quorum of members has other keys", sound.Log, StringComparison.Ordinal);

        async Task AssertLockedOutAsync()
        {
            await Poll.UntilAsync("it is alive", () => odd.TryReadAsync("/version"), odd.LogTail, Poll.Deadline);
            Assert.Equal(200, (await odd.GetAsync("/livez")).Status);
            Assert.Equal((503, 503), ((await odd.GetAsync("/readyz")).Status, (await odd.GetAsync("/health")).Status));
            Assert.NotNull(await Record.ExceptionAsync(() => odd.CallAsync("kv/range", """{"key":"aw==","serializable":true}""")));
            Assert.NotNull(await Record.ExceptionAsync(() => odd.GetAsync("/v2/keys/")));
            await sound.PutV3Async("k", "still served");
        }
    }
}
