using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>A view shows the answer to the current question, and says what it does not have.</summary>
[Collection(BrowserCollection.Name)]
public sealed class AnsweringTests(BrowserFixture browser)
{
    [Fact]
    public Task A_lease_or_a_key_does_not_stay_while_the_next_one_is_loading() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("/lock/A", "", await session.V3.GrantAsync(ttl: 3600));
        await session.V3.PutAsync("/lock/B", "", await session.V3.GrantAsync(ttl: 3600));
        await Task.WhenAll(session.Cluster.PutAsync("/a", "first"), session.Cluster.PutAsync("/b", "second"));

        await AskAsync("v3/leases?lease=/lock/A", "/lock/A", "**/v3/lease/timetolive", "v3/leases?lease=/lock/B", "/lock/B", ".report");
        await AskAsync("keys/a", "first", "**/v2/keys/b", "keys/b", "second", ".pane");

        async Task AskAsync(string oldView, string oldAnswer, string stalled, string view, string answer, string part)
        {
            await session.OpenAsync(oldView);
            await Expect(session.Main.Locator(part)).ToContainTextAsync(oldAnswer);
            var release = await session.StallAsync(stalled);
            await session.OpenAsync(view);
            await Expect(session.Main.Locator(part)).ToContainTextAsync("loading …");
            await Expect(session.Main.Locator(part).GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
            release.SetResult();
            await Expect(session.Main.Locator(part)).ToContainTextAsync(answer);
        }
    });

    [Fact]
    public Task The_search_leads_to_the_history_of_a_deleted_key() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("other", "");
        await session.V3.PutAsync("gone", """{"kind":"postgres","host":"a"}""");
        await session.V3.PutAsync("gone", """{"kind":"postgres", "host": "a"}""");
        await session.V3.DeleteAsync("gone");
        await session.OpenAsync("v3/keys");

        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync("gone");
        await session.ClickLinkAsync("Look for a deleted key gone");
        await session.ClickButtonAsync("Look for a deleted key of this name");

        await session.ExpectTextAsync("Only the formatting differs.");
        await session.Main.GetByRole(AriaRole.Link, new() { Name = "View at revision" }).First.ClickAsync();
        await Expect(session.ValuePanel).ToContainTextAsync("postgres");
        await Expect(session.Main.GetByRole(AriaRole.Tab, new() { Name = "Kubernetes" })).ToHaveCountAsync(0);
    });

    [Fact]
    public Task The_list_of_changes_says_that_it_has_dropped_some() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("v3/live");
        await session.ExpectTextAsync("Nothing has changed");
        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync("rare");
        await session.ClickButtonAsync("Pause");

        await session.V3.PutAllAsync(Enumerable.Range(0, 6200).Select(static number => $"k{number}"));

        await session.ExpectTextAsync("Only the last 5,000 changes are kept");
    });
}
