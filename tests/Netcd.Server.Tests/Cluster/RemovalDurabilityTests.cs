using Netcd.Server.Cluster;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

public sealed class RemovalDurabilityTests
{
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task The_last_of_two_members_serves_after_a_power_cut(string survivor)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b");
        var removed = survivor == "a" ? "b" : "a";
        await cluster.TickAsync(100);
        Assert.IsType<MembershipResult.Done>(
            await cluster.TickUntilDoneAsync(cluster[survivor].Changes.RemoveAsync(cluster[removed].Id, isForced: true, default).AsTask()));

        await cluster.CrashAsync(survivor, CrashKind.LoseUnsynced);
        await cluster.StopAsync(removed);
        var member = await cluster.RestartAsync(survivor);

        Assert.Single(member.Cluster.Members);
        await cluster.PutAsync(member, "/k", "v");
    }
}
