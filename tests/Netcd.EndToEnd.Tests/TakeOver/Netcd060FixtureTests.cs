using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd060FixtureTests() : ArchivingReleaseFixtureTests("netcd-e47e662e-v3")
{
    [Fact]
    public async Task Restored_members_keep_their_history_ID_and_the_third_takes_it_at_its_first_start()
    {
        using var first = ServerProcess.Launch(TestServers.Netcd, RestoredMember("a", peerPort: 28452));
        using var second = ServerProcess.Launch(TestServers.Netcd, RestoredMember("b", peerPort: 28454));
        using var third = await ServerProcess.StartAsync(TestServers.Netcd, RestoredMember("c", peerPort: 28456));

        ServerProcess[] members = [first, second, third];
        var marker = $"member/history-{Facts["history_ids"]?["restored"]}";
        await Poll.UntilAsync(
            $"each member has {marker}", () => members.All(member => File.Exists(Path.Combine(member.Options.DataDir, marker))));
        await AssertStateAsync(third, Facts, hasV2: false);
    }

    [Fact]
    public async Task Recover_finds_two_histories_in_the_report_and_the_directories_of_a_second_bootstrap()
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcdctl,
            ["recover", PathOf(".report.json"), PathOf("-anew/a"), PathOf("-anew/c")],
            new Dictionary<string, string>());

        Assert.True(run.Status == 5, run.ToString());
        Assert.Contains($"{Facts["history_ids"]?["restored"]}", run.Output, StringComparison.Ordinal);
        Assert.Contains($"{Facts["history_ids"]?["anew"]}", run.Output, StringComparison.Ordinal);
    }
}
