using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class KeyNavigationTests(BrowserFixture browser)
{
    [Fact]
    public Task A_key_is_found_by_path_prefix() => browser.VisitAsync(async session =>
    {
        foreach (var name in (string[])["colour", "cost", "port"])
        {
            await session.Cluster.PutAsync($"/app/{name}", $"the {name}");
        }

        await session.OpenAsync("keys/");
        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("/app/co");

        await session.ExpectTextAsync("2 keys have this prefix");
        await Expect(session.Row("port")).ToHaveCountAsync(0);
        await session.Row("cost").ClickAsync();
        await session.ExpectTextAsync("the cost");
        Assert.EndsWith("#/keys/app/cost", session.Page.Url, StringComparison.Ordinal);

        await session.Page.GetByRole(AriaRole.Link, new() { Name = "Live" }).ClickAsync();
        await session.Page.GoBackAsync();
        await Expect(session.Page.GetByRole(AriaRole.Searchbox)).ToHaveValueAsync("/app/co"); // The filter is still applied.
        await session.Page.EvaluateAsync("location.hash = '#/keys/app/port'");
        await Expect(session.Row("port")).ToBeVisibleAsync();
        await Expect(session.Page.GetByRole(AriaRole.Searchbox)).ToHaveValueAsync("");
    });

    [Fact]
    public Task The_tree_is_navigable_by_keyboard() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/db/host", "10.0.0.7");
        await session.OpenAsync("keys/");
        await Expect(session.Row("app")).ToBeVisibleAsync();

        await session.Tree.FocusAsync();
        await session.Tree.PressAsync("ArrowDown");
        await session.Tree.PressAsync("ArrowRight");
        await Expect(session.Row("db")).ToBeVisibleAsync();
        await session.Tree.PressAsync("ArrowDown");
        await session.Tree.PressAsync("ArrowRight");
        await Expect(session.Row("host")).ToBeVisibleAsync();
        await session.Tree.PressAsync("ArrowDown");
        await session.Tree.PressAsync("Enter");

        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("10.0.0.7");
    });

    [Fact]
    public Task A_hidden_key_is_shown_when_its_path_is_entered() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/_locks/job", "worker-1");
        await session.Cluster.PutAsync("/app/colour", "x");
        await session.OpenAsync("keys/app");
        await Expect(session.Row("colour")).ToBeVisibleAsync();
        await Expect(session.Row("_locks")).ToHaveCountAsync(0);

        await session.Page.GetByRole(AriaRole.Searchbox).FillAsync("/app/_locks/");

        await session.Row("job").ClickAsync();
        await session.ExpectTextAsync("worker-1");
        await session.Cluster.PutAsync("/app/_locks/job", "worker-2"); // A watch on the root does not report hidden keys.
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("worker-2");
    });

    [Fact]
    public Task Markup_in_keys_and_values_is_shown_as_text() => browser.VisitAsync(async session =>
    {
        const string Markup = "<img src=x onerror=document.title=1>";
        await session.Cluster.PutAsync($"/{Uri.EscapeDataString(Markup)}", $"{Markup}\u202egnp.exe");
        await session.OpenAsync("keys/");

        await session.Row(Markup).ClickAsync();

        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync($@"{Markup}\u202egnp.exe");
        await session.ExpectTextAsync("invisible characters");
        await Expect(session.Page.Locator("img")).ToHaveCountAsync(0);
    });

    [Fact]
    public Task A_name_with_a_bidi_override_is_shown_and_confirmed_in_escaped_form() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync($"/{Uri.EscapeDataString("bill\u202egnp.exe")}", "x");
        await session.OpenAsync("keys/");
        await session.Row(@"bill\u202egnp.exe").ClickAsync();
        await session.ClickButtonAsync("Delete");

        await Expect(session.Dialog).ToContainTextAsync(@"To confirm, type bill\u202egnp.exe");
        await session.FillAsync("To confirm", @"bill\u202egnp.exe");
        var notice = session.ExpectTextAsync(@"Deleted /bill\u202egnp.exe"); // The notice is visible for only a few seconds.
        await session.ConfirmAsync("Delete");
        await notice;
    });
}
