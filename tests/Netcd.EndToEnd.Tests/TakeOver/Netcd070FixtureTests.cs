using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd070FixtureTests() : ArchivingReleaseFixtureTests("netcd-fb7f0528-v3")
{
    [Fact]
    public async Task Restored_members_keep_the_clusters_that_they_came_from_and_the_digest_of_their_users()
    {
        using var joined = ServerProcess.Launch(TestServers.Netcd, RestoredMember("b", peerPort: 28454));
        using var restored = await ServerProcess.StartAsync(TestServers.Netcd, RestoredMember("a", peerPort: 28452));
        await AssertStateAsync(restored, Facts, hasV2: true);

        using var http = new HttpClient();
        var status = await Poll.UntilAsync(
            "it has a sample of its state",
            async () => JsonNode.Parse(await http.GetStringAsync(new Uri($"{restored.Options.PeerUrl}/netcd/members"))) is { } read
                && $"{read["stateSamples"]}".Length > 0 ? read : null,
            static () => "",
            Poll.Deadline);

        Assert.Equal($"{Facts["restored_from"]}", $"{status["restoredFrom"]}");
        Assert.Equal($"{Facts["auth_digest"]}", $"{status["stateSamples"]}".Split(' ')[0].Split(':')[^1]);
    }

    [Fact]
    public async Task Recover_finds_the_quorum_intact_in_a_directory_and_a_report()
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcdctl, ["recover", PathOf("-restored/a"), PathOf(".report.json")], new Dictionary<string, string>());

        Assert.True(run.Status == 0, run.ToString());
        Assert.Contains("a: intact", run.Output, StringComparison.Ordinal);
        Assert.Contains("b: intact", run.Output, StringComparison.Ordinal);
    }
}
