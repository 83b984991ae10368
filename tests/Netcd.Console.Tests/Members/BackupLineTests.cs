using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class BackupLineTests(BrowserFixture browser)
{
    [Fact]
    public Task The_members_page_says_how_far_the_backup_is() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var lagSeconds = 0;
        await session.Page.RouteAsync("**/metrics", route => route.FulfillAsync(new()
        {
            Body = $"netcd_backup_lag_seconds {lagSeconds}\nnetcd_backup_last_write_age_seconds 95.2\n",
            Headers = new Dictionary<string, string> { ["Access-Control-Allow-Origin"] = "*" },
        }));
        await session.OpenAsync("members/");
        await session.ExpectTextAsync("The backup is current: its last write is 95 s old.");

        lagSeconds = 90;
        await session.Page.ReloadAsync();
        await session.ExpectTextAsync("The backup lacks the writes of the last 90 s.");
    });

    [Fact]
    public Task Members_that_the_browser_cannot_ask_are_shown_through_their_peer_ports() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 2, async session =>
    {
        await session.Page.RouteAsync("**/version", static route => route.AbortAsync());

        await session.OpenAsync("members/");

        await Assertions.Expect(session.Page.Locator("td span[title^='etcd 3']")).ToHaveCountAsync(2);
    });
}
