using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What Kubespray sets, runs and parses. It gives all settings as variables, and uses only etcdctl and <c>/health</c>.</summary>
public sealed class KubesprayTests
{
    private const StringSplitOptions Trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;

    [Theory]
    [InlineData("3.5", "3.5.33")]
    [InlineData("3.6", "3.6.14")]
    public async Task A_member_has_the_wanted_release_is_healthy_and_is_backed_up_while_it_runs(string version, string release)
    {
        using var site = new InstallerSite(version);
        var node = site.AddNode("etcd1");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(site.Files.Child("notify")));
        node.Launch([], new Dictionary<string, string>(Variables(site, node, "new", [node]))
        {
            ["NOTIFY_SOCKET"] = site.Files.Child("notify"),
        });

        // With another release in this output, every run restarts the members. Below 3.6, it may stop all at once.
        var output = ChildProcess.Succeed(site.Package.Server.Path, "--version");
        Assert.Equal([$"etcd Version: {release}"], output.Split('\n').Where(line => line.Contains("etcd Version")));
        var message = new byte[64];
        var length = await systemd.ReceiveAsync(message).WaitAsync(Poll.Deadline);
        Assert.Equal("READY=1", Encoding.ASCII.GetString(message, 0, length));
        await node.WaitUntilHealthyAsync();
        Assert.DoesNotMatch("unrecognized|ignoring", node.Log);
        Assert.Contains($", {release}, ", await site.EtcdctlAsync([node], "endpoint", "--cluster", "status"));
        Assert.StartsWith($"{node.ClientUrl} is healthy", await site.EtcdctlAsync([node], "endpoint", "--cluster", "health"));

        var backup = Directory.CreateDirectory(site.Files.Child("backup")).FullName;
        if (version == "3.5")
        {
            var copy = await ChildProcess.RunAsync(
                site.Package.Etcdctl, ["backup", "--data-dir", node.DataDir, "--backup-dir", backup],
                new Dictionary<string, string> { ["ETCDCTL_API"] = "2" });
            Assert.True(copy.Status == 0, copy.Errors);
            Assert.NotEmpty(Directory.GetFiles($"{backup}/member/wal"));
        }

        await site.EtcdctlAsync([node], "snapshot", "save", $"{backup}/snapshot.db");
        Assert.True(File.Exists($"{backup}/snapshot.db"));
    }

    [Fact]
    public async Task The_settings_before_an_upgrade_to_3_6_keep_the_keys()
    {
        using var site = new InstallerSite("3.5");
        var node = site.AddNode("etcd1");
        var variables = Variables(site, node, "new", [node]);
        variables["ETCD_ENABLE_V2"] = "false";
        variables["ETCD_SNAPSHOT_COUNT"] = variables["ETCD_MAX_WALS"] = variables["ETCD_MAX_SNAPSHOTS"] = "1";
        node.Launch([], variables);
        await node.WaitUntilHealthyAsync();
        await node.PutAsync("first");
        await node.PutAsync("second");

        await node.StopAsync(PosixSignal.SIGTERM);
        await StartAsync(site, node, "existing", [node]);

        Assert.True(await node.HasKeyAsync("first") && await node.HasKeyAsync("second"));
    }

    [Fact]
    public async Task A_member_that_was_started_before_it_is_added_joins_and_is_removed_by_its_listed_id()
    {
        using var site = new InstallerSite("3.6");
        var (first, second) = (site.AddNode("etcd1"), site.AddNode("etcd2"));
        InstallerNode[] all = [second, first]; // The endpoints are the whole inventory, also what does not run.
        await StartAsync(site, first, "new", [first]);
        second.Launch([], Variables(site, second, "existing", all));
        Assert.Equal(1, await second.Process.WaitForExitAsync());

        // A member that is not in the list is added. The error of a repeated addition counts as success.
        Assert.DoesNotContain(second.PeerUrl, await site.EtcdctlAsync(all, "member", "list"));
        string[] add = ["member", "add", second.Name, $"--peer-urls={second.PeerUrl}"];
        await site.EtcdctlAsync(all, add);
        Assert.Contains("Peer URLs already exists", (await site.TryEtcdctlAsync([first], add)).Errors);
        await StartAsync(site, second, "existing", all); // Nobody promotes it.

        // Recovery finds the ID by the name in the text, and a removal by the first peer URL in the JSON.
        var id = (await site.EtcdctlAsync(all, "member", "list")).Split('\n', Trimmed)
            .Select(line => line.Split(',', Trimmed)).Single(cells => cells[2] == second.Name)[0];
        var listed = JsonNode.Parse(await site.EtcdctlAsync([first], "member", "list", "-w", "json"))!["members"]!.AsArray()
            .Single(member => $"{member?["peerURLs"]?[0]}" == second.PeerUrl)!;
        Assert.Equal(id, listed["ID"]!.GetValue<ulong>().ToString("x", CultureInfo.InvariantCulture));
        await site.EtcdctlAsync([first], "member", "remove", id);
        Assert.Equal([first.Name], await first.MemberNamesAsync());
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task Health_tells_a_lost_member_from_a_lost_quorum_and_the_survivor_is_restored_from_its_own_snapshot()
    {
        using var site = new InstallerSite("3.6");
        InstallerNode[] all = [site.AddNode("etcd1"), site.AddNode("etcd2"), site.AddNode("etcd3")];
        await Task.WhenAll(all.Select(node => StartAsync(site, node, "new", all)));
        var (survivor, snapshot) = (all[0], site.Files.Child("snapshot.db"));

        await all[2].StopAsync(PosixSignal.SIGTERM);
        await Task.WhenAll(survivor.WaitUntilHealthyAsync(), all[1].WaitUntilHealthyAsync());
        await survivor.PutAsync("kept");
        Assert.Equal((2, 1), await CountHealthAsync(site, all));
        await all[1].StopAsync(PosixSignal.SIGKILL);
        Assert.Equal((0, 3), await CountHealthAsync(site, all));

        await site.EtcdctlAsync([survivor], "snapshot", "save", snapshot);
        await survivor.StopAsync(PosixSignal.SIGTERM);
        Directory.Delete(survivor.DataDir, recursive: true);
        await site.EtcdctlAsync( // etcd 3.6 has this command only in etcdutl.
            all, "snapshot", "restore", snapshot, "--name", survivor.Name, "--data-dir", survivor.DataDir,
            "--initial-cluster", InstallerSite.InitialCluster([survivor]), "--initial-cluster-token", "k8s_etcd",
            "--initial-advertise-peer-urls", survivor.PeerUrl);
        await StartAsync(site, survivor, "existing", [survivor]);

        Assert.True(await survivor.HasKeyAsync("kept"));
        Assert.Equal("3.6.0", await survivor.ClusterVersionAsync());
    }

    private static async Task<(int Healthy, int Unhealthy)> CountHealthAsync(InstallerSite site, InstallerNode[] all)
    {
        var run = await site.TryEtcdctlAsync(all, "endpoint", "health");
        Assert.DoesNotMatch("^Error: unhealthy cluster", run.Errors); // With that first, no lost member would be removed.
        return (run.Output.Split('\n').Count(line => line.Contains("is healthy")),
            run.Errors.Split('\n').Count(line => line.Contains("is unhealthy")));
    }

    private static Task StartAsync(InstallerSite site, InstallerNode node, string state, InstallerNode[] all)
    {
        node.Launch([], Variables(site, node, state, all));
        return node.WaitUntilHealthyAsync();
    }

    /// <summary>Its defaults. Ansible spells some booleans as Python does.</summary>
    private static Dictionary<string, string> Variables(InstallerSite site, InstallerNode node, string state, InstallerNode[] all) => new()
    {
        ["ETCD_ADVERTISE_CLIENT_URLS"] = node.ClientUrl,
        ["ETCD_AUTO_COMPACTION_RETENTION"] = "8",
        ["ETCD_CERT_FILE"] = site.Files.Good.CertFile,
        ["ETCD_CLIENT_CERT_AUTH"] = "true",
        ["ETCD_DATA_DIR"] = node.DataDir,
        ["ETCD_ELECTION_TIMEOUT"] = "5000",
        ["ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK"] = "True",
        ["ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL"] = "5s",
        ["ETCD_HEARTBEAT_INTERVAL"] = "250",
        ["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = node.PeerUrl,
        ["ETCD_INITIAL_CLUSTER"] = InstallerSite.InitialCluster(all),
        ["ETCD_INITIAL_CLUSTER_STATE"] = state,
        ["ETCD_INITIAL_CLUSTER_TOKEN"] = "k8s_etcd",
        ["ETCD_KEY_FILE"] = site.Files.Good.KeyFile,
        ["ETCD_LISTEN_CLIENT_URLS"] = node.ClientUrl,
        ["ETCD_LISTEN_PEER_URLS"] = node.PeerUrl,
        ["ETCD_LOG_LEVEL"] = "info",
        ["ETCD_MAX_REQUEST_BYTES"] = "1572864",
        ["ETCD_MAX_SNAPSHOTS"] = "5",
        ["ETCD_MAX_WALS"] = "5",
        ["ETCD_METRICS"] = "basic",
        ["ETCD_NAME"] = node.Name,
        ["ETCD_PEER_CERT_FILE"] = site.Files.Good.CertFile,
        ["ETCD_PEER_CLIENT_CERT_AUTH"] = "True",
        ["ETCD_PEER_KEY_FILE"] = site.Files.Good.KeyFile,
        ["ETCD_PEER_TRUSTED_CA_FILE"] = site.Files.Authority.File,
        ["ETCD_PROXY"] = "off",
        ["ETCD_QUOTA_BACKEND_BYTES"] = "2147483648",
        ["ETCD_SNAPSHOT_COUNT"] = "100000",
        ["ETCD_TRUSTED_CA_FILE"] = site.Files.Authority.File,
        ["ETCDCTL_ENDPOINTS"] = node.ClientUrl,
    };
}
