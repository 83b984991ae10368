using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;

namespace Netcd.Console.Tests.Serving;

/// <summary>Tests the page when the browser fails to fetch one of its modules.</summary>
[Collection(BrowserCollection.Name)]
public sealed class FailedLoadTests(BrowserFixture browser)
{
    private const string Module = "**/parts/dialog.js";

    [Fact]
    public Task After_one_failure_the_page_starts_at_the_same_address() =>
        browser.VisitAsync(new BrowserNewContextOptions(), async session =>
        {
            var requests = 0;
            await session.Cluster.PutAsync("/colour", "red");
            await session.Page.RouteAsync(Module, route => ++requests == 1 ? route.AbortAsync() : route.ContinueAsync());

            await session.OpenAsync("keys/colour");

            await Assertions.Expect(session.ValuePanel).ToHaveTextAsync("red");
        });

    [Fact]
    public Task A_lasting_failure_gives_a_message() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.Page.RouteAsync(Module, route => route.AbortAsync());

        await session.Page.GotoAsync(ConsoleCluster.ConsoleUrl(session.Cluster.Running[0]));

        await session.ExpectTextAsync("scripts did not load");
    });
}
