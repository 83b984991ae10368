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
        await session.V3.PutAsync("/app/size", "large", await session.V3.GrantAsync(ttl: 3600));
        foreach (var (view, text) in ((string, string)[])[
            ("v3/keys?key=/app/size", "Mod revision"), ("v3/leases", "/app/size"), ("v3/storage", "Total"), ("v3/users", "All permissions"),
            ("live/", "Pause"), ("members/", "may fail"),
            ("users/", "Check a permission"), ("keys/app/colour", "red")])
        {
            await session.OpenAsync(view);
            await session.ExpectTextAsync(text);
            await CheckAsync(session.Page, view);
        }

        await session.ClickButtonAsync("Delete");
        await Expect(session.Dialog).ToBeVisibleAsync();
        await CheckAsync(session.Page, "a dialog");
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
