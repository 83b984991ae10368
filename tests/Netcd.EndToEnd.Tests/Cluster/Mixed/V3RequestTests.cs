using Netcd.EndToEnd.Tests.Cluster.Running;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>v3 requests in mixed clusters of etcd and netcd.</summary>
[Collection(ClusterCollection.Name)]
public sealed class V3RequestTests
{
    [Fact]
    public async Task No_op_requests_are_skipped_also_during_replay()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, TestServers.Netcd, TestServers.Netcd] });
        var (etcd, restarted) = (cluster.Members[0], cluster.Members[1]);
        await EtcdctlAsync(etcd, "alarm", "list");
        await EtcdctlAsync(etcd, "del", "nothing");
        await EtcdctlAsync(etcd, "endpoint", "health");
        await EtcdctlAsync(etcd, "compact", "1"); // An etcd with --auto-compaction-retention sends this automatically.
        await EtcdctlAsync(etcd, "auth", "enable"); // As sent by a user who forgot ETCDCTL_API=2.
        await EtcdctlAsync(etcd, "auth", "disable");
        await EtcdctlAsync(etcd, "user", "delete", "nobody");

        await restarted.PutAsync("/k", "before");
        await restarted.KillAsync();
        restarted.Launch();
        await restarted.WaitUntilHealthyAsync();
        await restarted.PutAsync("/k", "after");
        foreach (var member in cluster.Members)
        {
            await member.WaitForAsync("/k", "after");
        }
    }

    [Fact]
    public async Task Netcd_rejects_the_first_v3_write_but_stores_what_etcd_writes()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, TestServers.Netcd] });
        var (etcd, netcd) = (cluster.Members[0], cluster.Members[1]);
        var refused = await EtcdctlAsync(netcd, "put", "k", "v");
        Assert.Contains("etcdserver: not capable: member ", refused.Errors, StringComparison.Ordinal);
        Assert.Contains("is an etcd", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await EtcdctlAsync(netcd, "alarm", "list")).Status); // This writes nothing, and neither does a health check.

        await EtcdctlAsync(etcd, "put", "k", "v");
        Assert.Equal("k\nv\n", (await EtcdctlAsync(netcd, "get", "k")).Output);
    }

    [Fact]
    public async Task V3_keys_from_an_etcd_snapshot_survive_a_restart_of_netcd()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            SnapshotCatchUp.Options([TestServers.Etcd, TestServers.Etcd, TestServers.Netcd]));
        var (etcd, netcd) = (cluster.Members[0], cluster.Members[2]);
        await EtcdctlAsync(etcd, "put", "k", "v");

        await SnapshotCatchUp.AssertCatchesUpAsync(cluster, netcd);

        Assert.Equal("k\nv\n", (await EtcdctlAsync(netcd, "get", "k")).Output);
        Assert.Equal(await HashAsync(etcd), await HashAsync(netcd));
    }

    [Fact]
    public async Task A_netcd_does_not_join_a_cluster_that_holds_v3_keys()
    {
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions { Programs = [TestServers.Etcd] });
        await EtcdctlAsync(cluster.Members[0], "put", "k", "v");

        var joining = await cluster.AddAsync(TestServers.Netcd);

        Assert.NotEqual(0, await joining.WaitForExitAsync());
        Assert.Contains("the cluster holds keys of the v3 API (revision 2", joining.Log, StringComparison.Ordinal);
        Assert.Contains("--allow-v3-keys", joining.Log, StringComparison.Ordinal);
    }

    /// <summary>Returns the hash of the keys at their first revision.</summary>
    private static async Task<string> HashAsync(ProcessMember member) =>
        (await EtcdctlAsync(member, "endpoint", "hashkv", "--rev", "2")).Output.Split(", ")[1];

    /// <summary>
    /// Runs etcdctl and does not check the result: compacting a compacted revision fails, but still goes through the log.
    /// </summary>
    private static Task<ChildProcess.ExitResult> EtcdctlAsync(ProcessMember member, params string[] arguments) => ChildProcess.RunAsync(
        "/usr/bin/etcdctl",
        ["--endpoints", member.Options.ClientUrl, .. arguments],
        new Dictionary<string, string> { ["ETCDCTL_API"] = "3" });
}
