using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

public sealed class Netcd030FixtureTests() : ArchivingReleaseFixtureTests("netcd-e55fc8d4-v3")
{
    [Fact]
    public Task A_salvaged_directory_opens() => A_directory_opens("-salvaged");

    [Fact]
    public async Task The_damaged_value_is_found()
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcdctl, ["verify", "--data-dir", PathOf("-damaged")], new Dictionary<string, string>());

        Assert.Equal(5, run.Status);
        Assert.Contains("revision 64, with the key \"notice\"", run.Output + run.Errors, StringComparison.Ordinal);
    }
}
