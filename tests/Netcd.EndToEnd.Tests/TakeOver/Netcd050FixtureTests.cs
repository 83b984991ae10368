using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd050FixtureTests() : ArchivingReleaseFixtureTests(Name)
{
    private const string Name = "netcd-6a227c01-v3";

    [Fact]
    public async Task A_recovered_voter_and_its_standby_start()
    {
        using var voter = await StartRecoveredAsync(Name, peerPort: 28452);
        using var standby = await StartRecoveredAsync("standby", peerPort: 28454);

        await AssertStateAsync(voter, Facts, hasV2: true);
    }

    [Fact]
    public void Recover_reads_the_report() =>
        Assert.Contains(Name, ChildProcess.Succeed(TestServers.Netcdctl, "recover", PathOf(".report.json")), StringComparison.Ordinal);

    [Theory]
    [InlineData("-left", 5)]
    [InlineData("-dismissed", 0)]
    public async Task Recover_asks_about_a_timeline_that_was_left_behind_until_it_is_dismissed(string backup, int status)
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcdctl,
            ["recover", PathOf("-anew"), "--backup-url", PathOf(backup), "--backup-key-file", PathOf(".key")],
            new Dictionary<string, string>());

        Assert.True(run.Status == status, run.ToString());
        Assert.Contains($"{Facts["history"]}", run.Output, StringComparison.Ordinal);
    }

    private Task<ServerProcess> StartRecoveredAsync(string member, int peerPort)
    {
        FreePorts.Reserve(peerPort);
        return ServerProcess.StartAsync(
            TestServers.Netcd, new ServerOptions { Name = member, DataDir = PathOf($"-recovered/{member}"), PeerPort = peerPort });
    }
}
