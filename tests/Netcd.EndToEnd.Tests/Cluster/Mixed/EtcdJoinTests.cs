using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

[Collection(ClusterCollection.Name)]
public sealed class EtcdJoinTests
{
    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task An_etcd_joins_by_a_snapshot_without_a_timeout_and_enforces_its_users(string version)
    {
        var program = SecuredCluster.Etcd(version);
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 1) with { HasUsers = true, ExtraFlags = SecuredCluster.Flags });

        var etcd = await cluster.AddAsRootAsync(program);

        Assert.Contains("restored snapshot", etcd.Log, StringComparison.Ordinal);
        Assert.DoesNotMatch("publish error|failed to publish", etcd.Log);
        await Poll.UntilAsync(
            "it is a voter", () => etcd.TryCallAsync("auth/authenticate", V3GatewayClient.Login("app", "app")), cluster.LogTails);
        var app = await etcd.AsAsync("app");
        await app.PutAsync("app/k", "v");
        Assert.Equal(403, (await app.SendAsync("kv/put", """{"key":"aw=="}""")).Status);
    }
}
