using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.Recovery.V3UsersFixture;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that v3 users survive every way of restarting and restoring, and that etcd enforces them as well.</summary>
[Trait("Tier", "Integration")]
public sealed class V3UsersRestoreTests(V3UsersFixture member) : IClassFixture<V3UsersFixture>, IDisposable
{
    private const int AuthRevision = 7;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("kill -9", "3.5")]
    [InlineData("--force-new-cluster", "3.4")]
    [InlineData("netcdctl backup", null)]
    [InlineData("netcdctl restore", "3.5")]
    [InlineData("netcdctl restore --snapshot", "3.4")]
    [InlineData("etcdctl snapshot restore", null)]
    public async Task Users_are_enforced_after_a_restore_and_by_an_etcd_that_takes_over(string method, string? etcd)
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        await RestoreAsync(method, options);
        var isForced = method is "--force-new-cluster" or "netcdctl backup";
        using (var netcd = await V3BackupFixture.StartAsync(isForced ? options with { Extra = ["--force-new-cluster"] } : options))
        {
            await AssertEnforcedAsync(netcd);
            foreach (var token in member.Tokens)
            {
                var users = (await netcd.PostV3Async("auth/user/list", "{}", token)).Body;
                var isSameCluster = method is "kill -9" or "--force-new-cluster";
                Assert.Contains(isSameCluster ? "ann" : "invalid auth token", users, StringComparison.Ordinal);
            }

            await (etcd == "3.4" ? netcd.StopAsync() : netcd.KillAsync()); // etcd 3.4 cannot take a password's hash from the log.
        }

        using var next = await (etcd is null
            ? V3BackupFixture.StartAsync(options)
            : ServerProcess.StartAsync(etcd == "3.5" ? ServerProgram.Etcd35 : ServerProgram.Etcd, options));
        await AssertEnforcedAsync(next);
    }

    [Fact]
    public async Task The_auth_buckets_have_the_bytes_of_etcd()
    {
        string[][] commands =
        [
            ["user", "add", "root", "--no-password"],
            ["role", "add", "app"],
            ["role", "grant-permission", "app", "write", "b", "--prefix"],
            ["role", "grant-permission", "app", "read", "a"],
            ["user", "grant-role", "root", "root"],
            ["user", "grant-role", "root", "app"],
        ];
        var stored = new List<string[]>();
        foreach (var program in (ServerProgram[])[ServerProgram.Etcd35, ServerProgram.Netcd(typeof(V3UsersFixture).Assembly)])
        {
            var options = new ServerOptions { DataDir = _directory.Child(program.Name) };
            using var server = await ServerProcess.StartAsync(program, options);
            foreach (var command in commands)
            {
                await EtcdctlV3.RunAsync(options, command);
            }

            await server.StopAsync();
            var pairs = new List<string>();
            BackendCheckpoint.Read(
                new PhysicalFileSystem(), Path.Combine(options.DataDir, "member/snap/db"), ["auth", "authRoles", "authUsers"],
                (bucket, key, value) => pairs.Add($"{bucket} {Convert.ToHexString(key)} {Convert.ToHexString(value)}"));
            stored.Add([.. pairs]);
        }

        Assert.Equal(3, stored[0].Length);
        Assert.Equal(stored[0], stored[1]);
    }

    [Fact]
    public async Task Allow_v3_keys_does_not_switch_off_the_users()
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1"), Extra = ["--allow-v3-keys"] };
        await RestoreAsync("kill -9", options);

        using var server = await V3BackupFixture.StartAsync(options);

        Assert.Contains("\"v3AuthEnabled\":true", (await server.GetAsync("/netcd/members")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_for_etcd_2_3_does_not_silently_drop_users()
    {
        var refused = await Netcdctl.RunAsync(
            ["restore", "--dialect", "2.3", "--data-dir", member.Data, "--output-dir", _directory.Path], "");

        Assert.Contains("add --without-v3", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dump_shows_users_and_callers_but_no_secret()
    {
        var dump = (await Netcdctl.RunAsync(["dump", "--data-dir", member.Data], "")).Output;

        string[] lines =
        [
            "v3 authentication is on, auth revision=", "user \"root\" roles=(\"root\")\n",
            "role \"app\" (READWRITE \"a\" to \"b\")\n", "UserAdd \"ann\"  by \"root\" at auth revision 5\n", "Authenticate \"root\"\n",
        ];
        string[] secrets = [RootPassword, UserPassword, "$2a$", "JDJh", .. member.Tokens.Select(static token => token.Split('.')[0])];
        Assert.All(lines, line => Assert.Contains(line, dump, StringComparison.Ordinal));
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, dump + member.Metrics, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("etcd_debugging_auth_revision 7")]
    [InlineData("netcd_auth_v3_enabled 1")]
    [InlineData("netcd_auth_v3_users 2")]
    [InlineData("netcd_auth_v3_roles 1")]
    [InlineData("netcd_auth_logins_total{api=\"v3\",result=\"refused\"} 1")]
    public void Metrics_count_users_and_logins(string line) => Assert.Contains(line, member.Metrics.Split('\n'));

    private static async Task AssertEnforcedAsync(ServerProcess server)
    {
        var token = await server.LogInAsync($"ann:{UserPassword}");
        Assert.Contains("\"header\"", (await server.PostV3Async("kv/range", """{"key":"YQ=="}""", token)).Body, StringComparison.Ordinal);
        var denied = await server.PostV3Async("kv/put", """{"key":"Yg=="}""", token);
        Assert.Contains("permission denied", denied.Body, StringComparison.Ordinal);
        Assert.Contains("user name is empty", (await server.PostV3Async("kv/put", """{"key":"YQ=="}""")).Body, StringComparison.Ordinal);
        Assert.Contains($"etcd_debugging_auth_revision {AuthRevision}", (await server.GetAsync("/metrics")).Body.Split('\n'));
    }

    private Task RestoreAsync(string method, ServerOptions options) =>
        RestoreMethods.RestoreAsync(method, options, member.Data, member.Backup, member.Snapshot);
}
