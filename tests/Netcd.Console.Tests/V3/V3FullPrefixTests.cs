using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3FullPrefixTests(BrowserFixture browser)
{
    [Fact]
    public Task The_storage_page_leads_with_a_full_prefix() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.Page.RouteAsync("**/netcd/usage", static route => route.FulfillAsync(new()
        {
            Body = """{"v3":[],"quotas":[{"prefix":"/a/","keys":2,"bytes":90,"historyBytes":0,"limitKeys":2}]}""",
        }));

        await session.OpenAsync("v3/storage/");

        await Assertions.Expect(session.Page.Locator(".quorum").First).ToContainTextAsync("The prefix /a/ is full.");
    });
}
