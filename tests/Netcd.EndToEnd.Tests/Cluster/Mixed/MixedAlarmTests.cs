using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>NOSPACE in a cluster of two netcds and an etcd that leads.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MixedAlarmTests
{
    private static readonly string Put = $$"""{"key":"aw==","value":"{{V3Gateway.Base64(new string('x', 100_000))}}"}""";

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task The_alarm_of_a_netcd_ends_with_its_cause_and_that_of_the_etcd_stays(string version)
    {
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs =
            [
                version == "3.4" ? TestServers.Etcd : ServerProgram.Etcd35,
                TestServers.Netcd with { Arguments = ["--quota-backend-bytes=1000000"] },
                TestServers.Netcd,
            ],
            Configure = static member =>
                member.Name == "n1" ? member with { Extra = [.. member.Extra, "--quota-backend-bytes=4000000"] } : member,
        });
        var (etcd, small, large) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await cluster.MoveLeaderAsync(etcd);

        await FillAsync(small);
        await WaitForRoomAsync(large);
        Assert.False(await HasHadRoomAsync(small));
        await CompactAsync(small);
        await Poll.UntilAsync("the etcd takes a write", () => etcd.TryCallAsync("kv/put", Put), cluster.LogTails);

        await FillAsync(etcd);
        await CompactAsync(etcd);
        await WaitForRoomAsync(small);
        await large.KillAsync();
        large.Launch();
        await WaitForRoomAsync(large); // So the first has had five more seconds to disarm it.
        var alarm = Assert.Single((await small.CallAsync("maintenance/alarm", "{}"))["alarms"]!.AsArray());
        Assert.Equal($"{etcd.V3Id()}", $"{alarm?["memberID"]}");
    }

    private static async Task FillAsync(ProcessMember member)
    {
        for (var puts = 0; await member.TryCallAsync("kv/put", Put) is not null; puts++)
        {
            Assert.InRange(puts, 0, 1000);
        }
    }

    private static async Task CompactAsync(ProcessMember member)
    {
        var revision = (await member.CallAsync("kv/range", """{"key":"eA=="}"""))["header"]?["revision"];
        await member.CallAsync("kv/compaction", $$"""{"revision":"{{revision}}"}""");
    }

    private static Task<string> WaitForRoomAsync(ProcessMember member) =>
        Poll.UntilAsync($"{member.Name} has had room", async () => await HasHadRoomAsync(member) == true ? "" : null, member.LogTail);

    /// <summary>Under an etcd leader, a netcd responds with its own status.</summary>
    private static async Task<bool?> HasHadRoomAsync(ProcessMember member) =>
        (bool?)(await member.TryReadAsync("/netcd/members"))?["v3Room"];
}
