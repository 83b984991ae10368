using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Netcd.Disk.Files;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What RKE2 sets, calls and opens. It keeps files of its own in the data directory, and reads that with etcd's library.</summary>
public sealed class Rke2Tests
{
    private const string Probe = "/health?serializable=true";
    private const string BootstrapKey = "/bootstrap/0123456789ab";

    [Fact]
    public async Task A_member_passes_the_checks_of_each_start_and_a_copy_of_its_running_directory_has_the_keys_in_db()
    {
        using var site = new InstallerSite("3.6") { HasHttpPort = true };
        var node = site.AddNode("server1-0a1b2c3d");
        await StartAsync(site, node, "new", [node], isReset: false);
        var revision = $"{(await node.PutAsync(BootstrapKey))["header"]?["revision"]}";

        await node.WaitForProbeAsync(Probe);
        Assert.DoesNotContain("unknown key", node.Log);
        var status = await node.StatusAsync();
        Assert.Equal($"{status["header"]?["member_id"]}", $"{status["leader"]}");
        Assert.Null(status["isLearner"] ?? status["errors"]);
        await site.EtcdctlAsync([node], "defrag");
        Assert.Null((await node.CallAsync("maintenance/alarm", "{}"))["alarms"]);
        Assert.Equal([node.Name], await node.MemberNamesAsync());

        // It reads db without replaying the WAL. The pod outlives a restart of RKE2, so the member is not stopped first.
        await WaitUntilDbHasAsync(site, node, revision);
        new HandOverChecker(minor: 6).Verify(new PhysicalFileSystem(), Copy(node));
        Assert.Equal(node.Name, File.ReadAllText($"{node.DataDir}/name"));
    }

    /// <summary>Older releases start a whole etcd on the copy.</summary>
    [Fact]
    [Trait("Tier", "Release")]
    public async Task Etcd_serves_a_copy_of_a_running_directory_and_a_reset_takes_what_etcd_has_restored()
    {
        using var site = new InstallerSite("3.5") { HasHttpPort = true };
        var (node, snapshot) = (site.AddNode("server1-0a1b2c3d"), site.Files.Child("snapshot"));
        await StartAsync(site, node, "new", [node], isReset: false);
        await WaitUntilDbHasAsync(site, node, $"{(await node.PutAsync(BootstrapKey))["header"]?["revision"]}");
        var copy = new ServerOptions { Name = node.Name, DataDir = Copy(node), Extra = ["--force-new-cluster"] };
        using (var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd35, copy))
        {
            Assert.NotNull((await etcd.CallAsync("kv/range", $$"""{"key":"{{V3Gateway.Base64(BootstrapKey)}}"}"""))["kvs"]);
        }

        await site.EtcdctlAsync([node], "snapshot", "save", snapshot);
        await node.StopAsync(PosixSignal.SIGTERM);
        Directory.Delete(node.DataDir, recursive: true);
        ChildProcess.Succeed(
            ServerProgram.Etcd35Tool("etcdutl"), "snapshot", "restore", snapshot, "--name", node.Name, "--data-dir", node.DataDir,
            "--initial-cluster", InstallerSite.InitialCluster([node]), "--initial-advertise-peer-urls", node.PeerUrl);

        await ResetAsync(site, node);
        Assert.Equal("3.5.0", await node.ClusterVersionAsync());
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task A_learner_joins_the_probe_needs_no_quorum_and_a_reset_leaves_one_member_with_a_new_name()
    {
        using var site = new InstallerSite("3.6") { HasHttpPort = true };
        var (first, second) = (site.AddNode("server1-0a1b2c3d"), site.AddNode("server2-4e5f6a7b"));
        await StartAsync(site, first, "new", [first], isReset: false);
        await first.PutAsync(BootstrapKey);

        var learner = await first.AddLearnerAsync(second);
        Launch(site, second, "existing", [first, second], isReset: false);
        await second.WaitForProbeAsync(Probe);
        await first.RetryAsync("cluster/member/promote", learner);
        await second.WaitUntilHealthyAsync();
        Assert.Equal([first.Name, second.Name], await second.MemberNamesAsync());

        await Task.WhenAll(first.StopAsync(PosixSignal.SIGKILL), second.StopAsync(PosixSignal.SIGKILL));
        Launch(site, first, "new", [first], isReset: false);
        await first.WaitForProbeAsync(Probe);
        await first.StopAsync(PosixSignal.SIGTERM);

        await ResetAsync(site, first);
    }

    private static async Task ResetAsync(InstallerSite site, InstallerNode node)
    {
        node.Name = "server1-8c9d0e1f";
        await StartAsync(site, node, "new", [node], isReset: true);
        Assert.Equal([node.Name], await node.MemberNamesAsync());

        await node.StopAsync(PosixSignal.SIGTERM);
        await StartAsync(site, node, "new", [node], isReset: false);
        Assert.True(await node.HasKeyAsync(BootstrapKey));
    }

    private static async Task WaitUntilDbHasAsync(InstallerSite site, InstallerNode node, string revision) => await Poll.UntilAsync(
        $"db has revision {revision}",
        async () =>
        {
            var run = await ChildProcess.RunAsync(
                site.Package.Etcdutl, ["snapshot", "status", $"{Copy(node)}/member/snap/db", "-w", "json"],
                new Dictionary<string, string>());
            return run.Status == 0 && $"{JsonNode.Parse(run.Output)?["revision"]}" == revision ? run : null;
        },
        () => node.Log);

    /// <summary>Copies the data directory while the member is frozen, so that no temporary file vanishes meanwhile.</summary>
    private static string Copy(InstallerNode node)
    {
        var copy = $"{node.DataDir}-{Guid.NewGuid():N}";
        node.Process.Signal(ChildProcess.Stop);
        ChildProcess.Succeed(Installed.Find("cp"), "--archive", "--sparse=always", node.DataDir, copy);
        node.Process.Signal(PosixSignal.SIGCONT);
        return copy;
    }

    private static Task StartAsync(InstallerSite site, InstallerNode node, string state, InstallerNode[] all, bool isReset)
    {
        Launch(site, node, state, all, isReset);
        return node.WaitUntilHealthyAsync();
    }

    private static void Launch(InstallerSite site, InstallerNode node, string state, InstallerNode[] all, bool isReset)
    {
        var tls = $"{{cert-file: {site.Files.Good.CertFile}, key-file: {site.Files.Good.KeyFile}, "
            + $"trusted-ca-file: {site.Files.Authority.File}, client-cert-auth: true}}";
        File.WriteAllText($"{node.DataDir}/name", node.Name);
        File.WriteAllText($"{node.DataDir}/config", $$"""
            name: {{node.Name}}
            data-dir: {{node.DataDir}}
            force-new-cluster: {{(isReset ? "true" : "false")}}
            initial-cluster: {{InstallerSite.InitialCluster(all)}}
            initial-cluster-state: {{state}}
            {{(state == "new" ? $"initial-advertise-peer-urls: {node.PeerUrl}" : "# A member that joins is given no peer URL.")}}
            advertise-client-urls: {{node.ClientUrl}}
            listen-client-urls: {{node.ClientUrl}}
            listen-client-http-urls: {{node.HttpUrl}}
            listen-metrics-urls: {{node.MetricsUrl}}
            listen-peer-urls: {{node.PeerUrl}}
            client-transport-security: {{tls}}
            peer-transport-security: {{tls}}
            socket-options: {reuse-address: true, reuse-port: true}
            heartbeat-interval: 500
            election-timeout: 5000
            snapshot-count: 10000
            logger: zap
            log-outputs: [stderr]
            experimental-initial-corrupt-check: true
            experimental-watch-progress-notify-interval: 5000000000
            """);
        node.Launch([$"--config-file={node.DataDir}/config"], new Dictionary<string, string>());
    }
}
