using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Network partitions: members run but cannot reach each other.</summary>
[Collection(ClusterCollection.Name)]
public sealed class NetworkPartitionTests(ITestOutputHelper output)
{
    private const int WritesPerPhase = 100;

    [Fact]
    public async Task The_majority_stays_available_when_the_leader_is_isolated()
    {
        await using var cluster = await StartAsync();
        await using var load = RecordedLoad.Start(cluster);
        await load.WaitForWritesAsync(WritesPerPhase);
        var leader = await cluster.LeaderAsync();
        load.Record.TakeLongestPause();

        cluster.Network?.Isolate(leader);
        await cluster.LeaderAsync();
        await load.WaitForWritesAsync(WritesPerPhase);
        output.WriteLine($"{load.Record.TakeLongestPause().TotalMilliseconds:F0} ms without an acknowledged write");
        await AssertUnavailableAsync(leader);

        cluster.Network?.Heal();
        await cluster.WaitUntilHealthyAsync();
        await load.WaitForWritesAsync(WritesPerPhase);
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    [Fact]
    public async Task An_isolated_follower_catches_up_after_the_partition_heals()
    {
        await using var cluster = await StartAsync();
        await using var load = RecordedLoad.Start(cluster);
        var follower = (await cluster.FollowersAsync())[0];

        cluster.Network?.Isolate(follower);
        await load.WaitForWritesAsync(WritesPerPhase);
        await AssertUnavailableAsync(follower);

        cluster.Network?.Heal();
        await cluster.WaitUntilHealthyAsync();
        await load.WaitForWritesAsync(WritesPerPhase);
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    [Fact]
    public async Task Without_a_quorum_nothing_is_acknowledged_and_the_cluster_recovers_afterwards()
    {
        await using var cluster = await StartAsync();
        await cluster.Members[0].PutAsync("/before", "1");

        cluster.Network?.Isolate(cluster.Members[0]);
        cluster.Network?.Isolate(cluster.Members[1]);
        await Task.WhenAll(cluster.Members.Select(AssertUnavailableAsync));

        cluster.Network?.Heal();
        await cluster.WaitUntilHealthyAsync();
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task A_leader_that_can_send_but_not_receive_steps_down()
    {
        await using var cluster = await StartAsync();
        await using var load = RecordedLoad.Start(cluster);
        var leader = await cluster.LeaderAsync();
        foreach (var follower in await cluster.FollowersAsync())
        {
            cluster.Network?.Cut(follower, leader);
        }

        leader.IsCutOff = true;
        await Poll.UntilAsync(
            "another leader is elected", async () => await cluster.LeaderAsync() == leader ? null : "yes", cluster.LogTails);
        await load.WaitForWritesAsync(WritesPerPhase);

        cluster.Network?.Heal();
        await cluster.WaitUntilHealthyAsync();
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    private static Task<ProcessCluster> StartAsync() =>
        ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with { HasCuttableLinks = true });

    // The server times out after five seconds plus two election timeouts.
    private static async Task AssertUnavailableAsync(ProcessMember member)
    {
        var write = member.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys/refused-{member.Name}", "value=1"));
        var read = member.GetAsync("/v2/keys/before?quorum=true");
        foreach (var response in new[] { await write, await read })
        {
            Assert.Equal(500, response.Status);
            Assert.Contains("\"errorCode\":300", response.Body, StringComparison.Ordinal);
        }
    }
}
