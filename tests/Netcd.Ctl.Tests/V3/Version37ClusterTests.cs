using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests what clients and tools see of a netcd at cluster version 3.7. The responses are those of etcd 3.7.1.</summary>
[Trait("Tier", "Integration")]
public sealed class Version37ClusterTests : IDisposable
{
    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(Version37ClusterTests).Assembly);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_gateway_responds_as_that_version_does()
    {
        using var server = await StartAsync("data", "--dialect=3.7", "--bcrypt-cost=4");
        (string Request, string Body, int Status, string Text)[] steps =
        [
            ("POST kv/put", """{"key":"YQ==","value":"Yg=="}""", 200, "\"revision\":\"2\""),
            ("PUT kv/range", "", 501, """{"code":12,"message":"Method Not Allowed"}"""),
            ("POST nope", "{}", 404, """{"code":5,"message":"Not Found"}"""),
            ("POST kv/range", "{}", 400, """{"code":3,"message":"etcdserver: key is not provided"}"""),
            ("POST kv/range", """{"key":"YQ==","sort_order":"NOPE","limit":1.0,"x":1,"x":2}""", 200, "\"count\":\"1\""),
            ("POST kv/range", """{"key":"YQ==","revision":"1e1"}""", 400, "future revision"),
            ("POST kv/range", """{"key":"YQ==","limit":1.5}""", 400, "\"code\":3"),
            ("POST kv/range", """{"range_end":null,"rangeEnd":"Yg=="}""", 400, "duplicate field \\\"rangeEnd"),
            ("POST kv/txn", """{"compare":[{"key":"YQ==","version":1,"mod_revision":2}]}""", 400, "target_union is already set"),
            ("POST kv/txn", """{"compare":[{"key":"YQ==","version":null,"mod_revision":2}]}""", 200, "header"),
            ("POST maintenance/status", "", 200, "\"storageVersion\":\"3.7.0\",\"dbSizeQuota\":\"9000000\",\"downgradeInfo\":{}}"),
            ("POST maintenance/hashkv", "{}", 200, "\"hash\":3628877040,\"compact_revision\":\"-1\",\"hash_revision\":\"2\"}"),
            ("POST maintenance/hashkv", """{"revision":1}""", 200, "\"hash_revision\":\"1\"}"),
            ("POST auth/user/add", """{"name":"root","password":"p"}""", 200, "header"),
            ("POST auth/user/grant", """{"user":"root","role":"root"}""", 200, "header"),
            ("POST auth/enable", "{}", 200, "header"),
            ("POST auth/status", "{}", 200, "\"enabled\":true"),
            ("POST maintenance/snapshot", "{}", 400, """{"error":{"code":3,"message":"etcdserver: user name is empty"}}""" + "\n"),
        ];

        foreach (var (request, body, status, text) in steps)
        {
            var response = await server.SendAsync(RawRequest.Create(request.Split(' ')[0], $"/v3/{request.Split(' ')[1]}", [], body));
            Assert.Contains(text, response.Body, StringComparison.Ordinal);
            Assert.Equal((request, body, status), (request, body, response.Status));
        }

        using var http = new HttpClient();
        using var ask = new HttpRequestMessage(HttpMethod.Get, $"{server.Options.PeerUrl}/members/hashkv");
        ask.Content = new StringContent("""{"revision":1}""");
        using var hash = await http.SendAsync(ask);
        Assert.Equal(
            """{"header":{"revision":2},"hash":1084519789,"compact_revision":-1,"hash_revision":1}""",
            await hash.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_restored_snapshot_keeps_the_version_and_a_downgrade_shows_in_the_status()
    {
        var file = _directory.Child("saved.db");
        using (var first = await StartAsync("first", "--dialect=3.7"))
        {
            await RunAsync(first, "put a b");
            Assert.Equal($"Snapshot saved at {file}\nServer version 3.7.0\n", await RunAsync(first, $"snapshot save {file}"));
            Assert.EndsWith(", 3.7.0\n", await RunAsync(first, $"snapshot status {file}"), StringComparison.Ordinal);
        }

        var options = OptionsOf("restored");
        await Netcdctl.RunAsync(
            "etcdutl",
            [
                "snapshot", "restore", file, "--data-dir", options.DataDir, "--name", options.Name,
                $"--initial-cluster={options.Name}={options.PeerUrl}", $"--initial-advertise-peer-urls={options.PeerUrl}",
            ],
            input: "");
        using var server = await ServerProcess.StartAsync(Program, options);

        Assert.Matches(
            @", 3\.7\.1, 3\.7\.0, \d+ kB, \d+ kB, \d+%, 9\.0 MB, true, false, \d+, \d+, \d+, , , false\n$",
            await RunAsync(server, "endpoint status"));
        Assert.EndsWith(", 3628877040, 2\n", await RunAsync(server, "endpoint hashkv"), StringComparison.Ordinal);
        Assert.Equal("Downgrade validate success, cluster version 3.7\n", await RunAsync(server, "downgrade validate 3.6"));
        Assert.Equal("Downgrade cancel success, cluster version 3.7\n", await RunAsync(server, "downgrade cancel"));
        Assert.Equal("Downgrade enable success, cluster version 3.7\n", await RunAsync(server, "downgrade enable 3.6"));
        await Poll.UntilAsync(
            "the storage version has fallen",
            async () => (await RunAsync(server, "endpoint status -w fields")).Contains("\"3.6.0\"\n\"DBSize\"", StringComparison.Ordinal)
                ? "yes"
                : null,
            () => server.Log);
    }

    [Fact]
    public async Task Doctor_reports_a_downgrade_until_the_package_is_replaced()
    {
        const string Warning = "The downgrade to 3.6.0 is not finished";
        using var newer = new EtcdPackage(typeof(Version37ClusterTests).Assembly, "3.7");
        using var older = new EtcdPackage(typeof(Version37ClusterTests).Assembly, "3.6");
        var options = OptionsOf("data");
        using (var server = await ServerProcess.StartAsync(newer.Server, options))
        {
            await WaitForStorageAsync(server, "3.7.0");
            Assert.DoesNotContain(Warning, await RunAsync(server, "doctor"), StringComparison.Ordinal);
            await RunAsync(server, "downgrade enable 3.6");
            await WaitForStorageAsync(server, "3.6.0");

            Assert.Contains(Warning, await RunAsync(server, "doctor"), StringComparison.Ordinal);
            await server.StopAsync();
        }

        using var replaced = await ServerProcess.StartAsync(older.Server, options);
        await Poll.UntilAsync(
            "the downgrade has ended",
            async () => (await RunAsync(replaced, "doctor")).Contains(Warning, StringComparison.Ordinal) ? null : "yes",
            () => replaced.Log);
    }

    [Fact]
    public async Task A_package_names_the_flag_that_serves_its_v2_keys_again()
    {
        using var package = new EtcdPackage(typeof(Version37ClusterTests).Assembly, "3.5");
        var options = OptionsOf("data");

        Assert.Equal((404, false), await ServeAsync("GET", "/v2/keys/a"));
        Assert.Equal((201, false), await ServeAsync("PUT", "/v2/keys/a?value=1", "--enable-v2"));
        Assert.Equal((404, true), await ServeAsync("GET", "/v2/keys/a"));
        Assert.Equal((404, false), await ServeAsync("GET", "/v2/keys/a", "--enable-v2=false"));
        Assert.Equal((200, false), await ServeAsync("GET", "/v2/keys/a", "--enable-v2"));
        Assert.Equal((404, false), await ServeAsync("GET", "/v2/keys/a", "--v2-deprecation=write-only"));

        async Task<(int Status, bool Warns)> ServeAsync(string method, string path, params string[] flags)
        {
            using var server = await ServerProcess.StartAsync(package.Server, options with { Extra = flags });
            await Poll.UntilLoggedAsync("ready to serve client requests", () => server.Log);
            var response = await server.SendAsync(RawRequest.Create(method, path, [], body: ""));
            await server.StopAsync();
            return (response.Status, server.Log.Contains("v2 clients get 404 (give --enable-v2", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task The_etcdctl_of_a_package_prints_what_its_release_does()
    {
        using var of36 = new EtcdPackage(typeof(Version37ClusterTests).Assembly, "3.6");
        using var of37 = new EtcdPackage(typeof(Version37ClusterTests).Assembly, "3.7");
        using var server = await ServerProcess.StartAsync(Program, OptionsOf("data"));
        var id = (await RunAsync(server, "member list")).Split(',')[0];
        var snapshot = Path.Combine(server.Options.DataDir, "saved.db");
        (EtcdPackage Package, string Line, string Pattern)[] cases =
        [
            (of36, "member list -w json --hex", "\"clientURLs\":"),
            (of36, "member list -w fields --hex", $"\"MemberID\" : {id}\n\"RaftTerm\" : .*\n\"ID\" : {id}\n"),
            (of36, "lease grant 60 -w fields --hex", "\"ID\" : [0-9a-f]{16}\n"),
            (of36, "endpoint status -w table", "^[+]-.*\n.*STORAGE VERSION"),
            (of36, "put kept 1", "OK"), (of36, "put kept 2", "OK"), (of36, "put gone 1", "OK"), (of36, "del gone", "1"),
            (of36, "defrag", @"\]\. took .*s\n"),
            (of36, $"member add n2 --learner --peer-urls=http://127.0.0.1:{FreePorts.Take()}", " added as learner to "),
            (of37, "member list -w json --hex", """\{"ID":"[0-9a-f]+","peerURLs":\[[^]]*\],"isLearner":true\}"""),
            (of37, "member list -w table", "^┌─.*┐\n│ +ID +│"),
            (of37, $"snapshot save {snapshot}", "saved"),
            (of37, $"snapshot status {snapshot} -w json", "\"totalKey\":1,"),
        ];

        foreach (var (package, line, pattern) in cases)
        {
            Assert.Matches(pattern, ChildProcess.Succeed(package.Etcdctl, [$"--endpoints={server.Options.ClientUrl}", .. line.Split(' ')]));
        }
    }

    [Theory]
    [InlineData("3.5", true, "0s")]
    [InlineData("3.6", false, "0s")]
    [InlineData("3.7", false, "10s")]
    public async Task The_etcdutl_of_a_package_has_the_required_flags_and_defaults_of_its_release(
        string release, bool requiresDataDir, string lockTimeout)
    {
        using var package = new EtcdPackage(typeof(Version37ClusterTests).Assembly, release);
        using var server = await ServerProcess.StartAsync(Program, OptionsOf("data"));
        await RunAsync(server, $"snapshot save {_directory.Child("saved.db")}");

        var restore = await ChildProcess.RunAsync(
            Installed.Find("env"),
            [
                "--chdir", _directory.Path, package.Etcdutl, "snapshot", "restore", "saved.db", "--name=n1",
                "--initial-cluster=n1=http://localhost:2380",
            ],
            new Dictionary<string, string>());

        Assert.Equal(requiresDataDir, restore.Errors.Contains("required flag(s) \"data-dir\" not set", StringComparison.Ordinal));
        Assert.Equal((!requiresDataDir, !requiresDataDir), (restore.Status == 0, Directory.Exists(_directory.Child("n1.etcd/member"))));
        var help = ChildProcess.Succeed(package.Etcdutl, "--help");
        Assert.Equal(release != "3.5", help.Contains($"(0: no limit) (default {lockTimeout})", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_tools_work_while_v2_writes_are_refused()
    {
        const string Refusal = "not capable: after a downgrade";
        using var server = await ServerProcess.StartAsync(Program, OptionsOf("data", "--dialect=3.6"));
        await WaitForClusterVersionAsync("3.6.0");
        await RunAsync(server, "downgrade enable 3.5");
        await WaitForClusterVersionAsync("3.5.0");

        await RunAsync(server, $"member add n2 --learner --peer-urls=http://127.0.0.1:{FreePorts.Take()}");

        Assert.Matches($"v2 writes are refused.*{Refusal}", await RunAsync(server, "doctor"));
        Assert.EndsWith("is healthy\n", await RunAsync(server, "endpoint health --api 2"), StringComparison.Ordinal);
        foreach (var write in (string[][])[["set", "/a", "b"], ["role", "add", "r", "--api", "2"]])
        {
            var refused = await Netcdctl.RunAtAsync(server.Options.ClientUrl, write);
            Assert.Contains(Refusal, refused.Errors, StringComparison.Ordinal);
        }

        Task WaitForClusterVersionAsync(string version) => Poll.UntilAsync(
            $"the version is {version}",
            async () => (await server.GetAsync("/version")).Body.Contains($"cluster\":\"{version}", StringComparison.Ordinal) ? "" : null,
            () => server.Log);
    }

    [Fact]
    public async Task The_tools_say_when_the_first_v2_write_has_closed_the_way_back()
    {
        const string Closed = "first v2 write closed the way back";
        using var server = await StartAsync("data", "--dialect=3.7");
        Assert.DoesNotContain(Closed, await RunAsync(server, "doctor") + await CheckAsync(), StringComparison.Ordinal);

        await RunAsync(server, "put k v3");
        string[] get = ["--endpoints", server.Options.ClientUrl, .. Netcdctl.TimeoutFlags, "get", "k"];
        Assert.Equal(new(0, "k\nv3\n", ""), await Netcdctl.RunAsync("etcdctl", get, input: ""));

        await RunAsync(server, $"member add n2 --learner --peer-urls=http://127.0.0.1:{FreePorts.Take()}"); // It never starts.
        await RunAsync(server, "set /a b");

        Assert.Matches(
            $"(?s)warning .*{Closed}.*To allow a rollback to etcd again, delete all v2 keys", await RunAsync(server, "doctor"));
        Assert.Matches($"(?s)warning .*{Closed}.*To open it again, delete all v2 keys", await CheckAsync());

        async Task<string> CheckAsync() =>
            (await ChildProcess.RunAsync(Program.Path, ["check", .. server.Options.Arguments()], new Dictionary<string, string>())).Output;
    }

    private static async Task<string> RunAsync(ServerProcess server, string line)
    {
        var result = await Netcdctl.RunAtAsync(server.Options.ClientUrl, [.. CallFile.SplitWords(line)]);
        Assert.True(result.ExitCode == 0, $"{line}: {result}");
        return result.Output;
    }

    private static Task<string> WaitForStorageAsync(ServerProcess server, string version) => Poll.UntilAsync(
        $"the storage version is {version}",
        async () => (await server.GetAsync("/version")).Body.Contains($"\"storage\":\"{version}", StringComparison.Ordinal) ? "yes" : null,
        () => server.Log);

    private ServerOptions OptionsOf(string name, params string[] flags) =>
        new() { DataDir = _directory.Child(name), Extra = ["--quota-backend-bytes=9000000", .. flags] };

    private async Task<ServerProcess> StartAsync(string name, params string[] flags)
    {
        var server = await ServerProcess.StartAsync(Program, OptionsOf(name, flags));
        await WaitForStorageAsync(server, "3.7.0");
        return server;
    }
}
