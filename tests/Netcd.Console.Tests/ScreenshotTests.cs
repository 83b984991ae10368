using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Files;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>
/// Produces the screenshots in <c>docs/console.md</c>. With <c>NETCD_REWRITE=1</c> they are retaken: review them before committing.
/// Without it, checks that each view still has the content of its screenshot.
/// </summary>
[Collection(BrowserCollection.Name)]
public sealed class ScreenshotTests(BrowserFixture browser)
{
    private static readonly string Folder = Path.Combine(SourceTree.Root, "docs", "console");

    [Fact]
    public Task Every_view_has_a_screenshot() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions
        {
            ReducedMotion = ReducedMotion.Reduce,
            ViewportSize = new() { Width = 1200, Height = 780 }
        }, memberCount: 3, async session =>
    {
        await FillAsync(session.Cluster);
        await session.Page.RouteAsync("**/console/figures*", route => route.FulfillAsync(new() { Json = BusyHour() }));
        await session.OpenAsync("keys/shop/config");
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToContainTextAsync("currency");
        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").FillAsync(
            "{\n  \"currency\": \"EUR\",\n  \"carts\": 400,\n  \"debug\": false\n}");
        await session.Cluster.PutAsync("/shop/config", "{\n  \"currency\": \"EUR\",\n  \"carts\": 250,\n  \"debug\": true\n}");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("Write conflict");
        await ScreenshotAsync(session.Page, "conflict");
        await session.ConfirmAsync("Keep theirs");

        await ScreenshotV3Async(session);

        await session.Page.GetByRole(AriaRole.Link, new() { Name = "Members" }).ClickAsync();
        await Expect(session.Page.GetByText(" free").First).ToBeVisibleAsync();
        await Expect(session.Page.Locator(".value-axis").First).ToHaveTextAsync("200/s100/s0/s");
        await Expect(session.Page.Locator(".time-axis").First).ToHaveTextAsync(new Regex(@"^(\d\d:\d\d){3}$"));
        await ScreenshotAsync(session.Page, "members");

        await session.V3.AddUserAsync("alice", role: "shop", ("READ", "/shop/", "/shop0"), ("READWRITE", "/shop/orders/", "/shop/orders0"));
        await session.ClickLinkAsync("Users");
        await session.TurnAuthOnAsync("x");
        await session.ExpectTextAsync("v3 authentication is on");
        await session.ExpectTextAsync("Read: prefix /shop/");
        await ScreenshotAsync(session.Page, "users");
    });

    [Fact]
    public Task The_phone_layout_has_a_screenshot_in_dark_mode_and_Chinese() => browser.VisitAsync(
        new BrowserNewContextOptions
        {
            ViewportSize = new() { Width = 390, Height = 780 },
            Locale = "zh-CN",
            ColorScheme = ColorScheme.Dark,
            HasTouch = true,
            IsMobile = true,
            ReducedMotion = ReducedMotion.Reduce,
        },
        async session =>
        {
            await session.OpenAsync("v3/members");
            await session.ExpectTextAsync("还可以失去的成员数");
            await Expect(session.Page.GetByText("剩余").First).ToBeVisibleAsync();
            Assert.Equal(390, await session.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
            await ScreenshotAsync(session.Page, "phone");
        });

    private static async Task ScreenshotV3Async(ConsoleSession session)
    {
        var v3 = session.V3;
        foreach (var name in (string[])["api-7d9f", "web-5c4b", "web-8e21"])
        {
            await v3.PutAsync($"/registry/pods/shop/{name}", V3TestClient.KubernetesObject("Pod", "shop", name));
            await v3.PutAsync($"/shop/hosts/{name}", "10.0.0.11:8080", await v3.GrantAsync(ttl: 600));
        }

        await v3.PutAllAsync([.. Enumerable.Range(20_000, 870).Select(number => $"/shop/orders/{number}")]);
        await v3.PutAsync("/shop/logo.png", "\x89PNG\r\n" + new string('\0', 9000));
        await session.OpenAsync("v3/keys?prefix=/registry/pods/shop/");
        await session.ExpectTextAsync("Pod shop/web-8e21");
        foreach (var (carts, debug) in ((int, string)[])[(100, "true"), (100, "false"), (250, "false")])
        {
            await v3.PutAsync("/shop/config", $$"""{"currency":"EUR","carts":{{carts}},"debug":{{debug}}}""");
        }

        await session.OpenAsync("v3/keys?key=/shop/config");
        await session.ClickTabAsync("History");
        await Expect(session.ValuePanel.Locator(".differs").First).ToContainTextAsync("250");
        await Expect(session.Row("orders/")).ToContainTextAsync("870");
        await session.ExpectTextAsync("binary, 9 kB");
        await ScreenshotAsync(session.Page, "keys");

        await session.ClickLinkAsync("Live");
        await v3.PutAsync("/registry/pods/shop/web-8e21", V3TestClient.KubernetesObject("Pod", "shop", "web-8e21"));
        await v3.DeleteAsync("/shop/hosts/web-5c4b");
        await session.ExpectTextAsync("deleted");
        await ScreenshotAsync(session.Page, "live");

        await session.ClickLinkAsync("Leases");
        await session.ExpectTextAsync("/shop/hosts/web-8e21");
        await ScreenshotAsync(session.Page, "leases");

        await session.OpenAsync("v3/storage?prefix=/shop/");
        await session.ExpectTextAsync("Total");
        await ScreenshotAsync(session.Page, "storage");
    }

    private static async Task FillAsync(ConsoleCluster cluster)
    {
        foreach (var (key, value) in ((string, string)[])[
            ("/build/number", "4711"), ("/shop/config", "{\n  \"currency\": \"EUR\",\n  \"carts\": 250,\n  \"debug\": false\n}"),
            ("/shop/hosts/web-1", "10.0.0.11:8080"), ("/shop/hosts/web-2", "10.0.0.12:8080"), ("/shop/hosts/web-3", "10.0.0.13:8080"),
            ("/shop/orders/last", "20870"), ("/shop/motd", "Closed on Sunday"), ("/traffic/routes/eu", "blue"),
            ("/traffic/routes/us", "green")])
        {
            await cluster.PutAsync(key, value);
        }
    }

    /// <summary>Generates an hour of chart data for a busy member. A member that has just started has none.</summary>
    private static object BusyHour()
    {
        const int Seconds = 3600;
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var (writes, reads) = (0.0, 0.0);
        List<double[]> samples = [];
        for (var second = 0; second <= Seconds; second += 10)
        {
            var load = 1 + Math.Sin(second / 500.0) + (0.3 * Math.Sin(second / 37.0));
            writes += 10 * (20 + (60 * load));
            reads += 10 * (150 + (200 * load));
            samples.Add([now - Seconds + second, writes, writes * 0.0031, reads, reads * 0.0002, writes / 4, writes / 4 * 0.0012,
                Math.Round(24 + (9 * load)), 41e6 + (3e6 * load)]);
        }

        return new
        {
            figures =
            (string[])["writes", "writeSeconds", "reads", "readSeconds", "syncs", "syncSeconds", "watchers", "memoryBytes"],
            samples
        };
    }

    private static async Task ScreenshotAsync(IPage page, string name)
    {
        var path = Path.Combine(Folder, $"{name}.png");
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            await page.EvaluateAsync("document.querySelectorAll('.notice, .banner').forEach((notice) => notice.remove())");
            await page.Mouse.MoveAsync(0, 0);
            await page.ScreenshotAsync(new PageScreenshotOptions { Path = path });
        }

        Assert.True(File.Exists(path), $"{path} is missing: run this test with NETCD_REWRITE=1 and look at it.");
    }
}
