using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What etcd-operator sets and calls. It grows a cluster from one member, and adds each learner before its pod exists.</summary>
public sealed class EtcdOperatorTests
{
    /// <summary>A standby stays a learner, so the test sees what the operator may see of one.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cluster_grows_and_shrinks_whoever_promotes_first(bool isStandby)
    {
        using var site = new InstallerSite("3.6") { HasTls = false };
        var (first, second) = (site.AddNode("store-0"), site.AddNode("store-1"));
        Launch(first, [first], isStandby);
        await first.WaitUntilHealthyAsync();
        var revision = $"{(await first.PutAsync("key"))["header"]?["revision"]}";

        var learner = await first.AddLearnerAsync(second);
        Launch(second, [first, second], isStandby);
        await (isStandby ? Task.CompletedTask : second.WaitUntilHealthyAsync());

        // A member is healthy if it serves a serializable read and its status has no errors. A learner is ready by its revision.
        await second.RetryAsync("kv/range", $$"""{"key":"{{V3Gateway.Base64("health")}}","serializable":true}""");
        var status = await second.StatusAsync();
        Assert.Null(status["errors"]);
        Assert.Equal((isStandby, "3.6.14"), (status["isLearner"] is not null, $"{status["version"]}"));
        Assert.Equal(revision, $"{status["header"]?["revision"]}");
        Assert.Equal($"{(await first.StatusAsync())["header"]?["member_id"]}", $"{status["leader"]}");
        await first.RetryAsync("cluster/member/promote", learner);
        await second.WaitUntilHealthyAsync();

        await first.CallAsync("cluster/member/remove", $$"""{"ID":"{{status["header"]?["member_id"]}}"}""");
        Assert.Equal([first.Name], await first.MemberNamesAsync());
        Assert.StartsWith("{\"level\"", first.Log, StringComparison.Ordinal); // As etcd's.
    }

    private static void Launch(InstallerNode pod, InstallerNode[] all, bool isStandby) => pod.Launch(
        [
            $"--name={pod.Name}", $"--listen-peer-urls={pod.PeerUrl}", $"--listen-client-urls={pod.ClientUrl}",
            $"--initial-advertise-peer-urls={pod.PeerUrl}", $"--advertise-client-urls={pod.ClientUrl}",
            .. isStandby ? Array.Empty<string>() : ["--standby-learners=false"],
        ],
        new Dictionary<string, string>
        {
            ["ETCD_DATA_DIR"] = pod.DataDir,
            ["ETCD_INITIAL_CLUSTER"] = InstallerSite.InitialCluster(all),
            ["ETCD_INITIAL_CLUSTER_STATE"] = all.Length == 1 ? "new" : "existing",
        });
}
