using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3TreeTests(BrowserFixture browser)
{
    [Fact]
    public Task The_page_opens_on_the_API_that_has_data() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("");
        await session.ExpectTextAsync("There are no v3 keys yet.");
        await session.ClickLinkAsync("v2 keys are separate: show them");
        await session.ExpectTextAsync("There are no v2 keys yet.");

        await session.Cluster.PutAsync("/old", "2");
        await session.Page.GotoAsync(ConsoleCluster.ConsoleUrl(session.Cluster.Members[0]));
        await session.ExpectRowsAsync("old");

        await session.V3.PutAsync("/registry/new", "3");
        await session.Page.GotoAsync(ConsoleCluster.ConsoleUrl(session.Cluster.Members[0]));
        await session.ExpectRowsAsync("/", "registry/", "new");
        await session.ClickLinkAsync("v2");
        await session.ExpectRowsAsync("old");
    });

    [Fact]
    public Task With_v3_authentication_the_page_opens_on_v3_although_v2_asks_for_a_login_too() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.V3.PutAsync("color", "blue");
        await session.V3.AddUserAsync("root", role: "root");
        await session.V3.CallAsync("auth/enable", new { });

        await session.OpenAsync("");
        await session.LogInAsync("root", "x");

        await session.ExpectRowsAsync("color");
    });

    [Fact]
    public Task Any_bytes_make_a_key_and_stay_text() => browser.VisitAsync(async session =>
    {
        const string Markup = "<img src=x onerror=alert(1)>";
        string[] keys =
            ["\0", Markup, "\\x41", "a", "a/", "a//b", "a?b&c=%+#", "caf\u00c3\u00a9", "\u00e2\u0080\u00aex", "\u00ff\u00ff/\n"];
        foreach (var key in keys)
        {
            await session.V3.PutAsync(key, $"{Markup}{Array.IndexOf(keys, key)}");
        }

        await session.OpenAsync("v3/keys");
        await session.ExpectRowsAsync(@"\x00", Markup, @"\x5cx41", "a", "a/", "a?b&c=%+#", "café", @"\u202ex", @"\xff\xff/");
        await session.Row("a/").ClickAsync();
        await session.Row("/").ClickAsync();
        await session.Row(@"\xff\xff/").ClickAsync();
        string[] names = [@"\x00", Markup, @"\x5cx41", "a", "(empty name)", "b", "a?b&c=%+#", "café", @"\u202ex", @"\x0a"];
        foreach (var (index, name) in names.Index())
        {
            await session.Row(name).ClickAsync();
            await Expect(session.ValuePanel).ToHaveTextAsync($"{Markup}{index}");
        }

        await Expect(session.Page.Locator("img")).ToHaveCountAsync(0);
    });

    [Fact]
    public Task The_tree_the_key_and_the_list_follow_changes() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("app/colour", "red");
        await session.V3.PutAsync("gone/soon", "1");
        await session.OpenAsync("v3/keys?key=app/colour");
        await session.ExpectRowsAsync("app/", "colour", "gone/");

        await session.V3.PutAsync("app/colour", "green");
        await session.V3.PutAsync("app/sub/new", "1");
        await session.V3.DeleteAsync("gone/soon");
        await Expect(session.ValuePanel).ToHaveTextAsync("green");
        await session.ExpectRowsAsync("app/", "colour", "sub/");
        await Expect(session.Row("app/").Locator(".preview")).ToHaveTextAsync("2 keys");

        await session.ClickLinkAsync("Live");
        await Expect(session.Main.Locator(".tag")).ToHaveTextAsync(["deleted", "created", "updated"]);
        await session.Main.GetByText("gone/soon").ClickAsync();
        await Expect(session.ValuePanel).ToHaveTextAsync("1");
        await session.ExpectTextAsync("read-only");
    });

    /// <summary>The page closes its v3 watch while it shows v2.</summary>
    [Fact]
    public Task The_watch_resumes_and_reports_a_compacted_gap() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("v3/live");
        await session.ExpectTextAsync("Nothing has changed");
        await session.ClickLinkAsync("v2");
        await Expect(session.Page.GetByRole(AriaRole.Link, new() { Name = "Leases" })).ToHaveCountAsync(0);
        await session.V3.PutAsync("missed", "1");
        var compacted = await session.V3.PutAsync("missed", "2");
        await session.V3.PutAsync("kept", "3");
        await session.V3.CallAsync("kv/compaction", new { revision = compacted });

        await session.ClickLinkAsync("v3");

        await session.ExpectTextAsync("were compacted before this page got them");
        await Expect(session.Main.Locator(".name")).ToHaveTextAsync(["kept"]);
    });

    [Fact]
    public Task A_past_revision_and_the_history_of_a_key_are_shown() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("config", "first");
        await session.V3.PutAsync("removed", "x");
        var past = await session.V3.PutAsync("config", """{"port":1,"host":"a"}""");
        await session.V3.DeleteAsync("removed");
        await session.V3.PutAsync("config", """{"port":2,"host":"a"}""");
        await session.V3.CallAsync("kv/compaction", new { revision = past });
        await session.OpenAsync("v3/keys?key=config");

        await session.ClickTabAsync("History");
        await Expect(session.ValuePanel.Locator(".differs td")).ToHaveTextAsync(["\"port\": 1,", "\"port\": 2,"]);
        await session.ExpectTextAsync("1 older version is compacted.");
        await session.V3.PutAsync("config", "later");
        await Expect(session.ValuePanel.Locator(".tag")).ToHaveTextAsync(["version 4", "version 3", "version 2"]);

        await session.ClickButtonAsync("Revision…");
        foreach (var (text, error) in ((string, string)[])[
            ("-1", "is not a revision"), ($"{past - 1}", "is compacted"), ($"{past + 99}", "does not exist yet")])
        {
            await session.FillAsync("Revision", text);
            await session.ConfirmAsync("View");
            await Expect(session.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync(error);
        }

        await session.FillAsync("Revision", $"{past}");
        await session.ConfirmAsync("View");
        await session.ExpectRowsAsync("config", "removed");
        await Expect(session.ValuePanel).ToContainTextAsync("\"port\": 1");
        await Expect(session.Main.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToHaveCountAsync(0);
    });
}
