using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>A click goes to what was pressed, whatever changes before the release.</summary>
[Collection(BrowserCollection.Name)]
public sealed class ClickTests(BrowserFixture browser)
{
    private const string Status = "**/netcd/members";

    [Fact]
    public Task A_v2_key_keeps_its_click_when_another_takes_its_row() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/pressed", "its value");
        await OpenWithBannerAsync(session, () => session.OpenAsync("keys/"));

        await ClickAsync(session, session.Row("pressed"), meanwhile: async () =>
        {
            await session.Cluster.PutAsync("/first", "x");
            await Expect(session.Main.GetByRole(AriaRole.Link, new() { Name = "first" })).ToBeVisibleAsync();
        });

        await Expect(session.ValuePanel).ToHaveTextAsync("its value");
        await session.ExpectRowsAsync("first", "pressed");
    });

    [Fact]
    public Task A_v3_key_keeps_its_click_when_another_takes_its_row() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("pressed", "its value");
        await OpenWithBannerAsync(session, () => session.OpenAsync("v3/keys"));
        await session.ExpectTextAsync("its value"); // The row is complete.

        await ClickAsync(session, session.Row("pressed"), meanwhile: async () =>
        {
            await session.V3.PutAsync("first", "x");
            await Expect(session.Main.GetByRole(AriaRole.Definition).First).ToHaveTextAsync("2");
        });

        await Expect(session.ValuePanel).ToHaveTextAsync("its value");
    });

    [Fact]
    public Task A_listed_change_keeps_its_click_when_a_newer_one_arrives() => browser.VisitAsync(async session =>
    {
        await OpenWithBannerAsync(session, session.OpenLiveAsync);
        await session.Cluster.PutAsync("/pressed", "its value");

        await ClickAsync(session, session.Main.GetByRole(AriaRole.Listitem), meanwhile: async () =>
        {
            await session.Cluster.PutAsync("/newer", "x");
            await Expect(session.Main.GetByRole(AriaRole.Status)).ToContainTextAsync("2 changes");
        });

        await Expect(session.ValuePanel).ToHaveTextAsync("its value");
    });

    [Fact]
    public Task The_banner_does_not_move_the_view_during_a_click() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/pressed", "its value");
        await OpenWithBannerAsync(session, () => session.OpenAsync("keys/"));

        await ClickAsync(session, session.Row("pressed"), meanwhile: async () =>
        {
            await session.Page.UnrouteAsync(Status);
            await Expect(session.Page.GetByRole(AriaRole.Banner).GetByRole(AriaRole.Link, new() { Name = "leader" })).ToBeVisibleAsync();
        });

        await Expect(session.ValuePanel).ToHaveTextAsync("its value");
        await Expect(session.Page.GetByText("This member is unreachable.")).ToBeHiddenAsync();
    });

    /// <summary>Otherwise the banner of a slow member comes and goes with the load, also just before the press.</summary>
    private static async Task OpenWithBannerAsync(ConsoleSession session, Func<Task> open)
    {
        await session.Page.RouteAsync(Status, static route => route.AbortAsync());
        await open();
        await session.ExpectTextAsync("This member is unreachable.");
    }

    private static async Task ClickAsync(ConsoleSession session, ILocator row, Func<Task> meanwhile)
    {
        await row.HoverAsync();
        await session.Page.Mouse.DownAsync();

        // Chromium synthesizes such a move at times, and it ends ":active".
        var devTools = await session.Page.Context.NewCDPSessionAsync(session.Page);
        await devTools.SendAsync("Input.dispatchMouseEvent", new() { ["type"] = "mouseMoved", ["x"] = 0, ["y"] = 0, ["buttons"] = 0 });
        await meanwhile();
        await session.Page.EvaluateAsync("() => new Promise(requestAnimationFrame)"); // A list draws one frame after its view.
        await session.Page.Mouse.UpAsync();
    }
}
