using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>Every view is current, or says that it is not.</summary>
[Collection(BrowserCollection.Name)]
public sealed class RefreshingTests(BrowserFixture browser)
{
    [Fact]
    public Task Alarms_users_and_permissions_of_other_clients_show_without_a_reload() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var v3 = session.V3;
        await v3.PutAllAsync(["a/1", "b/1"]);
        await session.OpenAsync("v3/users");
        await session.ExpectTextAsync("There are no users yet.");
        var memberID = $"{(await v3.CallAsync("cluster/member/list", new { }))["members"]![0]!["ID"]}";
        await v3.AddUserAsync("alice", "app", ("READ", "a/", "a0"));
        await v3.AddUserAsync("root", "root");
        await v3.CallAsync("maintenance/alarm", new { action = "ACTIVATE", memberID, alarm = "NOSPACE" });
        await session.ExpectTextAsync("NOSPACE alarm of member n1");
        await session.ExpectTextAsync("Read: prefix a/");

        await v3.CallAsync("maintenance/alarm", new { action = "DEACTIVATE", memberID, alarm = "NOSPACE" });
        await v3.CallAsync("auth/enable", new { });
        await session.ExpectTextAsync("v3 authentication is on: log in.");
        await session.LogInAsync("alice", "x");
        await session.ClickLinkAsync("Keys");
        await session.ExpectRowsAsync("a/", "1");
        await Expect(session.Page.GetByText("NOSPACE")).ToHaveCountAsync(0);

        var perm = new { permType = "READ", key = V3TestClient.Bytes("b/"), range_end = V3TestClient.Bytes("b0") };
        await (await v3.LogInAsync("root", "x")).CallAsync("auth/role/grant", new { name = "app", perm });
        await session.ExpectRowsAsync("a/", "b/");

        await session.OpenAsync("users/");
        await session.ExpectTextAsync("v3 authentication closes the v2 keys");
    });

    [Fact]
    public Task A_hidden_key_stays_current_after_another_was_shown() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/d/_a", "one");
        await session.Cluster.PutAsync("/d/_b", "other");
        foreach (var (name, value) in new[] { ("_a", "one"), ("_b", "other"), ("_a", "one") })
        {
            await session.OpenAsync($"keys/d/{name}");
            await Expect(session.ValuePanel).ToHaveTextAsync(value);
        }

        await session.Cluster.PutAsync("/d/_a", "two");

        await Expect(session.ValuePanel).ToHaveTextAsync("two");
    });

    [Fact]
    public Task A_v2_user_with_one_prefix_exports_it_and_sees_when_it_is_revoked() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        const string Prefix = """{"kv":{"read":["/app/*"]}}""";
        await session.Cluster.PutAsync("/app/k", "v");
        await session.SendAsync("PUT", "/v2/auth/roles/r", $$"""{"role":"r","permissions":{{Prefix}}}""");
        await session.SendAsync("PUT", "/v2/auth/users/al", """{"user":"al","password":"x","roles":["r"]}""");
        await session.SendAsync("PUT", "/v2/auth/users/root", """{"user":"root","password":"x"}""");
        await session.SendAsync("PUT", "/v2/auth/enable");
        await session.Page.Clock.InstallAsync();
        await session.OpenAsync("keys/app");
        await session.ExpectRowsAsync("app", "k");
        await session.LogInAsync("al", "x");
        await session.ExpectDialogClosedAsync();

        await session.ClickButtonAsync("Export");
        await session.ConfirmAsync("Export");
        await session.ExpectTextAsync("1 key exported");
        await session.ClickLinkAsync("Live");
        await session.ExpectTextAsync("Only the changes below /app are listed.");

        await session.Cluster.SendAsync(BasicAuth.Request("DELETE", "/v2/auth/roles/r", "root:x"));
        await session.Page.Clock.FastForwardAsync(15_000);
        await session.ExpectTextAsync("You may not see changes below /app.");
    });

    [Theory]
    [InlineData("v3/live")]
    [InlineData("live/")]
    public Task Live_notices_an_older_copy_of_the_cluster_and_follows_that(string view) =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var member = session.Cluster.Members[0];
        using var copies = new TemporaryDirectory();
        await member.StopAsync();
        ChildProcess.Succeed("cp", ["-a", member.Options.DataDir, copies.Child("old")]);
        await member.RestartAsync();
        await session.Page.RunAndWaitForResponseAsync(
            () => session.OpenAsync(view), static response => response.Url.Contains("/wa", StringComparison.Ordinal)
                || response.Url.Contains("wait=true", StringComparison.Ordinal));
        foreach (var number in Enumerable.Range(0, 10))
        {
            await PutAsync($"/lost{number}");
        }

        await session.ExpectTextAsync("/lost9");

        await member.KillAsync();
        member.Wipe();
        ChildProcess.Succeed("cp", ["-a", copies.Child("old"), member.Options.DataDir]);
        await member.RestartAsync();

        await Expect(session.Main.GetByRole(AriaRole.Status)).ToContainTextAsync("The cluster was restored or replaced.");
        await Poll.UntilAsync(
            "the page follows the new changes",
            async () =>
            {
                await PutAsync("/after");
                return await session.Main.GetByText("/after").CountAsync() > 0 ? view : null;
            },
            static () => "");

        Task PutAsync(string key) => view is "live/" ? session.Cluster.PutAsync(key, "x") : session.V3.PutAsync(key, "x");
    });

    [Fact]
    public Task A_view_that_cannot_be_read_says_so_and_a_refresh_keeps_the_focus_and_the_selection() => browser.VisitAsync(async session =>
    {
        await session.V3.CallAsync("lease/grant", new { ID = 7, TTL = 3000 });
        await session.V3.PutAsync("first", "x", lease: 7);
        await session.OpenAsync("v3/leases?lease=7");
        var revoke = session.Main.GetByRole(AriaRole.Button, new() { Name = "Revoke" });
        await session.Main.GetByRole(AriaRole.Link, new() { Name = "first" }).SelectTextAsync();
        await revoke.FocusAsync();

        await session.Page.RouteAsync("**/v3/lease/timetolive", static route => route.AbortAsync());
        await session.ExpectTextAsync("since it cannot be read now");
        var countdown = session.Main.Locator(".countdown");
        await Expect(countdown).Not.ToHaveTextAsync(await countdown.InnerTextAsync());
        await session.V3.PutAsync("a second", "x", lease: 7);
        await session.Page.UnrouteAllAsync();

        await session.ExpectTextAsync("a second");
        await Expect(session.Page.GetByText("since it cannot be read now")).ToHaveCountAsync(0);
        await Expect(revoke).ToBeFocusedAsync();
        Assert.Equal("first", await session.Page.EvaluateAsync<string>("getSelection().toString()"));

        await session.OpenAsync("v3/keys?key=first");
        await session.ClickTabAsync("Base64");
        await session.V3.PutAsync("first", "y");
        await Expect(session.ValuePanel).ToHaveTextAsync("eQ==");
        await Expect(session.Page.GetByRole(AriaRole.Tab, new() { Name = "Base64" })).ToBeFocusedAsync();
        await session.V3.CallAsync("lease/revoke", new { ID = 7 });
    });
}
