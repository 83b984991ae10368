using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Replaces the members of a cluster with v3 data, one by one and under writes.</summary>
[Collection(ClusterCollection.Name)]
public sealed class V3ReplacementTests
{
    private const int WritesBetweenSteps = 20;

    [Theory]
    [InlineData("3.5")]
    public async Task Netcd_replaces_each_etcd_in_place_and_is_replaced_again(string version)
    {
        var etcd = SecuredCluster.Etcd(version);
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(etcd, members: 3) with { ExtraFlags = SecuredCluster.Flags, SnapshotCount = 50 });
        await cluster.Members[0].EnableAuthAsync();
        await using var writer = new V3Writer(cluster, "app");
        var lease = 0;
        foreach (var program in (ServerProgram[])[TestServers.Netcd, etcd])
        {
            foreach (var member in cluster.Members)
            {
                var root = await member.AsAsync("root");
                await root.CallAsync("lease/grant", $$"""{"ID":{{++lease}},"TTL":3600}""");
                var revision = await root.PutAsync($"app/leased-{lease}", "v", lease);
                await root.CallAsync("kv/compaction", $$"""{"revision":{{revision}}}""");
                await writer.WaitForWritesAsync(WritesBetweenSteps);

                await (member == cluster.Members[1] ? member.KillAsync() : member.StopAsync());
                member.LaunchAs(program);
                await cluster.WaitUntilHealthyAsync();

                root = await member.AsAsync("root");
                Assert.Equal("3600", $"{(await root.CallAsync("lease/keepalive", $$"""{"ID":{{lease}}}"""))["result"]?["TTL"]}");
                await root.CallAsync("lease/revoke", $$"""{"ID":{{lease}}}""");
                Assert.Null(await root.GetAsync($"app/leased-{lease}"));
                await cluster.AssertIdenticalAsync(version);
            }
        }

        await writer.AssertNothingLostAsync(await cluster.Members[0].AsAsync("root"));
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task Netcd_replaces_etcd_34_too() => Netcd_replaces_each_etcd_in_place_and_is_replaced_again("3.4");

    /// <summary><c>eng/check.sh upgrade</c> names a released netcd, to which it also rolls back. Otherwise one build restarts.</summary>
    [Fact]
    public async Task A_netcd_cluster_upgrades_member_by_member()
    {
        var older = Environment.GetEnvironmentVariable("NETCD_OLDER_COMMIT") is { Length: > 0 } commit
            ? NetcdRelease.Build(commit).Server
            : TestServers.Netcd;
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(older, members: 3) with { SnapshotCount = 50 });
        await using var v2 = RecordedLoad.Start(cluster);
        await using var v3 = new V3Writer(cluster, user: null);
        ServerProgram[] programs = older == TestServers.Netcd ? [older] : [TestServers.Netcd, older, TestServers.Netcd];
        foreach (var (program, member) in programs.SelectMany(_ => cluster.Members, ValueTuple.Create))
        {
            await Task.WhenAll(v2.WaitForWritesAsync(WritesBetweenSteps), v3.WaitForWritesAsync(WritesBetweenSteps));
            await member.StopAsync();
            member.LaunchAs(program);
            await cluster.WaitUntilHealthyAsync();
            await new V3GatewayClient(member.Options).CallAsync("kv/txn", """{"success":[{"request_put":{"key":"dA=="}}]}""");
        }

        await v2.AssertNothingLostAsync();
        await v3.AssertNothingLostAsync(new V3GatewayClient(cluster.Members[0].Options));
        var hashes = await Task.WhenAll(cluster.Members.Select(static member => new V3GatewayClient(member.Options).HashAsync()));
        Assert.Single(hashes.Distinct());
    }
}
