using System.Text.Json;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>Tests the user's environment and preferences: language, screen size, read-only mode and download size.</summary>
[Collection(BrowserCollection.Name)]
public sealed class PresentationTests(BrowserFixture browser)
{
    [Fact]
    public Task The_Chinese_translation_is_complete() =>
        browser.VisitAsync(new BrowserNewContextOptions { Locale = "zh-CN" }, async session =>
        {
            await session.OpenAsync("members/");
            await session.ExpectTextAsync("还可以失去的成员数");

            const string ListTextsScript = "async () => JSON.stringify(await Promise.all(['en', 'zh'].map(async (name) => "
                + "Object.entries((await import(`./words/${name}.js`)).default).map(([key, text]) => `${key} "
                + "${[text].flat()[0].match(/{\\w+}/g)?.sort().join() ?? ''}`))))";
            var texts = JsonSerializer.Deserialize<string[][]>(await session.Page.EvaluateAsync<string>(ListTextsScript))!;
            Assert.Equal(texts[0].Order(StringComparer.Ordinal), texts[1].Order(StringComparer.Ordinal));
        });

    [Fact]
    public Task A_phone_shows_either_the_tree_or_the_key() =>
        browser.VisitAsync(
            new BrowserNewContextOptions { ViewportSize = new() { Width = 390, Height = 780 }, HasTouch = true, IsMobile = true },
            async session =>
            {
                await session.Cluster.PutAsync("/colour", "red");
                await session.OpenAsync("keys/");
                await session.Row("colour").TapAsync();
                await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("red");
                await Expect(session.Tree).ToBeHiddenAsync();
                await session.Page.GetByRole(AriaRole.Link, new() { Name = "‹ Keys" }).TapAsync();
                await Expect(session.Tree).ToBeVisibleAsync();
                Assert.Equal(390, await session.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));

                await session.Cluster.PutAsync("/app/text", new string('x', 200)); // A preview of the value is shown next to the name.
                await session.Row("app").TapAsync();
                var name = session.Page.Locator(".children").GetByText("text", new() { Exact = true });
                await Expect(name).ToBeVisibleAsync();
                Assert.InRange((await name.BoundingBoxAsync())!.Height, 1, 30); // On one line.
                Assert.Equal(0, await session.Page.Locator(".pane").EvaluateAsync<int>("pane => pane.scrollWidth - pane.clientWidth"));
            });

    [Fact]
    public Task A_narrow_phone_cuts_no_text_and_a_new_language_leaves_none_behind() =>
        browser.VisitAsync(new BrowserNewContextOptions { ViewportSize = new() { Width = 320, Height = 640 } }, async session =>
    {
        const string Overflows = "all => all.filter(one => one.scrollWidth > one.clientWidth).length";
        await session.V3.PutAsync("k", "old");
        await session.OpenAsync("v3/keys?key=k");
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync("mine");
        await session.V3.PutAsync("k", "\0");
        await session.ClickButtonAsync("Save");
        await Expect(session.Dialog.Locator("th")).ToHaveCountAsync(2);
        Assert.Equal(0, await session.Page.Locator("dialog th, header nav").EvaluateAllAsync<int>(Overflows));
        await session.ConfirmAsync("Keep theirs");

        await session.ClickLinkAsync("Live");
        await session.Page.SetViewportSizeAsync(1200, 760);
        await session.ExpectTextAsync("binary, 1 B");
        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Settings" }).ClickAsync();
        await session.Dialog.GetByLabel("Language").SelectOptionAsync("zh");
        await session.ConfirmAsync("Save");

        await Expect(session.Page.GetByRole(AriaRole.Button, new() { Name = "设置" })).ToBeFocusedAsync();
        await Expect(session.Main.Locator(".preview").First).ToContainTextAsync("二进制");
    });

    [Fact]
    public Task Numbers_keep_their_digits_in_the_other_format() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("yaml", "version: 1.10\nmode: 0644");
        await session.V3.PutAsync("json", """{"pi":3.14159265358979323846}""");

        await session.OpenAsync("v3/keys?key=yaml");
        await session.ClickTabAsync("JSON");
        await Expect(session.ValuePanel).ToHaveTextAsync("""{ "version": 1.10, "mode": "0644" }""");
        await session.Row("json").ClickAsync();
        await session.ExpectTextAsync("\"pi\"");
        await session.ClickTabAsync("YAML");
        await Expect(session.ValuePanel).ToHaveTextAsync("pi: 3.14159265358979323846");
    });

    [Fact]
    public Task In_read_only_mode_nothing_can_be_changed() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.Cluster.PutAsync("/colour", "red");
        await session.OpenAsync("keys/colour");
        await Expect(session.Page.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToBeVisibleAsync();

        var other = await session.Page.Context.NewPageAsync();
        await other.GotoAsync(session.Page.Url);
        await Expect(other.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToBeVisibleAsync();

        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Settings" }).ClickAsync();
        await session.Dialog.GetByLabel("Read-only mode").CheckAsync();
        await session.ConfirmAsync("Save");

        await session.ExpectTextAsync("red");
        await Expect(other.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToHaveCountAsync(0);
        foreach (var name in (string[])["Edit", "Delete", "Rename", "New", "Import"])
        {
            await Expect(session.Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true })).ToHaveCountAsync(0);
        }
    });

    [Fact]
    public Task The_total_download_size_is_small() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        List<IRequest> files = [];
        session.Page.RequestFinished += (_, request) => files.Add(request);
        await session.Cluster.PutAsync("/config", "a: 1");
        await session.OpenAsync("keys/config");
        await session.Page.GetByRole(AriaRole.Tab, new() { Name = "YAML" }).ClickAsync(); // Triggers the lazily loaded code.
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("a: 1");

        var sizes = await Task.WhenAll(
            files.Where(file => file.Url.Contains("/console/", StringComparison.Ordinal)).ToArray().Select(file => file.SizesAsync()));
        Assert.InRange(sizes.Sum(size => size.ResponseBodySize), 50_000, 200_000);
    });
}
