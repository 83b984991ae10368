using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>Runs axe on each view to check names, roles and order, and contrast in light and dark mode.</summary>
[Collection(BrowserCollection.Name)]
public sealed class AccessibilityTests(BrowserFixture browser)
{
    [Fact]
    public Task Every_view_passes_the_accessibility_checks() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red");
        const string EachToken = "size: [large, 1, true] # comment";
        var old = await session.V3.PutAsync("/app/size", "small");
        await session.V3.PutAsync("/app/size", EachToken, await session.V3.GrantAsync(ttl: 3600));
        await session.OpenAsync("v3/keys?key=/app/size");
        await Expect(session.ValuePanel.Locator(".token-comment")).ToBeVisibleAsync();
        await CheckAsync(session.Page, "a v3 key");
        foreach (var (view, text) in ((string, string)[])[
            ("v3/leases", "/app/size"), ("v3/storage", "Total"), ("v3/users", "All permissions"),
            ("live/", "Pause"), ("members/", "may fail"),
            ("users/", "Check a permission"), ("keys/app/colour", "red")])
        {
            await session.OpenAsync(view);
            await session.ExpectTextAsync(text);
            await CheckAsync(session.Page, view);
        }

        foreach (var (view, button, text) in ((string, string, string)[])[
            ("keys/app/colour", "Delete", "To confirm"),
            ($"v3/keys?key=/app/size&revision={old}", $"Restore revision {old:N0}", "keeps its lease"),
            ("v3/storage", "Download a snapshot", "only root"), ("v3/keys?key=/app/size", "Rename", "Each transaction")])
        {
            await session.OpenAsync(view);
            await session.ClickButtonAsync(button);
            await Expect(session.Dialog).ToContainTextAsync(text);
            await CheckAsync(session.Page, button);
            await session.ConfirmAsync("Cancel");
        }
    });

    /// <summary>Runs all rules in light mode, and only the contrast rule in dark mode.</summary>
    private static async Task CheckAsync(IPage page, string view)
    {
        await CheckAsync(page, rules: null, view);
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await CheckAsync(
            page, new AxeRunOptions { RunOnly = new RunOnlyOptions { Type = "rule", Values = ["color-contrast"] } }, $"{view} at night");
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
    }

    private static async Task CheckAsync(IPage page, AxeRunOptions? rules, string view)
    {
        var result = await page.RunAxe(rules);
        Assert.True(
            result.Violations.Length == 0,
            string.Join('\n', result.Violations.Select(
                rule => $"{view}: {rule.Help}: {string.Join(", ", rule.Nodes.Select(node => node.Html))}")));
    }
}
