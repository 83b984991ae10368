using System.Runtime.InteropServices;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What Talos sets and calls. It gives the initial cluster only to a member whose data directory is empty.</summary>
public sealed class TalosTests
{
    [Fact]
    public async Task A_member_tells_its_id_restarts_without_the_initial_cluster_and_is_recovered_from_a_copy_of_db()
    {
        using var site = new InstallerSite("3.7") { HasHttpPort = true };
        var (node, db) = (site.AddNode("talos-1"), site.Files.Child("db"));
        await StartAsync(site, node, Initial("new", [node]));
        await node.PutAsync("kept");

        Assert.DoesNotMatch("unrecognized|ignoring", node.Log);
        await site.EtcdctlAsync([node], "get", "health");
        var status = await node.StatusAsync();
        Assert.Equal(("3.7.1", "3.7.0"), ($"{status["version"]}", $"{status["storageVersion"]}"));
        var alarms = await node.CallAsync("maintenance/alarm", "{}"); // Talos crashes if this has no header.
        Assert.Equal($"{status["leader"]}", $"{alarms["header"]?["member_id"]}");

        await node.StopAsync(PosixSignal.SIGTERM);
        await StartAsync(site, node, []);
        Assert.Equal($"{status["leader"]}", $"{(await node.StatusAsync())["leader"]}");

        await node.StopAsync(PosixSignal.SIGTERM);
        File.Copy($"{node.DataDir}/member/snap/db", db);
        Directory.Delete($"{node.DataDir}/member", recursive: true);
        ChildProcess.Succeed(
            site.Package.Etcdutl, "snapshot", "restore", db, "--skip-hash-check", "--name", node.Name, "--data-dir", node.DataDir,
            "--initial-cluster", InstallerSite.InitialCluster([node]), "--initial-advertise-peer-urls", node.PeerUrl);
        await StartAsync(site, node, []);
        Assert.True(await node.HasKeyAsync("kept"));
        Assert.Equal("3.7.0", await node.ClusterVersionAsync());
    }

    [Fact]
    public async Task A_learner_joins_and_the_leader_leaves_with_the_errors_that_Talos_knows()
    {
        using var site = new InstallerSite("3.7") { HasHttpPort = true };
        var (first, second) = (site.AddNode("talos-1"), site.AddNode("talos-2"));
        await StartAsync(site, first, Initial("new", [first]));
        var leaving = $$"""{"ID":"{{(await first.StatusAsync())["leader"]}}"}""";

        // After a lost response it adds again, and takes over a learner with its URLs and no name.
        var learner = await first.AddLearnerAsync(second);
        Assert.Equal("etcdserver: Peer URLs already exists", await first.ErrorOfAsync("cluster/member/add", second.AsLearner()));
        Assert.Contains(
            (await first.CallAsync("cluster/member/list", "{}"))["members"]!.AsArray(),
            member => $"{member?["peerURLs"]?[0]}|{member?["isLearner"]}|{member?["name"]}" == $"{second.PeerUrl}|true|");

        // It repeats the promotion for ten minutes unless that succeeds.
        Launch(site, second, Initial("existing", [first, second]));
        await first.RetryAsync("cluster/member/promote", learner);
        await second.WaitUntilHealthyAsync();

        var transfer = learner.Replace("ID", "targetID", StringComparison.Ordinal);
        await first.CallAsync("maintenance/transfer-leadership", transfer);
        Assert.Equal("etcdserver: not leader", await first.ErrorOfAsync("maintenance/transfer-leadership", transfer));
        Assert.Matches("^(|etcdserver: server stopped)$", await first.ErrorOfAsync("cluster/member/remove", leaving));
        await first.Process.WaitForExitAsync();
        Assert.Equal("etcdserver: member not found", await second.ErrorOfAsync("cluster/member/remove", leaving));
    }

    private static string[] Initial(string state, InstallerNode[] all) =>
        [$"--initial-cluster={InstallerSite.InitialCluster(all)}", $"--initial-cluster-state={state}"];

    private static Task StartAsync(InstallerSite site, InstallerNode node, string[] initial)
    {
        Launch(site, node, initial);
        return node.WaitUntilHealthyAsync();
    }

    private static void Launch(InstallerSite site, InstallerNode node, string[] initial)
    {
        string[] flags =
        [
            $"--name={node.Name}", $"--data-dir={node.DataDir}", .. initial,
            $"--listen-client-urls={node.ClientUrl}", $"--listen-client-http-urls={node.HttpUrl}", $"--listen-peer-urls={node.PeerUrl}",
            $"--advertise-client-urls={node.ClientUrl}", $"--initial-advertise-peer-urls={node.PeerUrl}",
            .. TlsFlags(site, "--"), .. TlsFlags(site, "--peer-"), "--tls-min-version=TLS1.3",
            "--feature-gates=InitialCorruptCheck=true", "--feature-gates=CompactHashCheck=true", "--watch-progress-notify-interval=5s",
        ];
        node.Launch(flags, new Dictionary<string, string>());
    }

    private static string[] TlsFlags(InstallerSite site, string prefix) =>
    [
        $"{prefix}auto-tls=false", $"{prefix}client-cert-auth=true", $"{prefix}trusted-ca-file={site.Files.Authority.File}",
        $"{prefix}cert-file={site.Files.Good.CertFile}", $"{prefix}key-file={site.Files.Good.KeyFile}",
    ];
}
