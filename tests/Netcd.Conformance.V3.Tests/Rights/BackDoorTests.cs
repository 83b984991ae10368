using System.Text.Json.Nodes;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Rights.V3Accounts;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests that no route outside the v3 API bypasses v3 authentication.</summary>
public sealed class BackDoorTests : IDisposable
{
    private const string V2Root = "root:v2-secret";
    private const string Level = """{"level":"INFO"}""";

    private static readonly ServerProgram Program =
        ServerProgram.Netcd(typeof(BackDoorTests).Assembly) with { Arguments = ["--bcrypt-cost=4"] };

    private static readonly (string Method, string Target, string? Body)[] V2Requests =
    [
        ("GET", "/v2/keys/", null), ("GET", "/v2/keys/k?quorum=true", null), ("GET", "/v2/keys/k?wait=true", null),
        ("GET", "/v2/auth/users", null), ("GET", "/v2/auth/roles/root", null),
        ("PUT", "/v2/keys/k", "value=v"), ("POST", "/v2/keys/queue", "value=v"), ("DELETE", "/v2/keys/k", null),
        ("PUT", "/v2/keys/_hidden", "value=v"), ("PUT", "/v2/auth/users/root", """{"user":"root","password":"x"}"""),
        ("DELETE", "/v2/auth/users/root", null), ("PUT", "/v2/auth/roles/r", """{"role":"r"}"""), ("PUT", "/v2/auth/enable", null),
    ];

    private readonly CertificateFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_the_root_of_v3_changes_members_and_the_log_level()
    {
        using var server = await StartAsync("--enable-v2", "--enable-console");
        await server.EnableV3AuthAsync();
        await EnableV2AuthAsync(server, credentials: ""); // Anybody can do this on a v2 API that was asked for.
        var self = JsonNode.Parse((await server.GetAsync("/netcd/members")).Body)!["self"]!;
        Assert.True((bool)self["v3Auth"]!);
        var urls = $$"""{"peerURLs":["http://127.0.0.1:{{FreePorts.Take()}}"]}""";
        foreach (var credentials in (string[])["", V2Root, Alice, await server.LogInAsync(Alice), "nonsense"])
        {
            foreach (var (method, target, body) in ((string, string, string?)[])
            [
                ("POST", "/v2/members", urls), ("POST", "/v2/members?force=true", urls), ("PUT", $"/v2/members/{self["id"]}", urls),
                ("DELETE", $"/v2/members/{self["id"]}?force=true", null), ("PUT", "/config/local/log", Level),
                ("GET", "/config/local/scrub", null), ("PUT", "/config/local/scrub", null),
            ])
            {
                var response = await server.RequestAsync(method, target, credentials, body);
                Assert.Equal((credentials, target, 401), (credentials, target, response.Status));
                Assert.Contains("a v3 user with the role root", response.Body, StringComparison.Ordinal);
            }
        }

        foreach (var target in (string[])["maintenance/snapshot", "cluster/member/add", "auth/disable", "auth/authenticate"])
        {
            var response = await server.RequestAsync("POST", $"/v3/{target}", V2Root, """{"name":"root","password":"v2-secret"}""");
            Assert.Contains("authentication failed", response.Body, StringComparison.Ordinal);
        }

        // The membership is in the v2 store, outside the clients' keys.
        foreach (var key in (string[])["0/members", "../0/members", "%2E%2E/0/members", "..%2F0%2Fmembers"])
        {
            Assert.NotEqual(200, (await server.RequestAsync("DELETE", $"/v2/keys/{key}?recursive=true", V2Root)).Status);
        }

        Assert.Single(JsonNode.Parse((await server.GetAsync("/v2/members")).Body)!["members"]!.AsArray());
        var token = await server.LogInAsync(Root);
        var added = await server.RequestAsync("POST", "/v2/members", Root, urls);
        Assert.Equal(201, added.Status);
        Assert.Equal(204, (await server.RequestAsync("DELETE", $"/v2/members/{JsonNode.Parse(added.Body)!["id"]}", token)).Status);
        Assert.Equal(204, (await server.RequestAsync("PUT", "/config/local/log", $"Bearer {token}", Level)).Status);
        Assert.Equal(200, (await server.RequestAsync("PUT", "/config/local/scrub", token)).Status);

        Assert.Equal(200, (await server.RequestAsync("POST", "/v3/auth/disable", Root, "{}")).Status);
        Assert.Equal(401, (await server.RequestAsync("DELETE", "/v2/members/1", Root)).Status);
        Assert.Equal(404, (await server.RequestAsync("DELETE", "/v2/members/1", V2Root)).Status);
        Assert.Equal(204, (await server.RequestAsync("PUT", "/config/local/log", credentials: "", Level)).Status);
    }

    [Fact]
    public async Task A_token_of_the_v2_root_is_worthless_once_v3_authentication_is_on()
    {
        using var server = await StartAsync();
        await server.EnableV3AuthAsync();
        await EnableV2AuthAsync(server, Root);
        Assert.Equal(200, (await server.RequestAsync("POST", "/v3/auth/disable", Root, "{}")).Status);
        var token = await server.LogInAsync(V2Root);
        Assert.Equal(200, (await server.RequestAsync("POST", "/v3/auth/enable", token, "{}")).Status);

        Assert.Equal(401, (await server.RequestAsync("DELETE", "/v2/members/1", token)).Status);
        Assert.Equal(401, (await server.RequestAsync("POST", "/v3/auth/user/list", token, "{}")).Status);

        // Root has set up v2 users, who may write. Guests may not, although their role allows it.
        Assert.Equal(201, await PutAsync(server, V2Root));
        Assert.Equal(401, await PutAsync(server, credentials: ""));
        Assert.Equal(200, (await server.RequestAsync("GET", "/v2/keys/k", V2Root)).Status);
        Assert.Contains("--enable-v2", (await server.GetAsync("/v2/keys/k")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_v2_API_is_closed_except_while_it_is_asked_for()
    {
        using (var server = await StartAsync())
        {
            await server.EnableV3AuthAsync();
            await AssertClosedAsync(server);
            Assert.Equal(201, await PutAsync(server, Root));
            await AssertClosedAsync(server);
            await server.StopAsync();
        }

        using (var server = await StartAsync("--enable-v3=false"))
        {
            await AssertClosedAsync(server);
            Assert.Equal(401, (await server.RequestAsync("DELETE", "/v2/members/1", credentials: "")).Status);
            Assert.Equal(404, (await server.RequestAsync("DELETE", "/v2/members/1", Root)).Status);
            await server.StopAsync();
        }

        using (var server = await StartAsync("--enable-v2"))
        {
            Assert.Equal(200, await PutAsync(server, credentials: ""));
            await server.StopAsync();
        }

        using var again = await StartAsync();
        await AssertClosedAsync(again);
    }

    [Fact]
    public async Task V2_keys_and_watches_from_before_the_authentication_are_closed_too()
    {
        using var server = await StartAsync();
        Assert.Equal(201, await PutAsync(server, credentials: ""));
        using var http = new HttpClient();
        using var watch = await http.GetAsync(
            new Uri($"{server.Options.ClientUrl}/v2/keys/k?wait=true&stream=true"), HttpCompletionOption.ResponseHeadersRead);

        await server.EnableV3AuthAsync();

        await AssertClosedAsync(server);
        Assert.Equal(200, await PutAsync(server, Root));
        await Assert.ThrowsAsync<HttpRequestException>(watch.Content.ReadAsStringAsync);
    }

    [Fact]
    public async Task All_members_without_the_flag_refuse_at_once()
    {
        using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs = [Program with { Arguments = [.. Program.Arguments, "--enable-v2"] }, Program, Program],
            Configure = static options => options with { ElectionMs = 2000 },
        });
        var members = cluster.Members.Select(static member => member.Running).ToArray();
        await members[0].EnableV3AuthAsync();
        foreach (var member in members[1..])
        {
            Assert.Equal(401, (await member.RequestAsync("DELETE", "/v2/members/1", credentials: "")).Status);
            await AssertClosedAsync(member);
        }

        Assert.Equal(201, await PutAsync(members[1], Root));
        await AssertClosedAsync(members[2]);
        Assert.Equal(200, await PutAsync(members[0], credentials: ""));
        Assert.Equal(401, await PutAsync(members[2], credentials: ""));
    }

    [Fact]
    public async Task A_certificate_proves_root_unless_a_proxy_or_another_site_sends_the_request()
    {
        using var server = await ServerProcess.StartAsync(Program, new ServerOptions
        {
            DataDir = _folder.Child("data"),
            ClientTls = _folder.Authority.ClientOptions(_folder.Good),
            Extra =
            [
                "--cert-file", _folder.Good.CertFile, "--key-file", _folder.Good.KeyFile, "--trusted-ca-file", _folder.Authority.File,
                "--client-cert-auth", "--cors=https://other.example",
            ],
        });
        await server.EnableV3AuthAsync();
        foreach (var (name, header, expected) in ((string, string, string)[])
        [
            ("root", "X-Other", "404 200"), ("root", "X-Forwarded-For", "401 400"), ("root", "Origin", "401 400"),
            ("root", "Forwarded", "401 400"), ("root", "X-Real-IP", "401 400"), ("root", "Via", "401 400"), ("alice", "X-Other", "401 403"),
        ])
        {
            using var client = await server.ConnectAsync(_folder.Authority.ClientOptions(_folder.Authority.Issue(name)));
            (string, string)[] headers = [(header, "https://other.example")];
            var remove = await client.ExchangeAsync(Request("DELETE", "/v2/members/1", credentials: "", body: null, headers));
            var list = await client.ExchangeAsync(Request("POST", "/v3/auth/user/list", credentials: "", "{}", headers));
            Assert.Equal((name, header, expected), (name, header, $"{remove.Status} {list.Status}"));
        }
    }

    [Fact]
    public async Task A_header_of_a_proxy_does_not_lift_the_limit_of_a_certificate()
    {
        var limits = _folder.Child("limits");
        await File.WriteAllTextAsync(limits, "certificate app bytes=1");
        using var server = await ServerProcess.StartAsync(Program, new ServerOptions
        {
            DataDir = _folder.Child("data"),
            ClientTls = _folder.Authority.ClientOptions(_folder.Good),
            Extra =
            [
                "--cert-file", _folder.Good.CertFile, "--key-file", _folder.Good.KeyFile, "--trusted-ca-file", _folder.Authority.File,
                "--client-limits-file", limits,
            ],
        });
        using var client = await server.ConnectAsync(_folder.Authority.ClientOptions(_folder.Authority.Issue("app")));
        (string, string)[] headers = [("X-Forwarded-For", "10.0.0.1")];

        await client.ExchangeAsync(Request("GET", $"/v2/keys/{new string('k', 3600)}", credentials: "", body: null, [])); // An hour's debt.
        var v2 = await client.ExchangeAsync(Request("GET", "/v2/keys/k", credentials: "", body: null, headers));
        var v3 = await client.ExchangeAsync(Request("POST", "/v3/kv/range", credentials: "", """{"key":"aw=="}""", headers));

        Assert.Equal((429, 429), (v2.Status, v3.Status));
    }

    private static async Task AssertClosedAsync(ServerProcess server)
    {
        foreach (var (method, target, body) in V2Requests)
        {
            foreach (var credentials in (string[])["", Alice])
            {
                var response = await server.RequestAsync(method, target, credentials, body);
                Assert.Equal((method, target, 401), (method, target, response.Status));
                Assert.Contains("--enable-v2", response.Body, StringComparison.Ordinal);
            }
        }

        Assert.Equal(200, (await server.RequestAsync("GET", "/v2/keys/", Root)).Status);
    }

    private static async Task EnableV2AuthAsync(ServerProcess server, string credentials)
    {
        var root = await server.RequestAsync("PUT", "/v2/auth/users/root", credentials, """{"user":"root","password":"v2-secret"}""");
        Assert.Equal((201, 200), (root.Status, (await server.RequestAsync("PUT", "/v2/auth/enable", credentials)).Status));
    }

    private static async Task<int> PutAsync(ServerProcess server, string credentials) =>
        (await server.RequestAsync("PUT", "/v2/keys/k", credentials, "value=v")).Status;

    private Task<ServerProcess> StartAsync(params string[] flags) =>
        ServerProcess.StartAsync(Program, new ServerOptions { DataDir = _folder.Child("data"), SnapshotCount = 5, Extra = flags });
}
