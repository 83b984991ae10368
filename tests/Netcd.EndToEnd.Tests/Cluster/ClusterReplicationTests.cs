using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>A write through any member is readable on every member.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ClusterReplicationTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task A_write_through_any_member_is_read_at_every_member(int members)
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members));

        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task A_streaming_watch_on_a_follower_survives_a_leader_crash()
    {
        const int EventsEach = 20;
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        var leader = await cluster.LeaderAsync();
        var followers = await cluster.FollowersAsync();
        await using var stream = await V2StreamingWatch.OpenAsync(followers[0], "/streamed");

        await WriteAsync(followers[1], from: 0);
        await leader.KillAsync();
        await cluster.LeaderAsync();
        await WriteAsync(followers[1], from: EventsEach);

        Assert.Equal(Enumerable.Range(0, 2 * EventsEach).Select(i => $"{i}"), await stream.ReadValuesAsync(2 * EventsEach));

        static async Task WriteAsync(ProcessMember member, int from)
        {
            for (var i = from; i < from + EventsEach; i++)
            {
                await member.PutAsync("/streamed/key", $"{i}");
            }
        }
    }

    [Fact]
    public async Task A_quorum_read_at_any_member_sees_the_last_write()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        for (var i = 0; i < 30; i++)
        {
            await cluster.Members[i % 3].PutAsync("/read", $"{i}");

            var response = await cluster.Members[(i + 1) % 3].GetAsync("/v2/keys/read?quorum=true");

            Assert.Contains($"\"value\":\"{i}\"", response.Body, StringComparison.Ordinal);
        }
    }
}
