using Netcd.TestKit.Clusters;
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
        await restarted.RestartAsync();
        await restarted.PutAsync("/k", "after");
        foreach (var member in cluster.Members)
        {
            await member.WaitForAsync("/k", "after");
        }
    }

    [Fact]
    public async Task The_first_v3_write_may_come_from_a_netcd()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, TestServers.Netcd] });

        Assert.Equal("OK\n", (await EtcdctlAsync(cluster.Members[1], "put", "k", "v")).Output);
        Assert.Equal("k\nv\n", (await EtcdctlAsync(cluster.Members[0], "get", "k")).Output);
    }

    /// <summary>
    /// Runs etcdctl and does not check the result: compacting a compacted revision fails, but still goes through the log.
    /// </summary>
    private static Task<ChildProcess.ExitResult> EtcdctlAsync(ProcessMember member, params string[] arguments) =>
        EtcdctlV3.TryRunAsync(member.Options.ClientUrl, arguments);
}
