using System.Diagnostics;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

/// <summary>Tests the console with many keys. With <c>NETCD_LONG=1</c> there are a million, 100,000 of them in one directory.</summary>
[Collection(BrowserCollection.Name)]
public sealed class LargeStoreTests(BrowserFixture browser, ITestOutputHelper output)
{
    private const int KeysInDirectory = 1000;

    private static readonly int KeyCount = LongRun.Choose(inCi: 20_000, inLongRun: 1_000_000);

    /// <summary>The tab's heap limit.</summary>
    private static readonly double MaxHeapMb = LongRun.Choose(inCi: 40, inLongRun: 120);

    [Fact]
    public Task Directories_load_lazily_and_only_visible_rows_are_rendered() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var wide = KeyCount / 10;
        await session.Cluster.FillAsync([
            .. Enumerable.Range(0, wide).Select(number => $"/wide/k{number:d6}"),
            .. Enumerable.Range(0, KeyCount - wide).Select(
                number => $"/deep/d{number / KeysInDirectory:d4}/k{number % KeysInDirectory:d4}")]);

        var clock = Stopwatch.StartNew();
        await session.OpenAsync("keys/");
        await Expect(session.Row("deep")).ToBeVisibleAsync();
        var first = clock.Elapsed;
        clock.Restart();
        await session.Row("wide").ClickAsync();
        await Expect(session.Row("k000000")).ToBeVisibleAsync();
        var opened = clock.Elapsed;
        clock.Restart();
        await session.Tree.FocusAsync();
        await session.Tree.PressAsync("End");
        await Expect(session.Row($"k{wide - 1:d6}")).ToBeVisibleAsync();
        var scrolled = clock.Elapsed;
        var heapMb = await HeapMbAsync(session.Page);

        output.WriteLine(
            $"{KeyCount:n0} keys: first view after {first.TotalMilliseconds:n0} ms; {wide:n0} children open "
                + $"after {opened.TotalMilliseconds:n0} ms, "
            + $"their end shown after {scrolled.TotalMilliseconds:n0} ms; {heapMb:n0} MB of JavaScript");
        await Expect(session.Row("k000000")).ToHaveCountAsync(0);
        Assert.InRange(await session.Tree.GetByRole(AriaRole.Treeitem).CountAsync(), 10, 100);
        Assert.InRange(heapMb, 0, MaxHeapMb);
    });

    private static async Task<double> HeapMbAsync(IPage page)
    {
        var session = await page.Context.NewCDPSessionAsync(page);
        await session.SendAsync("HeapProfiler.collectGarbage");
        await session.SendAsync("Performance.enable");
        var metrics = (await session.SendAsync("Performance.getMetrics"))!.Value.GetProperty("metrics");
        return metrics.EnumerateArray()
            .Single(metric => metric.GetProperty("name").GetString() == "JSHeapUsedSize").GetProperty("value").GetDouble() / 1e6;
    }
}
