using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>What the followers and clients of a leader see when its process exits.</summary>
public sealed class LeaderExitTests
{
    private const string Suspicion = "refuses connections; an election starts early";

    [Fact]
    public async Task A_killed_netcd_leader_is_suspected_and_a_killed_etcd_is_not()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, TestServers.Netcd, TestServers.Netcd] });
        var (etcd, leader, follower) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await cluster.MakeLeaderAsync(etcd);
        await etcd.KillAsync();
        await cluster.LeaderAsync();
        Assert.DoesNotContain(Suspicion, leader.Log + follower.Log, StringComparison.Ordinal);

        etcd.Launch();
        await cluster.WaitUntilHealthyAsync();
        await cluster.MakeLeaderAsync(leader);
        await leader.KillAsync();

        await follower.WaitForLogAsync($"leader {leader.Id} {Suspicion}");
        await (await cluster.LeaderAsync()).PutAsync("/goes", "on");
    }

    [Fact]
    public async Task A_v2_write_that_is_lost_with_the_leader_is_proposed_again_unless_its_client_has_disconnected()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with { ExtraFlags = ["--election-timeout=5000"] });
        var leader = await cluster.LeaderAsync();
        var follower = (await cluster.FollowersAsync())[0];
        await follower.PutAsync("/ready", "1");
        leader.Pause();
        var patient = follower.PutAsync("/patient", "1");
        using (var connection = await RawConnection.OpenAsync(follower.Options.ClientPort))
        {
            await connection.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/abandoned", "value=1").Bytes);
            await Poll.UntilAsync("both writes wait", CountPendingAsync, follower.LogTail);
        }

        await leader.KillAsync();

        await patient;
        Assert.Equal(404, (await follower.GetAsync("/v2/keys/abandoned?quorum=true")).Status);

        async Task<string?> CountPendingAsync() =>
            (await follower.GetAsync("/metrics")).Body.Contains("_server_proposals_pending 2\n", StringComparison.Ordinal) ? "" : null;
    }

    [Fact]
    public async Task A_stopping_leader_serves_its_clients_during_the_transfer()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with { ExtraFlags = ["--election-timeout=5000"] });
        var leader = await cluster.LeaderAsync();
        var followers = (await cluster.FollowersAsync()).ToList();
        followers.ForEach(follower => follower.Pause()); // The transfer waits for them.

        var stopped = leader.StopAsync();
        await leader.WaitForLogAsync("starts leadership transfer");

        Assert.Equal(200, (await leader.GetAsync("/version")).Status);
        followers.ForEach(follower => follower.Resume());
        Assert.Equal(143, await stopped);
    }
}
