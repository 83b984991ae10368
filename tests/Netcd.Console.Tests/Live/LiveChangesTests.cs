using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Live;

[Collection(BrowserCollection.Name)]
public sealed class LiveChangesTests(BrowserFixture browser)
{
    private static readonly Regex Fresh = new("fresh");

    [Fact]
    public Task Changes_are_listed_filtered_and_paused() => browser.VisitAsync(async session =>
    {
        await session.OpenLiveAsync();
        var rows = session.Page.GetByRole(AriaRole.Listitem);
        await session.ExpectTextAsync("Nothing has changed since this page was opened.");
        await session.Cluster.PutAsync("/app/colour", "red");
        await session.Cluster.PutAsync("/jobs/1", "start");
        await Expect(rows).ToHaveCountAsync(2);

        await session.SendAsync("DELETE", "/v2/keys/jobs/1");
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("deleted");
        await Expect(rows).ToHaveCountAsync(1);
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("put");
        await Expect(rows).ToHaveCountAsync(2);
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("delete");
        await Expect(rows).ToHaveCountAsync(1);
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("/app");
        await Expect(rows).ToContainTextAsync(["/app/colour"]);

        await session.ClickButtonAsync("Pause");
        await session.Cluster.PutAsync("/jobs/2", "not counted");
        await session.Cluster.PutAsync("/app/colour", "green");
        await session.ExpectTextAsync("Paused, 1 new change");
        await rows.ClickAsync();
        await Expect(session.ValuePanel).ToHaveTextAsync("green");
        await session.Page.GoBackAsync();
        await session.ExpectTextAsync("Paused, 1 new change");
        await Expect(rows).ToHaveCountAsync(1);

        await session.ClickButtonAsync("Resume");
        await Expect(rows).ToHaveCountAsync(2);
        await Expect(session.Main.Locator(".active")).ToContainTextAsync("red"); // The selection stays with its change.
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("ted"); // A part of "deleted".
        await Expect(rows).ToHaveCountAsync(0);
    });

    [Fact]
    public Task The_tree_shows_writes_from_other_clients() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red");
        await session.OpenAsync("keys/app");
        await session.ExpectRowsAsync("app", "colour");
        await session.Cluster.PutAsync("/app/port", "8080");

        await Expect(session.Row("port")).ToContainTextAsync("8080");
        await Expect(session.Row("port")).ToHaveClassAsync(Fresh);

        await session.Row("app").Locator(".twist").ClickAsync();
        await Expect(session.Row("port")).ToHaveCountAsync(0);
        await Expect(session.Row("app")).Not.ToHaveClassAsync(Fresh);
        await session.Cluster.PutAsync("/app/port", "8081");
        await Expect(session.Row("app")).ToHaveClassAsync(Fresh); // The collapsed row is highlighted for the change inside it.

        await session.SendAsync("DELETE", "/v2/keys/app?recursive=true");
        await session.ExpectTextAsync("This key was deleted or has expired.");
    });

    /// <summary>A browser allows six connections per server, and each tab that watches for changes holds one.</summary>
    [Fact]
    public Task Many_tabs_can_be_open() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        const string SetHiddenScript =
            "(isBehind) => { window.isBehind = isBehind; document.dispatchEvent(new Event('visibilitychange')); }";
        // A headless browser reports every tab as visible.
        await session.Page.Context.AddInitScriptAsync("Object.defineProperty(document, 'hidden', { get: () => window.isBehind === true })");
        await session.Cluster.PutAsync("/colour", "red");
        await session.OpenAsync("keys/colour");
        await session.ExpectTextAsync("red");
        await session.Page.EvaluateAsync(SetHiddenScript, true);
        for (var tab = 2; tab <= 7; tab++)
        {
            var other = await session.Page.Context.NewPageAsync();
            await other.GotoAsync(session.Page.Url);
            await Expect(other.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("red");
            await other.EvaluateAsync(SetHiddenScript, true);
        }

        await session.Cluster.PutAsync("/colour", "green");
        await session.Page.EvaluateAsync(SetHiddenScript, false);
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("green");
    });

    /// <summary>A listing is a snapshot of the directory, and a large one takes time to arrive.</summary>
    [Fact]
    public Task A_change_during_a_directory_listing_is_not_missed() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/early", "1");
        await session.OpenAsync("keys/");
        await Expect(session.Row("app")).ToBeVisibleAsync();
        await session.Page.RouteAsync("**/v2/keys/app/?sorted=true", async route =>
        {
            var listing = await route.FetchAsync();
            await session.Cluster.PutAsync("/app/late", "2");
            await Expect(session.Row("app")).ToHaveClassAsync(Fresh); // The page has received the event.
            await route.FulfillAsync(new() { Response = listing });
        });

        await session.Row("app").ClickAsync();

        await Expect(session.Row("early")).ToBeVisibleAsync();
        await Expect(session.Row("late")).ToBeVisibleAsync();
    });

    [Fact]
    public Task Changes_missed_while_the_member_was_down_are_reported() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 3, async session =>
    {
        await session.Cluster.PutAsync("/app/first", "1");
        await session.OpenLiveAsync();
        await session.Cluster.PutAsync("/app/seen", "1");
        await Expect(session.Page.GetByRole(AriaRole.Listitem)).ToHaveCountAsync(1);

        var watched = session.Cluster.Members[0];
        await watched.KillAsync();
        await session.ExpectTextAsync("This member is unreachable.");
        await session.Cluster.FillAsync([.. Enumerable.Repeat("/app/missed", 1100)]); // More than the event history holds.
        await watched.RestartAsync();

        await session.ExpectTextAsync("Changes were missed between index");
        await session.ExpectTextAsync("/app/missed"); // The events that are still in the history.
        await session.Cluster.PutAsync("/app/later", "1");
        await session.ExpectTextAsync("/app/later");
    });
}
