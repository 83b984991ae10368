using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>netcd opens directories with the v3 data of real etcd servers, responds as they did, and gives them back.</summary>
public sealed class V3TakeOverTests
{
    [Theory]
    [InlineData("etcd-3.4.23-v3-kill9", "3.4.0")]
    [InlineData("etcd-3.5.30-v3-kill9", "3.5.0")]
    [InlineData("etcd-3.5.30-v3-restored", "3.4.0")]
    [InlineData("etcd-3.6.4-v3-kill9", "3.6.0")]
    [InlineData("etcd-3.7.1-v3", "3.7.0")]
    public async Task Netcd_responds_as_the_etcd_did_also_after_a_kill_and_from_its_own_checkpoint(string name, string clusterVersion)
    {
        using var fixture = EtcdFixture.Unpack(name);
        var (facts, options) = Open(fixture);
        for (var start = 0; start < 3; start++)
        {
            using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
            var root = await LogInAsync(options, facts, "root");
            await AssertKeysAsync(root, facts["answers"]!);
            await AssertUsersAsync(root, facts["answers"]!);
            Assert.Equal(
                clusterVersion switch
                {
                    "3.6.0" => """{"etcdserver":"3.6.14","etcdcluster":"3.6.0","storage":"3.6.0"}""",
                    "3.7.0" => """{"etcdserver":"3.7.1","etcdcluster":"3.7.0","storage":"3.7.0"}""",
                    _ => $$"""{"etcdserver":"3.5.33","etcdcluster":"{{clusterVersion}}"}""",
                },
                (await server.GetAsync("/version")).Body);
            if (start == 0)
            {
                await AssertLoginsAsync(options, facts);
            }

            await (start == 0 ? server.KillAsync() : server.StopAsync());
        }
    }

    [Theory]
    [InlineData("etcd-3.4.23-v3", "3.4.0")]
    [InlineData("etcd-3.4.23-v3-defrag", "3.4.0")]
    [InlineData("etcd-3.5.30-v3", "3.5.0")]
    [InlineData("etcd-3.5.30-v3-defrag", "3.5.0")]
    [InlineData("etcd-3.6.4-v3", "3.6.0")]
    [InlineData("etcd-3.6.4-v3-defrag", "3.6.0")]
    [Trait("Tier", "Release")]
    public Task It_does_so_after_a_clean_stop_or_a_defragmentation(string name, string clusterVersion) =>
        Netcd_responds_as_the_etcd_did_also_after_a_kill_and_from_its_own_checkpoint(name, clusterVersion);

    [Theory]
    [InlineData("etcd-3.4.23-v3-kill9", false)]
    [InlineData("etcd-3.4.23-v3-defrag", false)]
    [InlineData("etcd-3.5.30-v3-kill9", true)]
    [InlineData("etcd-3.5.30-v3-restored", true)]
    public async Task Netcd_and_etcd_alternate_on_a_directory(string name, bool isEtcd35)
    {
        using var fixture = EtcdFixture.Unpack(name);
        var (facts, options) = Open(fixture);
        var etcd = isEtcd35 ? ServerProgram.Etcd35 : TestServers.Etcd;
        (string Hash, ulong Revision)? before = null;
        for (var round = 0; round < 6; round++)
        {
            var program = round % 2 == 0 ? TestServers.Netcd : etcd;
            using var server = await ServerProcess.StartAsync(program, options with { SnapshotCount = round < 2 ? null : 5 });
            var root = await LogInAsync(options, facts, "root");
            if (before is var (hash, revision))
            {
                Assert.Equal(hash, await root.HashAsync(revision));
                Assert.Equal(revision, V3Json.RevisionOf(await root.CallAsync("maintenance/status")));
                Assert.Contains($"role-{round - 1}", $"{(await root.CallAsync("auth/role/list"))["roles"]}", StringComparison.Ordinal);
                await root.CallAsync("lease/revoke", $$"""{"ID":{{round}}}""");
                Assert.Null(await root.GetAsync($"leased-{round - 1}"));
            }

            await root.CallAsync("auth/role/add", $$"""{"name":"role-{{round}}"}""");
            await root.CallAsync("lease/grant", $$"""{"ID":{{round + 1}},"TTL":3600}""");
            revision = await root.PutAsync($"leased-{round}", program.Name, lease: round + 1);
            if (round == 2)
            {
                await root.CallAsync("kv/compaction", $$"""{"revision":{{revision - 1}},"physical":true}""");
            }

            before = (await root.HashAsync(revision), revision);
            await (round is 2 or 3 ? server.KillAsync() : server.StopAsync());
        }
    }

    [Fact]
    public async Task Alarms_and_users_without_any_key_are_taken_over_for_good()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), Extra = ["--bcrypt-cost=4"] };
        var anonymous = new V3GatewayClient(options);
        using (var etcd = await ServerProcess.StartAsync(TestServers.Etcd, options))
        {
            await anonymous.CallAsync("maintenance/alarm", """{"action":"ACTIVATE","memberID":7,"alarm":"NOSPACE"}""");
            await anonymous.CallAsync("auth/user/add", V3GatewayClient.Login("root", "root"));
            await anonymous.CallAsync("auth/user/grant", """{"user":"root","role":"root"}""");
            await anonymous.CallAsync("auth/enable");
            await etcd.StopAsync();
        }

        for (var start = 0; start < 2; start++)
        {
            using var netcd = await ServerProcess.StartAsync(TestServers.Netcd, options);
            Assert.Equal(400, (await anonymous.SendAsync("kv/range", V3Json.Key("k").ToJsonString())).Status);
            var alarms = await (await anonymous.LogInAsync("root", "root")).CallAsync("maintenance/alarm");
            Assert.Equal("""[{"memberID":"7","alarm":"NOSPACE"}]""", alarms["alarms"]?.ToJsonString());
            await netcd.KillAsync();
        }
    }

    [Fact]
    public async Task An_entry_on_which_releases_disagree_stops_netcd_until_the_etcd_has_applied_it()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), Extra = ["--backend-batch-interval=1h"] };
        var client = new V3GatewayClient(options);
        using (var etcd = await ServerProcess.StartAsync(TestServers.Etcd, options))
        {
            await client.CallAsync("auth/role/add", """{"name":"r"}""");
            await client.CallAsync("auth/role/grant", """{"name":"r","perm":{"key":"","range_end":"AA=="}}""");
            await etcd.KillAsync();
        }

        using (var refused = ServerProcess.Launch(TestServers.Netcd, options))
        {
            Assert.NotEqual(0, await refused.WaitForExitAsync());
            Assert.Contains("Start that etcd on this directory, let it catch up, write one key", refused.Log, StringComparison.Ordinal);
        }

        using (var etcd = await ServerProcess.StartAsync(TestServers.Etcd, options))
        {
            await client.PutAsync("k", "v");
            await etcd.StopAsync();
        }

        using var netcd = await ServerProcess.StartAsync(TestServers.Netcd, options);
        Assert.Single((await client.CallAsync("auth/role/get", """{"role":"r"}"""))["perm"]!.AsArray());
    }

    [Fact]
    public async Task A_failed_take_over_changes_no_file()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.5.30-v3-kill9");
        var (_, options) = Open(fixture);
        var db = Path.Combine(options.DataDir, "member", "snap", "db");
        var content = await File.ReadAllBytesAsync(db);
        byte[] newestRevision = [0, 0, 0, 0, 0, 0, 0, 139, (byte)'_'];
        while (content.AsSpan().IndexOf(newestRevision) is >= 0 and var offset)
        {
            content[offset + sizeof(long)] = (byte)'?';
        }

        await File.WriteAllBytesAsync(db, content);
        var before = HashFiles(options.DataDir);

        using var server = ServerProcess.Launch(TestServers.Netcd, options);

        Assert.NotEqual(0, await server.WaitForExitAsync());
        Assert.Contains("is no revision, or is out of order", server.Log, StringComparison.Ordinal);
        Assert.Equal(before, HashFiles(options.DataDir));
    }

    [Theory]
    [InlineData("netcd-b245ae1-v3")]
    [InlineData("netcd-b245ae1-v3-backup")]
    public async Task What_the_first_netcd_with_v3_stored_opens_whole(string directory)
    {
        using var fixture = EtcdFixture.Unpack("netcd-b245ae1-v3");
        var facts = JsonNode.Parse(fixture.Facts.GetRawText())!;
        var options = new ServerOptions { DataDir = Path.Combine(fixture.Root, directory), Extra = ["--force-new-cluster"] };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
        var client = new V3GatewayClient(options);

        var keys = await client.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}");
        AssertSame(facts["revision"], keys["header"]?["revision"]);
        AssertSame(facts["kvs"], keys["kvs"]);
        AssertSame(facts["kvs_at_40"], (await client.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys},\"revision\":40}}"))["kvs"]);
        AssertSame(facts["leases"], (await client.CallAsync("lease/leases"))["leases"]);
        var v2 = await server.SendAsync(BasicAuth.Request("GET", "/v2/keys/?recursive=true&sorted=true", "root:secret"));
        AssertSame(facts["v2"], V3Json.Parse(v2.Body)["node"]);
    }

    private static (JsonNode Facts, ServerOptions Options) Open(EtcdFixture fixture)
    {
        var facts = JsonNode.Parse(fixture.Facts.GetRawText())!;
        return (facts, new ServerOptions { Name = $"{facts["name"]}", DataDir = fixture.DataDirectories.Single() });
    }

    private static Task<V3GatewayClient> LogInAsync(ServerOptions options, JsonNode facts, string user) =>
        new V3GatewayClient(options).LogInAsync(user, $"{facts["passwords"]?[user]}");

    private static async Task AssertKeysAsync(V3GatewayClient root, JsonNode expected)
    {
        var newest = await root.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}");
        Assert.Equal($"{expected["revision"]}", $"{newest["header"]?["revision"]}");
        AssertKeys(expected["keys"], newest["kvs"]);
        Assert.Equal($"{expected["members"]?["cluster_id"]}", $"{newest["header"]?["cluster_id"]}");
        foreach (var (revision, keys) in expected["history"]!.AsObject().Where(static pair => pair.Key != "before"))
        {
            AssertKeys(keys, (await root.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys},\"revision\":{revision}}}"))["kvs"]);
        }

        foreach (var (revision, hash) in expected["hashkv"]!.AsObject())
        {
            Assert.Equal(
                $"{hash?["hash"]} compacted at {hash?["compact_revision"]}",
                await root.HashAsync(ulong.TryParse(revision, out var number) ? number : 0));
        }

        var leases = expected["leases"]!.AsObject();
        Assert.Equal(leases.Count, (await root.CallAsync("lease/leases"))["leases"]?.AsArray().Count);
        foreach (var (id, lease) in leases)
        {
            var found = await root.CallAsync("lease/timetolive", $$"""{"ID":"{{id}}","keys":true}""");
            AssertSame(lease?["grantedTTL"], found["grantedTTL"]);
            Assert.Equal(Texts(lease?["keys"]), Texts(found["keys"]));
        }
    }

    private static async Task AssertUsersAsync(V3GatewayClient root, JsonNode expected)
    {
        Assert.Equal($"{expected["auth_revision"]}", $"{(await root.CallAsync("auth/status"))["authRevision"]}");
        foreach (var (user, roles) in expected["users"]!.AsObject())
        {
            Assert.Equal(Texts(roles), Texts((await root.CallAsync("auth/user/get", $$"""{"name":"{{user}}"}"""))["roles"]));
        }

        foreach (var (role, permissions) in expected["roles"]!.AsObject())
        {
            AssertSame(permissions, (await root.CallAsync("auth/role/get", $$"""{"role":"{{role}}"}"""))["perm"] ?? new JsonArray());
        }

        Assert.Equal(400, (await (root with { Token = null }).SendAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}")).Status);
    }

    private static async Task AssertLoginsAsync(ServerOptions options, JsonNode facts)
    {
        foreach (var (user, _) in facts["passwords"]!.AsObject().Where(static pair => pair.Key != "root"))
        {
            var client = await LogInAsync(options, facts, user);
            var statuses = $"{facts["answers"]?["access"]?[user]}".Split(' ');
            Assert.Equal(statuses[0], $"{(await client.SendAsync("kv/range", V3Json.Key("app/k1").ToJsonString())).Status}");
            Assert.Equal(statuses[^1], $"{(await client.SendAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}")).Status}");
        }
    }

    /// <summary>The facts have a digest in place of a long value. The hashes cover those.</summary>
    private static void AssertKeys(JsonNode? expected, JsonNode? found)
    {
        Assert.Equal(expected?.AsArray().Count, found?.AsArray().Count);
        foreach (var (one, other) in expected!.AsArray().Zip(found!.AsArray()))
        {
            var isLong = $"{other?["value"]}".Length > 400;
            AssertSame(isLong ? one?["mod_revision"] : one, isLong ? other?["mod_revision"] : other);
        }
    }

    private static void AssertSame(JsonNode? expected, JsonNode? found) =>
        Assert.True(JsonNode.DeepEquals(expected, found), $"expected {expected?.ToJsonString()}, found {found?.ToJsonString()}");

    private static string[] Texts(JsonNode? array) => [.. (array?.AsArray() ?? []).Select(static text => $"{text}").Order()];

    private static string[] HashFiles(string directory) =>
    [
        .. Directory.GetFiles(directory, "*", SearchOption.AllDirectories).Order()
            .Select(static path => $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}"),
    ];
}
