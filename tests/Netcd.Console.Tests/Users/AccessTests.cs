using System.Text.Json;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Users;

[Collection(BrowserCollection.Name)]
public sealed class AccessTests(BrowserFixture browser)
{
    [Fact]
    public Task A_user_created_by_root_sees_only_permitted_keys() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 3, async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red");
        await session.Cluster.PutAsync("/secret", "gold");
        await session.OpenAsync("users/");
        await session.TurnAuthOnAsync("r00t");
        await session.ExpectTextAsync("Authentication is on");
        await Expect(session.Page.Locator(".quorum.warn")).ToContainTextAsync("all v3 keys. To close the v3 API, start every member with");

        await session.ClickButtonAsync("New role");
        await session.FillAsync("Name", "app");
        await session.FillAsync("May read", "/app\n/app/*");
        await session.ConfirmAsync("Save");
        await session.ExpectDialogClosedAsync();
        await session.ClickButtonAsync("Edit: guest");
        await session.FillAsync("May read", "");
        await session.FillAsync("May write", "");
        await session.ConfirmAsync("Save");
        await session.ExpectDialogClosedAsync();
        await session.ClickButtonAsync("New user");
        await session.FillAsync("Name", "alice");
        await session.FillAsync("Password", "wonder");
        await session.Dialog.GetByLabel("app").CheckAsync();
        await session.ConfirmAsync("Save");
        await session.ExpectDialogClosedAsync();

        await session.Page.Locator(".question [name=user]").SelectOptionAsync("alice");
        await session.Page.GetByPlaceholder("/app/x").FillAsync("/app/colour");
        await session.ExpectTextAsync("Yes: the role app allows /app/*.");
        await session.Page.Locator(".question [name=kind]").SelectOptionAsync("write");
        await session.ExpectTextAsync("No. Roles: app.");

        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Log out root" }).ClickAsync();
        await session.ExpectTextAsync("Only root sees users and roles.");
        await session.Page.Locator("header").GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
        await session.FillAsync("Name", "alice");
        await session.FillAsync("Password", "wrong");
        await session.ConfirmAsync("Log in");
        await session.ExpectTextAsync("Wrong user name or password for v2.");
        await session.FillAsync("Password", "wonder");
        await session.ConfirmAsync("Log in");
        await session.ExpectDialogClosedAsync();

        await session.Page.GetByRole(AriaRole.Link, new() { Name = "Keys" }).ClickAsync();
        await session.ExpectTextAsync("alice may not do this");
        await session.ExpectTextAsync("Search for a prefix that alice may read");
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("/app/");
        await session.Row("colour").ClickAsync();
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("red");
        Assert.DoesNotContain("wonder",
            await session.Page.EvaluateAsync<string>("JSON.stringify([localStorage, sessionStorage, document.cookie, location.href])"));
    });

    [Fact]
    public Task The_root_of_v3_logs_in_to_add_a_member() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.Cluster.Members[0].Running.EnableRootAsync("r00t");
        var peerUrl = $"http://127.0.0.1:{FreePorts.Take()}";
        await session.OpenAsync("members/");
        await AddMemberAsync();
        await Expect(session.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("log in");
        await session.ConfirmAsync("Cancel");

        await session.Page.Locator("header").GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
        await session.FillAsync("Name", "root");
        await session.FillAsync("Password", "wrong");
        await session.ConfirmAsync("Log in");
        await session.ExpectTextAsync("Wrong user name or password for v3.");
        await session.FillAsync("Password", "r00t");
        await session.ConfirmAsync("Log in");
        await session.ExpectDialogClosedAsync();
        await AddMemberAsync();
        await Expect(session.Dialog.Last).ToContainTextAsync($"--initial-advertise-peer-urls {peerUrl}");

        async Task AddMemberAsync()
        {
            await session.ClickButtonAsync("Add a member");
            await session.FillAsync("Peer URLs", peerUrl);
            await session.ConfirmAsync("Add");
        }
    });

    /// <summary>The page evaluates permissions locally, so its result must match the server's.</summary>
    [Fact]
    public Task The_page_and_the_server_agree_on_what_a_role_allows() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        string[] patterns = ["/app/*", "/pre*", "/one", "/dir/"];
        string[] keys = ["/app", "/app/x", "/apple", "/pre", "/prefix/x", "/one", "/one/x", "/dir", "/dir/", "/other"];
        var role = JsonSerializer.Serialize(
            new { role = "r", permissions = new { kv = new { read = patterns, write = Array.Empty<string>() } } });
        await session.SendAsync("PUT", "/v2/auth/roles/r", role);
        await session.SendAsync("PUT", "/v2/auth/users/alice", """{"user":"alice","password":"x","roles":["r"]}""");
        await session.SendAsync("PUT", "/v2/auth/users/root", """{"user":"root","password":"x"}""");
        await session.SendAsync("PUT", "/v2/auth/enable");
        await session.OpenAsync("users/");

        foreach (var (key, isRecursive) in keys.SelectMany(key => new[] { (key, false), (key, true) }))
        {
            const string PermitsScript = "async ([role, key, isRecursive]) => (await "
                + "import('./users/permission.js')).permits([JSON.parse(role)], { kind: 'read', key, isRecursive }) !== null";
            var target = $"/v2/keys{key}?recursive={(isRecursive ? "true" : "false")}";
            var response = await session.Cluster.SendAsync(BasicAuth.Request("GET", target, "alice:x"));

            Assert.True(
                await session.Page.EvaluateAsync<bool>(PermitsScript, new object[] { role, key, isRecursive }) == (response.Status != 401),
                $"{key}, recursive {isRecursive}: the server answers {response.Status}");
        }
    });
}
