using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class DamageTests(BrowserFixture browser)
{
    [Theory]
    [InlineData(1, "This member has damaged files.")]
    [InlineData(2, "This member has repaired damaged files within the last day.")]
    public Task An_open_page_tells_of_damage_and_its_repair(int memberCount, string banner) =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount, async session =>
    {
        var db = Path.Combine(session.Cluster.Members[0].Options.DataDir, "member", "snap", "db");
        await session.V3.PutAsync("key", "<precious>");
        await Poll.UntilAsync("db has the value", () => FileText.Has(db, "<precious>"));
        await session.OpenAsync("members/");
        await Expect(session.Page.Locator(".large")).ToHaveTextAsync("0");
        await Expect(session.Page.GetByText("damaged files")).ToHaveCountAsync(0);

        FileText.Flip(db, "<precious>");
        await session.SendAsync("PUT", "/config/local/scrub");

        await session.ExpectTextAsync(banner);
    });

    [Fact]
    public Task A_failing_disk_is_not_called_full() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.FakeProbesAsync(static report => (report["usedBytes"], report["hasDiskFailed"]) = (1, true));

        await session.OpenAsync("members/");

        await session.ExpectTextAsync("cannot be written");
    });
}
