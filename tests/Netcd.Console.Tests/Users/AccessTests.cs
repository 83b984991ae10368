using System.Text.Json;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Users;

[Collection(BrowserCollection.Name)]
public sealed class AccessTests(Browser browser)
{
    [Fact]
    public Task Root_lets_alice_in_and_alice_sees_what_she_may() => browser.VisitNewAsync(new BrowserNewContextOptions(), memberCount: 3, async visit =>
    {
        await visit.Cluster.PutAsync("/app/colour", "red");
        await visit.Cluster.PutAsync("/secret", "gold");
        await visit.OpenAsync("users/");
        await visit.PressAsync("Turn on");
        await visit.FillAsync("Password of root", "r00t");
        await visit.ConfirmAsync("Turn on");
        await visit.SeesAsync("Authentication is on");
        await Expect(visit.Page.Locator(".quorum.warn")).ToContainTextAsync("all v3 keys. To close the v3 API, start every member with");

        await visit.PressAsync("New role");
        await visit.FillAsync("Name", "app");
        await visit.FillAsync("May read", "/app\n/app/*");
        await visit.ConfirmAsync("Save");
        await visit.ClosedAsync();
        await visit.PressAsync("Edit: guest");
        await visit.FillAsync("May read", "");
        await visit.FillAsync("May write", "");
        await visit.ConfirmAsync("Save");
        await visit.ClosedAsync();
        await visit.PressAsync("New user");
        await visit.FillAsync("Name", "alice");
        await visit.FillAsync("Password", "wonder");
        await visit.Dialog.GetByLabel("app").CheckAsync();
        await visit.ConfirmAsync("Save");
        await visit.ClosedAsync();

        await visit.Page.Locator(".question [name=user]").SelectOptionAsync("alice");
        await visit.Page.GetByPlaceholder("/app/x").FillAsync("/app/colour");
        await visit.SeesAsync("Yes: the role app allows /app/*.");
        await visit.Page.Locator(".question [name=kind]").SelectOptionAsync("write");
        await visit.SeesAsync("No. Roles: app.");

        await visit.Page.GetByRole(AriaRole.Button, new() { Name = "Log out root" }).ClickAsync();
        await visit.SeesAsync("Only root sees users and roles.");
        await visit.Page.Locator("header").GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
        await visit.FillAsync("Name", "alice");
        await visit.FillAsync("Password", "wonder");
        await visit.ConfirmAsync("Log in");
        await visit.ClosedAsync();

        await visit.Page.GetByRole(AriaRole.Link, new() { Name = "Keys" }).ClickAsync();
        await visit.SeesAsync("alice may not do this");
        await visit.SeesAsync("Search for the beginning of a path that alice may see");
        await visit.Page.GetByRole(AriaRole.Searchbox).FillAsync("/app/");
        await visit.Row("colour").ClickAsync();
        await Expect(visit.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("red");
        Assert.DoesNotContain("wonder", await visit.Page.EvaluateAsync<string>("JSON.stringify([localStorage, sessionStorage, document.cookie, location.href])"));
    });

    /// <summary>The page decides "may alice read this?" by itself, so it must decide as the server does.</summary>
    [Fact]
    public Task The_page_and_the_server_agree_on_what_a_role_allows() => browser.VisitNewAsync(new BrowserNewContextOptions(), memberCount: 1, async visit =>
    {
        string[] patterns = ["/app/*", "/pre*", "/one", "/dir/"];
        string[] keys = ["/app", "/app/x", "/apple", "/pre", "/prefix/x", "/one", "/one/x", "/dir", "/dir/", "/other"];
        var role = JsonSerializer.Serialize(new { role = "r", permissions = new { kv = new { read = patterns, write = Array.Empty<string>() } } });
        await visit.SendAsync("PUT", "/v2/auth/roles/r", role);
        await visit.SendAsync("PUT", "/v2/auth/users/alice", """{"user":"alice","password":"x","roles":["r"]}""");
        await visit.SendAsync("PUT", "/v2/auth/users/root", """{"user":"root","password":"x"}""");
        await visit.SendAsync("PUT", "/v2/auth/enable");
        await visit.OpenAsync("users/");

        foreach (var (key, isRecursive) in keys.SelectMany(key => new[] { (key, false), (key, true) }))
        {
            const string Question = "async ([role, key, isRecursive]) => (await import('./users/permission.js')).permits([JSON.parse(role)], { kind: 'read', key, isRecursive }) !== null";
            var target = $"/v2/keys{key}?recursive={(isRecursive ? "true" : "false")}";
            var answer = await visit.Cluster.SendAsync(Login.Request("GET", target, "alice:x"));

            Assert.True(
                await visit.Page.EvaluateAsync<bool>(Question, new object[] { role, key, isRecursive }) == (answer.Status != 401),
                $"{key}, recursive {isRecursive}: the server answers {answer.Status}");
        }
    });
}
