using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Proxying;

/// <summary>
/// Follows etcd 2.3's proxy tests: etcdctl sets, watches and manages users through the proxy, with and without syncing the members'
/// URLs (<c>--no-sync</c>). Also checks that the proxy rediscovers the cluster.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class ProxyTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<string> Servers => ["etcd", "netcd"];

    public void Dispose() => _directory.Dispose();

    [Theory, MemberData(nameof(Servers))]
    public async Task Etcdctl_sets_gets_and_lists(string server)
    {
        using var member = await StartMemberAsync(server);
        using var proxy = await StartProxyAsync(PeerUrlOf(member));
        var etcdctl = new EtcdctlRunner(proxy);
        foreach (var sync in new[] { "--no-sync", "--debug" })
        {
            Assert.Equal("bar\n", (await etcdctl.RunAsync(sync, "set", $"/{sync}/foo", "bar")).Output);
            Assert.Equal("bar\n", (await etcdctl.RunAsync(sync, "get", "--quorum", $"/{sync}/foo")).Output);
            Assert.Equal($"/{sync}/foo\n", (await etcdctl.RunAsync(sync, "ls", "--recursive", $"/{sync}")).Output);
        }

        Assert.Equal(4, (await etcdctl.RunAsync("--no-sync", "get", "/absent")).Status);
        Assert.Contains("is healthy", (await etcdctl.RunAsync("cluster-health")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--no-sync")]
    [InlineData("--debug")]
    public async Task Etcdctl_watches(string sync)
    {
        using var member = await StartMemberAsync("netcd");
        using var proxy = await StartProxyAsync(PeerUrlOf(member));
        var before = (await proxy.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=0"))).EtcdIndex;

        using var watch = new EtcdctlRunner(proxy).Start(sync, "watch", "--recursive", "--forever", "--after-index", $"{before}", "/");
        for (var value = 1; value <= 3; value++)
        {
            Assert.Equal(200, (await proxy.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", $"value={value}"))).Status);
            await Poll.UntilAsync(
                "the event is printed", () => watch.Output.Contains($"[set] /a\n{value}\n", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Stream_events_are_flushed_immediately()
    {
        using var member = await StartMemberAsync("netcd");
        using var proxy = await StartProxyAsync(PeerUrlOf(member));
        using var watcher = await proxy.ConnectAsync();
        await watcher.SendAsync(RawRequest.Get("/v2/keys/a?wait=true&stream=true").Bytes);
        Assert.Equal("application/json", (await watcher.ReadHeadAsync()).Header("Content-Type"));

        for (var value = 1; value <= 3; value++)
        {
            await proxy.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", $"value={value}"));
            Assert.Contains($"\"value\":\"{value}\"", await watcher.ReadChunkAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Etcdctl_manages_users_who_then_log_in()
    {
        using var member = await StartMemberAsync("netcd");
        using var proxy = await StartProxyAsync(PeerUrlOf(member));
        var etcdctl = new EtcdctlRunner(proxy);

        Assert.Equal("User root created\n", (await etcdctl.RunAsync("--no-sync", "user", "add", "root:pw")).Output);
        Assert.Equal("User x created\n", (await etcdctl.RunAsync("--no-sync", "user", "add", "x:y")).Output);
        Assert.Equal("root\nx\n", (await etcdctl.RunAsync("--no-sync", "user", "list")).Output);
        Assert.Equal("Authentication Enabled\n", (await etcdctl.RunAsync("--no-sync", "auth", "enable")).Output);
        Assert.Equal("User: x\nRoles: \n", (await etcdctl.RunAsync("--no-sync", "-u", "root:pw", "user", "get", "x")).Output);
        Assert.NotEqual(0, (await etcdctl.RunAsync("--no-sync", "-u", "root:wrong", "user", "list")).Status);
    }

    [Fact]
    public async Task The_proxy_follows_a_replacement_of_all_members_even_across_a_restart()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 1));
        var old = cluster.Members[0];
        var options = ProxyOptions($"{old.Name}={old.Options.PeerUrl}", "--proxy-refresh-interval", "100");
        using (var proxy = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            var added = await cluster.AddAsync(TestServers.Netcd);
            await added.WaitUntilHealthyAsync();
            await Poll.UntilAsync("both are known", () => EndpointsAsync(proxy, count: 2), () => proxy.Log);
            await cluster.RemoveAsync(old);
            await old.WaitForExitAsync();

            await Poll.UntilAsync("the new one is known", () => EndpointsAsync(proxy, count: 1), () => proxy.Log);
            await Poll.UntilAsync(
                // The removed member was the leader.
                "the new one leads", () => added.Log.Contains("became leader", StringComparison.Ordinal));
            Assert.Equal(201, (await proxy.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);
            Assert.Equal(143, await proxy.StopAsync());
        }

        // The flags still name the removed member, and none of them enables proxy mode.
        using var restarted = await ServerProcess.StartAsync(TestServers.Netcd, options with { Extra = [] });

        Assert.Contains("\"value\":\"1\"", (await restarted.GetAsync("/v2/keys/a")).Body, StringComparison.Ordinal);
        await Poll.UntilLoggedAsync("already initialized as proxy before", () => restarted.Log);
    }

    [Fact]
    public async Task Clients_are_unaffected_when_a_member_behind_the_proxy_is_killed()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        // Retry a restarted member immediately, because the others are killed next.
        using var proxy = await StartProxyAsync(
            string.Join(',', cluster.Members.Select(member => $"{member.Name}={member.Options.PeerUrl}")), "--proxy-failure-wait", "1");
        await cluster.Members[0].PutAsync("/a", "1");
        foreach (var member in cluster.Members.ToArray())
        {
            await member.KillAsync();

            Assert.Contains("\"value\":\"1\"", (await proxy.GetAsync("/v2/keys/a")).Body, StringComparison.Ordinal);

            await member.RestartAsync();
        }
    }

    [Fact]
    public async Task The_proxy_uses_TLS_with_clients_and_with_members_that_require_certificates()
    {
        using var folder = new CertificateFolder();
        var own = folder.Authority.Issue("node");
        string[] files =
        [
            "--cert-file", own.CertFile, "--key-file", own.KeyFile, "--trusted-ca-file", folder.Authority.File, "--client-cert-auth",
            "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile, "--peer-trusted-ca-file", folder.Authority.File,
            "--peer-client-cert-auth",
        ];
        var member = new ServerOptions
        {
            DataDir = _directory.Child("member"),
            HasPeerTls = true,
            SecureClientPort = FreePorts.Take(),
            Extra = files,
        };
        member = member with { AdvertisedClientUrl = member.SecureClientUrl };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, member);
        var proxy = ProxyOptions($"{member.Name}={member.PeerUrl}", files) with { SecureClientPort = FreePorts.Take() };
        using var running = await ServerProcess.StartAsync(TestServers.Netcd, proxy);

        var put = await ChildProcess.RunAsync(
            Installed.Find("curl"),
            [
                "-sS", "--cacert", folder.Authority.File, "--cert", folder.Good.CertFile, "--key", folder.Good.KeyFile,
                $"{proxy.SecureClientUrl}/v2/keys/a", "-XPUT", "-d", "value=1",
            ],
            new Dictionary<string, string>());

        Assert.True(put.Output.Contains("\"action\":\"set\"", StringComparison.Ordinal), put.Output + put.Errors + running.Log);
        Assert.Equal($"{{\"endpoints\":[\"{member.SecureClientUrl}\"]}}\n", (await running.GetAsync("/v2/config/local/proxy")).Body);
    }

    private static string PeerUrlOf(ServerProcess member) => $"{member.Options.Name}={member.Options.PeerUrl}";

    private static async Task<string?> EndpointsAsync(ServerProcess proxy, int count)
    {
        var endpoints = JsonNode.Parse((await proxy.GetAsync("/v2/config/local/proxy")).Body)?["endpoints"]?.AsArray();
        return endpoints?.Count == count ? "known" : null;
    }

    private Task<ServerProcess> StartMemberAsync(string server) => ServerProcess.StartAsync(
        server == "etcd" ? TestServers.Etcd : TestServers.Netcd, new ServerOptions { DataDir = _directory.Child("member") });

    private Task<ServerProcess> StartProxyAsync(string cluster, params string[] extra) =>
        ServerProcess.StartAsync(TestServers.Netcd, ProxyOptions(cluster, extra));

    private ServerOptions ProxyOptions(string cluster, params string[] extra) => new()
    {
        Name = "proxy",
        DataDir = _directory.Child("proxy"),
        InitialCluster = cluster,
        Extra = ["--proxy", "on", .. extra],
    };
}
