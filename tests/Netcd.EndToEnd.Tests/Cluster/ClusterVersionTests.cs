using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>What clients and peers are told, and what the cluster version decides.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ClusterVersionTests
{
    [Fact]
    public async Task The_flag_raises_a_cluster_for_good_and_that_changes_three_responses()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        var client = new V3GatewayClient(options);
        foreach (var (flags, isEtcd35) in new (string[], bool)[] { ([], false), (["--dialect=3.5"], true), ([], true) })
        {
            using var server = await ServerProcess.StartAsync(TestServers.Netcd, options with { Extra = flags });
            using var peer = await RawConnection.OpenAsync(options.Address, options.PeerPort);

            var (release, cluster) = isEtcd35 ? ("3.5.33", "3.5.0") : ("3.4.23", "3.4.0");
            Assert.Equal($$"""{"etcdserver":"3.5.33","etcdcluster":"{{cluster}}"}""", (await server.GetAsync("/version")).Body);
            Assert.Equal(
                $$"""{"etcdserver":"{{release}}","etcdcluster":"{{cluster}}"}""",
                (await peer.ExchangeAsync(RawRequest.Get("/version"))).Body);
            Assert.Equal(isEtcd35 ? """{"health":"true","reason":""}""" : """{"health":"true"}""", (await server.GetAsync("/health")).Body);
            Assert.Equal(isEtcd35 ? 400 : 412, (await client.SendAsync("auth/enable", "{}")).Status);
            Assert.Equal(isEtcd35, (await client.CallAsync("maintenance/alarm"))["header"] is not null);
            await server.StopAsync();
        }
    }

    [Fact]
    public async Task A_cluster_rises_when_its_only_etcd_is_upgraded()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Netcd, TestServers.Etcd, TestServers.Netcd] });
        var etcd = cluster.Members[1];
        await WaitForVersionAsync(etcd, "3.4.0");

        await etcd.StopAsync();
        etcd.LaunchAs(ServerProgram.Etcd35);

        await WaitForVersionAsync(cluster.Members[0], "3.5.0");
        await WaitForVersionAsync(etcd, "3.5.0");
    }

    private static Task<string> WaitForVersionAsync(ProcessMember member, string version) => Poll.UntilAsync(
        $"{member.Name} knows version {version}",
        async () => $"{(await member.TryReadAsync("/version"))?["etcdcluster"]}" == version ? "yes" : null,
        member.LogTail);
}
