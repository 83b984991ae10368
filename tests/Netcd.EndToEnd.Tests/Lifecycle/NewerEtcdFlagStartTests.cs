using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

/// <summary>The flags of etcd 3.5 and 3.6 take effect on a running server.</summary>
public sealed class NewerEtcdFlagStartTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Http_urls_take_HTTP_away_from_the_client_urls()
    {
        var http = Options("a");
        var grpc = http with { ClientPort = FreePorts.Take(), Extra = ["--listen-client-http-urls", http.ClientUrl] };
        using var server = ServerProcess.Launch(TestServers.Netcd, grpc);
        await Poll.UntilLoggedAsync("ready to serve client requests", () => server.Log);
        using var client = new HttpClient();

        Assert.Contains("etcdserver", await client.GetStringAsync(new Uri($"{http.ClientUrl}/version")), StringComparison.Ordinal);
        var refused = await server.GetAsync("/v2/keys");
        Assert.Equal(404, refused.Status);
        Assert.Contains("--listen-client-http-urls", refused.Body, StringComparison.Ordinal);
        Assert.Equal("OK\n", (await EtcdctlAsync(grpc.ClientUrl, "put", "a", "b")).Output);
        Assert.NotEqual(0, (await EtcdctlAsync(http.ClientUrl, "--command-timeout=300ms", "put", "a", "b")).Status);
    }

    [Fact]
    public async Task Members_dial_with_their_peer_client_certificates()
    {
        using var certificates = new CertificateFolder();
        var serving = certificates.Authority.Issue("server", new CertificateSpec { ExtendedKeyUsages = [CertificateSpec.ServerAuthOid] });
        var dialing = certificates.Authority.Issue("client", new CertificateSpec { ExtendedKeyUsages = [CertificateSpec.ClientAuthOid] });
        string[] tls =
        [
            "--peer-cert-file", serving.CertFile, "--peer-key-file", serving.KeyFile, "--peer-trusted-ca-file", certificates.Authority.File,
            "--peer-client-cert-file", dialing.CertFile, "--peer-client-key-file", dialing.KeyFile,
        ];

        using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 2) with { HasPeerTls = true, ExtraFlags = tls });

        // Bitnami's image waits for this line, without any log flag.
        await cluster.Members[1].WaitForLogAsync("established TCP streaming connection with remote peer");
    }

    [Theory]
    [InlineData("capnslog", @" E \| .*request sent was ignored due to cluster ID mismatch")]
    [InlineData(
        "zap",
        """\{"level":"error",.*"msg":"request sent was ignored due to cluster ID mismatch","remote-peer-id":"\w+","""
            + """.remote-peer-cluster-id":"\w+","local-member-cluster-id":"\w+""")]
    public async Task A_member_of_another_cluster_logs_the_error_that_scripts_wait_for(string logger, string entry)
    {
        using var cluster = ProcessCluster.Create(ProcessClusterOptions.Of(TestServers.Netcd, members: 2) with
        {
            Configure = options => options with { Extra = options.Name == "n1" ? ["--initial-cluster-token=other"] : ["--logger", logger] },
        });

        cluster.Members[0].Launch();
        cluster.Members[1].Launch();

        await cluster.Members[1].WaitForLogAsync("\"error\":\"cluster ID mismatch\"");
        await cluster.Members[1].WaitForLogAsync("request sent was ignored due to cluster ID mismatch");
        Assert.Matches(entry, cluster.Members[1].Log);
    }

    [Fact]
    public async Task The_console_format_has_columns_and_a_full_file_is_rotated()
    {
        var log = _folder.Child("etcd.log");
        await File.WriteAllTextAsync(log, new string('x', 1 << 20));
        var options = Options(
            "a", "--log-format=console", "--log-outputs", log, "--enable-log-rotation", """--log-rotation-config-json={"maxsize":1}""");
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);

        await server.StopAsync();

        Assert.Matches(
            """(?m)^\d{4}-\S+\tinfo\t\S+\tstarting local member\t\{"local-member-id":"\w+",""", await File.ReadAllTextAsync(log));
        Assert.Equal(1 << 20, new FileInfo(Assert.Single(Directory.GetFiles(_folder.Path, "etcd-*.log"))).Length);
    }

    [Fact]
    public async Task V2_deprecation_refuses_v2_data_unless_the_check_is_skipped()
    {
        var options = Options("a") with { SnapshotCount = 1 };
        using (var before = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            await Poll.UntilAsync(
                "a later snapshot has the key",
                async () =>
                {
                    await before.SendAsync(RawRequest.Create("PUT", "/v2/keys/kept?value=1", [], ""));
                    return Directory.GetFiles(Path.Combine(options.DataDir, "member", "snap"), "*.snap").Any(HasKey) ? "yes" : null;
                },
                () => before.Log);
            await before.StopAsync();
        }

        var refused = await FailedStart.RunAsync([.. options.Arguments(), "--v2-deprecation=write-only"]);
        using var server = await ServerProcess.StartAsync(
            TestServers.Netcd, options with { Extra = ["--v2-deprecation=write-only-skip-check"] });

        Assert.Equal(1, refused.Status);
        Assert.Contains("detected disallowed custom content in v2store", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(404, (await server.GetAsync("/v2/keys/kept")).Status);

        Assert.Contains("to read or delete it, give not-yet", refused.Errors, StringComparison.Ordinal);
        await server.StopAsync();
        using var serving = await ServerProcess.StartAsync(TestServers.Netcd, options with { Extra = ["--v2-deprecation=not-yet"] });
        Assert.Equal(200, (await serving.GetAsync("/v2/keys/kept")).Status);

        static bool HasKey(string file)
        {
            try
            {
                return File.ReadAllText(file).Contains("/1/kept", StringComparison.Ordinal);
            }
            catch (IOException)
            {
                return false; // It was purged.
            }
        }
    }

    [Fact]
    public async Task Json_calls_share_the_limit_of_concurrent_streams()
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, Options("a", "--max-concurrent-streams=1"));
        using var client = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
        using var watch = new HttpRequestMessage(HttpMethod.Post, $"{server.Options.ClientUrl}/v3/watch")
        {
            Content = new StringContent("""{"create_request":{"key":"YQ=="}}"""),
        };
        Task<RawResponse> put;
        using (await client.SendAsync(watch, HttpCompletionOption.ResponseHeadersRead))
        {
            put = server.PostV3Async("kv/put", """{"key":"YQ=="}""");

            Assert.Equal(new ChildProcess.ExitResult(0, "", ""), await EtcdctlAsync(server.Options.ClientUrl, "get", "a"));
            Assert.False(put.IsCompleted);
        }

        Assert.Equal(200, (await put).Status);
    }

    [Fact]
    public async Task The_end_of_a_compaction_is_logged_as_in_etcd()
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, Options("a", "--logger=zap"));

        await EtcdctlAsync(server.Options.ClientUrl, "put", "a", "b");
        await EtcdctlAsync(server.Options.ClientUrl, "compact", "2");

        await Poll.UntilLoggedAsync("\"msg\":\"finished scheduled compaction\",\"compact-revision\":2", () => server.Log);
    }

    [Fact]
    public async Task The_grpc_proxy_command_names_etcds()
    {
        var refused = await FailedStart.RunAsync(["grpc-proxy", "start"]);

        Assert.Equal(1, refused.Status);
        Assert.Contains("run 'etcd grpc-proxy' with the same flags", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Etcds_grpc_proxy_works_in_front_of_netcd()
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, Options("a"));
        var address = $"127.0.0.1:{FreePorts.Take()}";
        using var proxy = ChildProcess.Start(
            ServerProgram.Etcd35Tool("etcd"),
            [
                "grpc-proxy", "start", "--endpoints", server.Options.ClientUrl, "--listen-addr", address, "--advertise-client-url", address,
                "--data-dir", _folder.Child("proxy"),
            ],
            new Dictionary<string, string>());
        await Poll.UntilAsync("the proxy serves", () => proxy.Errors.Contains("started gRPC proxy", StringComparison.Ordinal));
        using var watch = EtcdctlV3.Start(address, ["watch", "a", "--rev=1"], ServerProgram.Etcd35Tool("etcdctl"));

        var lease = (await EtcdctlAsync(address, "lease", "grant", "600")).Output.Split(' ')[1];
        Assert.Equal("OK\n", (await EtcdctlAsync(address, "put", "a", "b", "--lease", lease)).Output);

        Assert.Equal("a\nb\n", (await EtcdctlAsync(address, "get", "a")).Output);
        Assert.Equal(0, (await EtcdctlAsync(address, "lease", "keep-alive", "--once", lease)).Status);
        Assert.Equal("held\n", (await EtcdctlAsync(address, "lock", "name", "echo", "held")).Output);
        await Poll.UntilAsync("the watch has the event", () => watch.Output == "PUT\na\nb\n");
    }

    private static Task<ChildProcess.ExitResult> EtcdctlAsync(string endpoint, params string[] arguments) =>
        EtcdctlV3.TryRunAsync(endpoint, arguments);

    private ServerOptions Options(string name, params string[] extra) =>
        new() { Name = name, DataDir = _folder.Child(name), Extra = extra };
}
