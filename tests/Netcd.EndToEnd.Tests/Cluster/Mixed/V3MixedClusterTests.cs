using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>etcd and netcd in one cluster with v3 data and authentication.</summary>
[Collection(ClusterCollection.Name)]
public sealed class V3MixedClusterTests
{
    [Theory]
    [InlineData("3.5")]
    public async Task Netcd_joins_empty_and_shares_tokens_and_leases_as_follower_and_leader(string version)
    {
        await using var cluster = await StartEtcdsAsync(version);
        var etcd = cluster.Members[0];
        await (await etcd.AsAsync("app")).PutAsync("app/early", "v");

        var netcd = await cluster.AddNetcdAsync();

        var lease = 0;
        foreach (var (leader, follower) in new[] { (etcd, netcd), (netcd, etcd) })
        {
            await cluster.MakeLeaderAsync(leader);
            var withForeignToken = await leader.AsAsync("app") with { Server = follower.Options };
            Assert.Equal("v", await withForeignToken.GetAsync("app/early"));
            await withForeignToken.CallAsync("lease/grant", $$"""{"ID":{{++lease}},"TTL":3}""");
            await withForeignToken.PutAsync("app/leased", "v", lease);
            await Poll.UntilAsync(
                "the lease expires", async () => await withForeignToken.GetAsync("app/leased") is null ? "yes" : null, cluster.LogTails);
            await cluster.AssertIdenticalAsync(version);
        }

        var root = await netcd.AsAsync("root");
        await root.CallAsync("auth/status"); // etcd 3.4 would panic at an entry for it.
        await root.CallAsync("auth/user/add", V3GatewayClient.Login("late", "late"));
        await etcd.AsAsync("late");
        var withoutPassword = await new V3GatewayClient(etcd.Options).SendAsync("auth/authenticate", V3GatewayClient.Login("late", ""));
        Assert.Equal(400, withoutPassword.Status);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task Netcd_joins_etcd_34_too() => Netcd_joins_empty_and_shares_tokens_and_leases_as_follower_and_leader("3.4");

    [Theory]
    [InlineData("3.5")]
    public async Task Snapshots_carry_keys_and_users_in_both_directions(string version)
    {
        var etcd = SecuredCluster.Etcd(version);
        await using var cluster = await ProcessCluster.StartAsync(
            SnapshotCatchUp.Options([etcd, etcd, TestServers.Netcd]) with { ExtraFlags = SecuredCluster.Flags, HasUsers = true });
        await (await cluster.Members[0].AsAsync("app")).PutAsync("app/k", "v");

        await SnapshotCatchUp.AssertCatchesUpAsync(cluster, cluster.Members[2]);
        await Poll.UntilAsync(
            $"the cluster version is {version}",
            async () => $"{(await cluster.Members[2].TryReadAsync("/version"))?["etcdcluster"]}" == $"{version}.0" ? version : null,
            cluster.LogTails);
        await cluster.AssertIdenticalAsync(version);

        await cluster.Members[0].StopAsync();
        cluster.Members[0].LaunchAs(TestServers.Netcd);
        await cluster.WaitUntilHealthyAsync();
        await SnapshotCatchUp.AssertCatchesUpAsync(cluster, cluster.Members[1]);
        await cluster.AssertIdenticalAsync(version);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task Snapshots_of_etcd_34_do_so_too() => Snapshots_carry_keys_and_users_in_both_directions("3.4");

    /// <summary>etcd 3.4.23 applies what later releases reject.</summary>
    [Fact]
    public async Task Netcd_applies_what_an_older_etcd_applies_also_at_a_replay_and_after_the_etcds_have_left()
    {
        await using var cluster = await StartEtcdsAsync("3.4");
        var netcd = await cluster.AddNetcdAsync();
        var etcd = cluster.Members[0];
        var (root, app) = (await etcd.AsAsync("root"), await etcd.AsAsync("app"));
        var nested = $$$"""{"success":[{"request_txn":{"success":[{"request_put":{{{V3Json.Key("secret").ToJsonString()}}} }]}}]}""";
        var atFuture = """{"success":[{"request_put":{"key":"eA=="}},{"request_range":{"key":"eA==","revision":999}}]}""";

        Assert.Equal(403, (await (app with { Server = netcd.Options }).SendAsync("kv/txn", nested)).Status);
        Assert.Equal(400, (await (root with { Server = netcd.Options }).SendAsync("kv/txn", atFuture)).Status);
        await app.CallAsync("kv/txn", nested);
        await root.CallAsync("auth/role/grant", V3Gateway.Permission("app", "z", "a"));
        await cluster.AssertIdenticalAsync("3.4");
        Assert.Null(await root.GetAsync("x"));
        await netcd.WaitForLogAsync("despite the error PermissionDenied");

        await netcd.KillAsync();
        netcd.Launch();
        await cluster.WaitUntilHealthyAsync();
        await cluster.AssertIdenticalAsync("3.4");

        foreach (var old in cluster.Members.Take(2))
        {
            await (await netcd.AsAsync("root")).CallAsync("cluster/member/remove", $$"""{"ID":"{{Convert.ToUInt64(old.Id, 16)}}"}""");
            cluster.Forget(old);
            await cluster.WaitUntilHealthyAsync();
        }

        await cluster.AddNetcdAsync();
        await cluster.AssertIdenticalAsync("3.4");
    }

    private static Task<ProcessCluster> StartEtcdsAsync(string version) => ProcessCluster.StartAsync(
        ProcessClusterOptions.Of(SecuredCluster.Etcd(version), members: 2) with { ExtraFlags = SecuredCluster.Flags, HasUsers = true });
}
