using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>What a release has stored opens whole.</summary>
public abstract class ReleaseFixtureTests(string name) : IDisposable
{
    /// <summary>The collection of the fixtures whose clusters were recorded at the same ports.</summary>
    internal const string SamePeerPorts = "Recorded peer ports";

    private const int LongestRecordedValue = 300;

    private readonly string _name = name;
    private readonly EtcdFixture _fixture = EtcdFixture.Unpack(name);

    protected JsonNode Facts => JsonNode.Parse(_fixture.Facts.GetRawText())!;

    public void Dispose()
    {
        _fixture.Dispose();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-backup", "--force-new-cluster")]
    public async Task A_directory_opens(string suffix, params string[] flags)
    {
        var options = new ServerOptions { DataDir = PathOf(suffix), Extra = flags };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);

        await AssertStateAsync(server, Facts, hasV2: true);
        Assert.Equal($"{Facts["hashkv"]?["hash"]} compacted at {Facts["compacted"]}", await (await LogInAsync(options)).HashAsync());
    }

    [Fact]
    public Task A_snapshot_file_restores() => AssertRestoresAsync(Facts, hasV2: false, "--snapshot", PathOf(".snapshot.db"));

    protected async Task AssertRestoresAsync(JsonNode expected, bool hasV2, params string[] source)
    {
        ChildProcess.Succeed(TestServers.Netcdctl, ["restore", .. source, "--output-dir", PathOf("-new")]);

        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { DataDir = PathOf("-new/default") });
        await AssertStateAsync(server, expected, hasV2);
    }

    private static void AssertSame(JsonNode? expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(expected, actual), $"expected {expected?.ToJsonString()}\nactual {actual?.ToJsonString()}");

    private static IEnumerable<string> Sorted(JsonNode? texts) =>
        (texts?.AsArray() ?? []).Select(static text => $"{text}").Order(StringComparer.Ordinal);

    /// <summary>They count down. The expiration times stay.</summary>
    private static JsonNode? WithoutTtls(JsonNode? node)
    {
        node?.AsObject().Remove("ttl");
        foreach (var child in node?["nodes"]?.AsArray() ?? [])
        {
            WithoutTtls(child);
        }

        return node;
    }

    protected async Task AssertStateAsync(ServerProcess server, JsonNode expected, bool hasV2)
    {
        var root = await LogInAsync(server.Options);
        var keys = (await root.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}"))["kvs"]!.AsArray();
        foreach (var key in keys)
        {
            if (Convert.FromBase64String($"{key!["value"]}") is { Length: > LongestRecordedValue } value)
            {
                key["value"] = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(value))}";
            }
        }

        AssertSame(expected["kvs"], keys);
        foreach (var (id, lease) in expected["lease_details"]!.AsObject())
        {
            var found = await root.CallAsync("lease/timetolive", $$"""{"ID":"{{id}}","keys":true}""");
            AssertSame(lease?["grantedTTL"], found["grantedTTL"]);
            Assert.Equal(Sorted(lease?["keys"]), Sorted(found["keys"]));
        }

        foreach (var (user, roles) in expected["users"]!.AsObject())
        {
            AssertSame(roles, (await root.CallAsync("auth/user/get", $$"""{"name":"{{user}}"}"""))["roles"]);
        }

        foreach (var (role, permissions) in expected["roles"]!.AsObject())
        {
            AssertSame(permissions, (await root.CallAsync("auth/role/get", $$"""{"role":"{{role}}"}"""))["perm"]);
        }

        if (hasV2)
        {
            var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"root:{Facts["passwords"]?["root"]}"));
            var request = RawRequest.Create(
                "GET", "/v2/keys/?recursive=true&sorted=true", [("Authorization", $"Basic {login}")], body: null);
            var body = (await server.SendAsync(request)).Body; // One character for each byte.
            var listed = JsonNode.Parse(Encoding.Latin1.GetBytes(body));
            AssertSame(WithoutTtls(expected["v2"]), WithoutTtls(listed?["node"]));
        }
    }

    private protected Task<V3GatewayClient> LogInAsync(ServerOptions options) =>
        new V3GatewayClient(options).LogInAsync("root", $"{Facts["passwords"]?["root"]}");

    protected ServerOptions RestoredMember(string name, int peerPort)
    {
        FreePorts.Reserve(peerPort);
        return new ServerOptions
        {
            Name = name,
            DataDir = PathOf($"-restored/{name}"),
            PeerPort = peerPort,
            HeartbeatMs = ServerOptions.DefaultMs,
            ElectionMs = ServerOptions.DefaultMs,
        };
    }

    protected string PathOf(string suffix) => Path.Combine(_fixture.Root, _name + suffix);
}
