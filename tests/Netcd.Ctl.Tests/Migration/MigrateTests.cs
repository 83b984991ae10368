using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Auth;
using Netcd.Client.Keys;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Migration;

/// <summary>Tests <c>migrate</c> within a netcd, and from it to an etcd without v2.</summary>
[Trait("Tier", "Integration")]
public sealed class MigrateTests(BothApisFixture members) : IClassFixture<BothApisFixture>
{
    private static readonly WriteOptions ForAnHour = new() { TimeToLive = TimeSpan.FromHours(1) };

    private TestMember Source => members.Netcd;

    private KeysClient Keys => Source.V2.Keys;

    [Theory]
    [InlineData("same")]
    [InlineData("other")]
    public async Task Keys_are_copied_with_leases_and_the_rest_is_named(string cluster)
    {
        var (top, target) = ($"/once-{cluster}", cluster == "same" ? Source : members.Etcd);
        string[] command = ["migrate", top, $"new{top}", "--once", "--hidden", $"{top}/_named", .. To(target)];
        await Keys.SetAsync($"{top}/a/b", "ü\u001b");
        await Keys.SetAsync($"{top}/own", "2", ForAnHour);
        await Keys.SetDirectoryAsync($"{top}/dir", ForAnHour);
        await Keys.SetAsync($"{top}/dir/inherits", "3");
        await Keys.SetDirectoryAsync($"{top}/empty", new WriteOptions());
        await Keys.SetAsync($"{top}/_named/x", "4");
        await Keys.SetAsync($"{top}/_unnamed", "5");
        await Keys.SetAsync($"{top}/raw", "\ufffd");

        var dryRun = await Source.RunAsync([.. command, "--dry-run"]);
        Assert.Contains($"+ new{top}/a/b = ü\\x1b\n", dryRun.Output, StringComparison.Ordinal);
        Assert.Empty(await target.RangeAsync($"new{top}"));
        Assert.Empty(await target.RangeAsync($"netcdctl/migrate:new{top}"));

        var migrated = await Source.RunAsync(command);

        Assert.Matches(@"^Verified: v2 at index \d+ and v3 at revision \d+ have the same 5 keys.\n$", Succeeded(migrated).Output);
        Assert.Equal("_named/x=4 a/b=ü\u001b dir/inherits=3* own=2* raw=\ufffd", await target.ListAsync($"new{top}/"));
        var lease = await target.V3.Leases.TimeToLiveAsync(new() { ID = (await target.RangeAsync($"new{top}/own"))[0].Lease });
        Assert.InRange(lease.GrantedTTL, 3500, 3607);
        Assert.All(
            (string[])[$"the directory {top}/empty:", $"hidden keys (_name) in {top} other than those named"],
            omitted => Assert.Contains($"Not carried: {omitted}", migrated.Errors, StringComparison.Ordinal));

        Succeeded(await Source.RunAsync([.. command, "--data-dir", Source.Server.Options.DataDir]));
        Succeeded(await Source.RunAsync(["migrate", top, $"new{top}", "--once", .. To(target)]));
        Assert.Equal("_named/x=4 _unnamed=5", (await target.ListAsync($"new{top}/"))[..21]);
    }

    [Fact]
    public async Task Changes_are_followed_through_an_outage_and_a_kill()
    {
        var target = members.Etcd;
        using var relay = new TcpRelay(target.Server.Options.ClientPort);
        await Keys.SetAsync("/live/gone/a", "1");
        await Keys.SetAsync("/live/kept/a", "1");
        await Keys.SetAsync("/live/_h", "1");
        string[] command = ["migrate", "/live", "--hidden", "/live/_h", "--to", relay.Url];
        using (var first = await FollowAsync(["--timeout", "5s", "--total-timeout", "5s", .. command])) // A timeout reveals the outage.
        {
            await Keys.DeleteAsync("/live/gone", new DeleteOptions { Recursive = true });
            await Keys.SetDirectoryAsync("/live/kept", ForAnHour with { PreviousExists = true });
            await Keys.SetAsync("/live/_h", "2");
            await target.WaitForAsync("/live/", "_h=2 kept/a=1*");

            await relay.CutAsync();
            await Keys.SetAsync("/live/outage", "1");
            await Poll.UntilAsync("it waits", () => first.Errors.Contains("resumes automatically", StringComparison.Ordinal));
            relay.Restore();
            await target.WaitForAsync("/live/", "_h=2 kept/a=1* outage=1");
        }

        await Keys.DeleteAsync("/live/outage");
        using var second = await FollowAsync(command);
        Assert.Contains("1 change was made", second.Errors, StringComparison.Ordinal);

        // More events than the v2 history holds.
        second.Signal(ChildProcess.Stop);
        await Parallel.ForAsync(0, 1100, async (number, stop) => await Keys.SetAsync($"/live/n/{number}", "x", stop));
        second.Signal(PosixSignal.SIGCONT);
        await Poll.UntilAsync(
            "it has caught up", async () => (await target.RangeAsync("/live/n/")).Count == 1100 ? "" : null, () => second.Errors);
        second.Signal(PosixSignal.SIGINT);

        Assert.True(await second.WaitForExitAsync() == 0, second.Errors);
        Assert.EndsWith("have the same 1102 keys.\n", second.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refresh_extends_the_lease_and_an_expiry_deletes_the_key()
    {
        await Keys.SetAsync("/ttl/stays", "1");
        using var migration = await FollowAsync("migrate", "/ttl");
        await Poll.UntilAsync("a key is refreshed before it expires", SetAndRefreshAsync, () => migration.Errors);
        await Keys.SetAsync("/ttl/short", "1", new WriteOptions { TimeToLive = TimeSpan.FromSeconds(1) });

        await Poll.UntilAsync(
            "the key has a longer lease",
            async () => await Source.RangeAsync("/ttl/refreshed") is [var key]
                && (await Source.V3.Leases.TimeToLiveAsync(new() { ID = key.Lease })).TTL > 3000 ? key : null,
            () => migration.Errors);
        await Source.WaitForAsync("/ttl/", "refreshed=1* stays=1");

        async Task<object?> SetAndRefreshAsync()
        {
            await Keys.SetAsync("/ttl/refreshed", "1", new WriteOptions { TimeToLive = TimeSpan.FromSeconds(2) });
            try
            {
                return await Keys.RefreshAsync("/ttl/refreshed", TimeSpan.FromHours(1), new WriteOptions());
            }
            catch (NetcdException expired) when (expired.ErrorCode == NetcdErrorCode.KeyNotFound)
            {
                return null;
            }
        }
    }

    [Fact]
    public async Task A_hidden_key_that_is_created_meanwhile_is_named()
    {
        await Keys.SetAsync("/late/a", "1");
        using var migration = await FollowAsync("migrate", "/late", "--data-dir", Source.Server.Options.DataDir);

        await Keys.SetAsync("/late/_new", "1");
        migration.Signal(PosixSignal.SIGTERM);

        await migration.WaitForExitAsync();
        Assert.Contains("Not carried: the hidden key /late/_new", migration.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hidden_key_that_only_the_history_shows_is_named_and_not_copied()
    {
        await Keys.SetAsync("/history/a", "");
        using var migration = await FollowAsync("migrate", "/history");
        migration.Signal(ChildProcess.Stop);
        for (var number = 1; number <= 20; number++)
        {
            await Keys.SetAsync("/history/_lock", "held");
            await Keys.SetAsync("/history/a", $"{number}");
        }

        migration.Signal(PosixSignal.SIGCONT);
        await Source.WaitForAsync("/history/", "a=20");
        await Keys.DeleteAsync("/history/_lock");
        migration.Signal(PosixSignal.SIGTERM);

        Assert.Equal((0, "a=20"), (await migration.WaitForExitAsync(), await Source.ListAsync("/history/")));
        Assert.Contains("Not carried: the hidden key /history/_lock", migration.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v3", "", "lock=1*")]
    [InlineData("v2", "lock=1*", "")]
    public async Task Only_overwrite_carries_a_deletion_over_or_undoes_it_after_the_end(string api, string kept, string overwritten)
    {
        var top = $"/finished-{api}";
        await Keys.SetAsync($"{top}/lock", "1", ForAnHour);
        Succeeded(await Source.RunAsync("migrate", top, "--once"));
        await (api == "v3" ? Source.DeleteAsync($"{top}/lock") : (Task)Keys.DeleteAsync($"{top}/lock"));

        var again = await Source.RunAsync("migrate", top, "--once");

        Assert.Equal((4, kept), (again.ExitCode, await Source.ListAsync($"{top}/")));
        Assert.Contains($"would delete or bring back 1 key, such as {top}/lock", again.Errors, StringComparison.Ordinal);
        Assert.EndsWith("with --overwrite.\n", (await Source.RunAsync("migrate", top, "--dry-run")).Errors, StringComparison.Ordinal);
        Succeeded(await Source.RunAsync("migrate", top, "--once", "--overwrite"));
        Assert.Equal(overwritten, await Source.ListAsync($"{top}/"));
    }

    [Fact]
    public async Task A_finished_migration_that_follows_again_stops_at_a_deletion()
    {
        await Keys.SetAsync("/again/a", "1");
        Succeeded(await Source.RunAsync("migrate", "/again", "--once"));
        using var migration = await FollowAsync("migrate", "/again");

        await Keys.DeleteAsync("/again/a");

        Assert.Equal((4, "a=1"), (await migration.WaitForExitAsync(), await Source.ListAsync("/again/")));
    }

    [Fact]
    public async Task A_v3_client_that_deletes_a_leased_key_stops_it()
    {
        await Keys.SetAsync("/unlock/a", "1", ForAnHour);
        using var migration = await FollowAsync("migrate", "/unlock");

        await Source.DeleteAsync("/unlock/a");

        Assert.Equal((4, ""), (await migration.WaitForExitAsync(), await Source.ListAsync("/unlock/")));
    }

    [Fact]
    public async Task The_target_may_have_its_own_certificates()
    {
        using var directory = new TemporaryDirectory();
        using var authority = new TestAuthority("ca", directory.Path);
        var (server, client) = (authority.Issue("server"), authority.Issue("client"));
        using var target = new TestMember(await ServerProcess.StartAsync(Source.Server.Program, new ServerOptions
        {
            DataDir = directory.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra =
                ["--cert-file", server.CertFile, "--key-file", server.KeyFile, "--client-cert-auth", $"--trusted-ca-file={authority.File}"],
        }));
        await Keys.SetAsync("/tls/a", "1");

        Succeeded(await Source.RunAsync(
            "migrate", "/tls", "--once", "--to", target.Server.Options.SecureClientUrl, "--to-ca-file", authority.File,
            "--to-cert-file", client.CertFile, "--to-key-file", client.KeyFile));

        Assert.Equal("a=1", await target.ListAsync("/tls/"));
    }

    [Fact]
    public async Task A_write_of_a_v3_client_stops_it_and_survives()
    {
        await Keys.SetAsync("/both/a", "v2");
        using var migration = await FollowAsync("migrate", "/both");

        await Source.PutAsync("/both/b", "v3");

        Assert.Equal(4, await migration.WaitForExitAsync());
        Assert.Contains("another client has changed the v3 key /both/b", migration.Errors, StringComparison.Ordinal);
        Assert.Equal(4, (await Source.RunAsync("migrate", "/both", "--once")).ExitCode);
        Assert.Equal("a=v2 b=v3", await Source.ListAsync("/both/"));
        Succeeded(await Source.RunAsync("migrate", "/both", "--once", "--overwrite"));
        Assert.Equal("a=v2", await Source.ListAsync("/both/"));
    }

    [Theory]
    [InlineData("put", "a=v3")]
    [InlineData("delete", "")]
    [InlineData("source", "a=v2")]
    public async Task A_later_run_does_not_undo_what_happened_after_the_switch(string change, string expected)
    {
        var top = $"/after-{change}";
        await Keys.SetAsync($"{top}/a", "v2");
        await Keys.SetAsync($"{top}-other/b", "v2");
        Succeeded(await Source.RunAsync("migrate", top, "--once"));
        await (change == "put" ? Source.PutAsync($"{top}/a", "v3")
            : change == "delete" ? Source.DeleteAsync($"{top}/a") : Task.CompletedTask);

        var again = await Source.RunAsync("migrate", change == "source" ? $"{top}-other" : top, top, "--once");

        Assert.Equal((4, expected), (again.ExitCode, await Source.ListAsync($"{top}/")));
        Assert.Contains("--overwrite", again.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_that_is_too_large_is_named_and_fails_the_verification()
    {
        await Keys.SetAsync("/large/a", new string('x', 1_700_000));
        await Keys.SetAsync("/large/b", "small");

        var result = await Source.RunAsync("migrate", "/large", "--once", "--to", members.Etcd.Url);

        Assert.Equal((4, "b=small"), (result.ExitCode, await members.Etcd.ListAsync("/large/")));
        Assert.Contains("Not carried: the value of /large/a: it exceeds", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("There is no v2 directory /nothing. Nothing was changed.", "/nothing")]
    [InlineData("/bad/key is a key; name its directory. Nothing was changed.", "/bad/key")]
    [InlineData("Error:  the prefix must be UTF-8 and not empty", "/bad", "")]
    [InlineData("Error:  --hidden /bad/key is no hidden key in /bad", "/bad", "--hidden", "/bad/key")]
    public async Task Bad_input_changes_nothing(string error, params string[] arguments)
    {
        await Keys.SetAsync("/bad/key", "1");

        var result = await Source.RunAsync(["migrate", "--once", "--overwrite", .. arguments]);

        Assert.StartsWith(error, result.Errors, StringComparison.Ordinal);
        Assert.Empty(await Source.RangeAsync("/bad"));
    }

    [Theory]
    [InlineData("netcd", true)]
    [InlineData("3.5", true)]
    [InlineData("3.4", false)]
    public async Task Users_keep_their_permissions_and_where_possible_their_passwords(string server, bool keepsPasswords)
    {
        using var directory = new TemporaryDirectory();
        using var source = await TestMember.StartNetcdAsync(directory.Child("source"));
        using var other = server == "netcd"
            ? null
            : await TestMember.StartAsync(server == "3.5" ? ServerProgram.Etcd35 : ServerProgram.Etcd, directory.Child("target"));
        var target = other ?? source;
        using var admin = new NetcdV3Client(target.V3.Options with { UserName = "root", Password = "secret" });
        await source.V2.Keys.SetAsync("/app/a", "1");
        await source.V2.Auth.CreateRoleAsync(new Role("app", Read: ["/*", "/app/rw/*"], Write: ["/app/rw/*", "/app/one", "/else"]));
        await source.V2.Auth.CreateUserAsync("al", "wonder", ["app"]);
        await source.V2.Auth.CreateUserAsync("root", "secret", []);
        await source.V2.Auth.EnableAsync();
        string[] command =
            ["--username", "root:secret", "migrate", "/app", "/v3", "--once", .. other is null ? [] : (string[])["--to", other.Url]];
        Assert.Contains("Not carried: users and roles", Succeeded(await source.RunAsync(command)).Errors, StringComparison.Ordinal);
        command = [.. command, "--with-users", "--data-dir", directory.Child("source")];
        Succeeded(await source.RunAsync([.. command, "--dry-run"]));
        Assert.Empty((await admin.Auth.RoleListAsync()).Roles);

        var migrated = Succeeded(await source.RunAsync(command));

        Assert.Contains("Not carried: the permission of role app on /else", migrated.Errors, StringComparison.Ordinal);
        Assert.Equal(!keepsPasswords, migrated.Errors.Contains("Not carried: the password of user al", StringComparison.Ordinal));
        Succeeded(await source.RunAsync(command));
        Assert.Equal(
            ["Read /v3/ /v30", "Write /v3/one ", "Readwrite /v3/rw/ /v3/rw0"],
            (await admin.Auth.RoleGetAsync(new AuthRoleGetRequest { Role = "app" })).Perm
                .Select(permission => $"{permission.PermType} {permission.Key.ToStringUtf8()} {permission.RangeEnd.ToStringUtf8()}"));
        await admin.Auth.EnableAsync();
        Assert.Equal((keepsPasswords, false), (await MayReadAsync("wonder"), await MayReadAsync("")));
        Assert.Equal(other is not null, (await source.RunAsync(command)).Errors.Contains("Give --to-username", StringComparison.Ordinal));

        async Task<bool> MayReadAsync(string password)
        {
            using var client = new NetcdV3Client(target.V3.Options with { UserName = "al", Password = password });
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8("/v3/a") };
            return await Record.ExceptionAsync(() => client.Keys.RangeAsync(request)) is null;
        }
    }

    [Fact]
    public async Task Users_and_roles_that_v3_has_of_its_own_are_merged_only_on_request()
    {
        using var directory = new TemporaryDirectory();
        using var member = await TestMember.StartNetcdAsync(directory.Child("data"), "--bcrypt-cost", "4");
        var (v2, v3) = (member.V2.Auth, member.V3.Auth);
        await member.V2.Keys.SetAsync("/shop/k", "1");
        await member.V2.Keys.SetAsync("/stock/k", "1");
        await v2.CreateRoleAsync(new Role("reader", Read: ["/shop/*", "/stock/*"], Write: []));
        await v2.CreateUserAsync("clerk", "pw", ["reader"]);
        await v2.CreateUserAsync("boss", "pw", ["root"]);
        await v3.RoleAddAsync(new AuthRoleAddRequest { Name = "reader" });
        await v3.UserAddAsync(new AuthUserAddRequest { Name = "clerk", Password = "other" });
        await v3.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "other" });
        await v3.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });

        var refused = await member.RunAsync("migrate", "/shop", "--once", "--with-users");

        Assert.Contains(": the role reader, the user clerk. Nothing was changed.", refused.Errors, StringComparison.Ordinal);
        Assert.Equal((4, 0, ""), (refused.ExitCode, await CountPermissionsAsync(), await RolesOfAsync("clerk")));
        Assert.Empty(await member.RangeAsync("/shop"));

        var merged = Succeeded(await member.RunAsync("migrate", "/shop", "--once", "--with-users", "--merge-users"));
        Succeeded(await member.RunAsync("migrate", "/stock", "--once", "--with-users"));

        Assert.Contains("Not carried: the role root of user boss: v3 has a root", merged.Errors, StringComparison.Ordinal);
        Assert.Equal((2, "reader", ""), (await CountPermissionsAsync(), await RolesOfAsync("clerk"), await RolesOfAsync("boss")));

        async Task<int> CountPermissionsAsync() => (await v3.RoleGetAsync(new AuthRoleGetRequest { Role = "reader" })).Perm.Count;

        async Task<string> RolesOfAsync(string user) =>
            string.Join(' ', (await v3.UserGetAsync(new AuthUserGetRequest { Name = user })).Roles);
    }

    private static CtlResult Succeeded(CtlResult result)
    {
        Assert.True(result.ExitCode == 0, result.ToString());
        return result;
    }

    private string[] To(TestMember target) => target == Source ? [] : ["--to", target.Url];

    private async Task<ChildProcess> FollowAsync(params string[] arguments)
    {
        var process = NetcdctlProcess.Start(["--endpoints", Source.Url, .. arguments]);
        await Poll.UntilAsync("it follows", () => process.HasExited || process.Errors.Contains("Following", StringComparison.Ordinal));
        Assert.False(process.HasExited, process.Errors);
        return process;
    }
}
