using System.Diagnostics;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

/// <summary>Tests the console with many v3 keys: half in one folder, half in folders of 500. <c>NETCD_LONG=1</c> uses a million.</summary>
[Collection(BrowserCollection.Name)]
public sealed class V3LargeStoreTests(BrowserFixture browser, ITestOutputHelper output)
{
    private static readonly int Half = LongRun.Choose(inCi: 20_000, inLongRun: 1_000_000) / 2;

    [Fact]
    public Task The_tree_reads_pages_and_skips_folders() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.V3.PutAllAsync(Enumerable.Range(0, Half).SelectMany(
            number => (string[])[$"/flat/k{number:d6}", $"/nested/d{number / 500:d4}/k{number % 500:d3}"]));
        var requests = 0;
        session.Page.Request += (_, request) =>
            requests += request.PostData?.Contains("\"limit\"", StringComparison.Ordinal) == true ? 1 : 0;

        await MeasureAsync("first view, with an empty browser cache", () => session.OpenAsync(""), session.Row("nested/"));
        await Expect(session.Row("flat/")).ToContainTextAsync($"{Half:n0}");
        Assert.Equal(5, requests); // One page for each of the three folders, and an empty one at the end of both levels.
        await MeasureAsync("first view, after a reload", () => session.Page.ReloadAsync(), session.Row("nested/"));
        await MeasureAsync("15 of many folders", () => session.Row("nested/").ClickAsync(), session.Row("d0014/"));
        await MeasureAsync("a flat folder", () => session.Row("flat/").ClickAsync(), session.Row("k000000"));

        await session.Tree.EvaluateAsync("(tree) => { tree.scrollTop = 195 * 26; }"); // To the end of the first page.
        await Expect(session.Row("k000210")).ToBeVisibleAsync();
        Assert.InRange(requests, 1, 70);

        var search = session.Main.GetByRole(AriaRole.Searchbox);
        var last = $"k{Half - 1:d6}";
        await MeasureAsync("a search by prefix", () => search.FillAsync($"/flat/{last}"), session.Row($"/flat/{last}"));
        await MeasureAsync("a search of all names", () => search.FillAsync("7/k499"), session.Page.GetByText($"in {2 * Half:n0} keys"),
            scrolls: true);
        await session.ExpectTextAsync($"{Half / 5000} matches");

        async Task MeasureAsync(string what, Func<Task> act, ILocator result, bool scrolls = false)
        {
            var clock = Stopwatch.StartNew();
            await act();
            if (scrolls) // A search goes on only while the end of its list is in view.
            {
                await session.Tree.EvaluateAsync("(tree) => setInterval(() => { tree.scrollTop = tree.scrollHeight; }, 20)");
            }

            await result.WaitForAsync(new() { Timeout = 120_000 });
            output.WriteLine($"{2 * Half:n0} keys, {what}: {clock.ElapsedMilliseconds:n0} ms");
        }
    });
}
