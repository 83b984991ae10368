using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class EditingTests(BrowserFixture browser)
{
    [Fact]
    public Task A_key_is_created_edited_and_deleted() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("keys/");
        await session.Page.Locator(".side").GetByRole(AriaRole.Button, new() { Name = "New" }).ClickAsync();
        await session.FillAsync("Path", "/app/colour");
        await session.FillAsync("Value", "red");
        await session.FillAsync("TTL in seconds", "3600");
        await session.ConfirmAsync("Create");
        await session.ExpectTextAsync("in 5"); // Matches "in 5x minutes".

        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").FillAsync("green");
        await session.ClickButtonAsync("Save");
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("green");
        Assert.Equal("green", await session.Cluster.ValueAsync("/app/colour"));
        await session.ExpectTextAsync("in 5"); // Saving keeps the TTL.
        await Expect(session.Page.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToBeFocusedAsync();

        await session.Page.GetByRole(AriaRole.Tab, new() { Name = "History" }).ClickAsync();
        await session.ExpectTextAsync("created");
        await session.ExpectTextAsync("swapped");

        await session.ClickButtonAsync("Delete");
        await session.FillAsync("To confirm", "color");
        await session.ConfirmAsync("Delete");
        await session.ExpectTextAsync("The name does not match.");
        await session.FillAsync("To confirm", "colour");
        await session.ConfirmAsync("Delete");
        await session.ExpectDialogClosedAsync();
        Assert.Null(await session.Cluster.ValueAsync("/app/colour"));
    });

    [Fact]
    public Task A_conflicting_save_shows_both_versions_and_merges_them() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/config", "host=a\nport=1\nlevel=info");
        await session.OpenAsync("keys/app/config");
        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").FillAsync("host=b\nport=1\nlevel=info");

        await session.Cluster.PutAsync("/app/config", "host=a\nport=1\nlevel=debug");
        await session.ExpectTextAsync("Another client has changed this key.");
        await session.ClickButtonAsync("Save");

        await session.ExpectTextAsync("The changes merge cleanly.");
        await Expect(session.Dialog.GetByRole(AriaRole.Cell, new() { Name = "level=debug" })).ToBeVisibleAsync();
        await session.ConfirmAsync("Save this text");
        await session.ExpectDialogClosedAsync();
        Assert.Equal("host=b\nport=1\nlevel=debug", await session.Cluster.ValueAsync("/app/config"));
    });

    [Fact]
    public Task The_user_resolves_a_conflict_on_the_same_line() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/colour", "red");
        await session.OpenAsync("keys/colour");
        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").FillAsync("green");
        await session.Cluster.PutAsync("/colour", "blue");
        await session.ClickButtonAsync("Save");

        await session.ExpectTextAsync("1 conflict is marked below.");
        await Expect(session.Dialog.GetByLabel("What will be saved")).ToHaveValueAsync("<<<<<<<\ngreen\n=======\nblue\n>>>>>>>");
        await session.ConfirmAsync("Start from mine");
        await session.ConfirmAsync("Save this text");
        await session.ExpectDialogClosedAsync();
        Assert.Equal("green", await session.Cluster.ValueAsync("/colour"));
    });

    [Fact]
    public Task Navigating_away_from_unsaved_text_asks_for_confirmation() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/colour", "red");
        await session.Cluster.PutAsync("/port", "8080");
        await session.OpenAsync("keys/colour");
        await session.ClickButtonAsync("Edit");
        var value = session.Page.Locator("main").GetByLabel("Value");
        await value.FillAsync("green");
        List<string> prompts = [];
        session.Page.Dialog += async (_, dialog) =>
        {
            prompts.Add(dialog.Message);
            await (prompts.Count == 1 ? dialog.DismissAsync() : dialog.AcceptAsync());
        };

        await session.Row("port").ClickAsync();
        await Expect(value).ToHaveValueAsync("green");
        await session.Row("port").ClickAsync();
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("8080");
        Assert.Equal(2, prompts.Count);
    });

    [Fact]
    public Task Deleting_a_directory_first_shows_its_key_count() => browser.VisitAsync(async session =>
    {
        foreach (var key in (string[])["a", "b", "sub/c"])
        {
            await session.Cluster.PutAsync($"/old/{key}", "\"value\":\"");
        }

        await session.OpenAsync("keys/old");
        await session.ClickButtonAsync("Delete");
        await session.ExpectTextAsync("3 keys will be deleted,");
        await session.ExpectTextAsync("with 1 directory below");
        await session.FillAsync("To confirm", "old");
        await session.ConfirmAsync("Delete");

        await session.ExpectDialogClosedAsync();
        await Expect(session.Row("old")).ToHaveCountAsync(0);
        Assert.Equal(404, (await session.Cluster.SendAsync(RawRequest.Get("/v2/keys/old"))).Status);
    });

    [Fact]
    public Task A_value_is_shown_in_each_format() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/config", """{"port":8080,"hosts":["a","b"],"id":9372538179322589801}""");
        await session.OpenAsync("keys/config");
        var panel = session.Page.GetByRole(AriaRole.Tabpanel);

        // Large numbers are not rounded.
        const string Indented = "{\n  \"port\": 8080,\n  \"hosts\": [\n    \"a\",\n    \"b\"\n  ],\n  \"id\": 9372538179322589801\n}";
        Assert.Equal(Indented, await panel.InnerTextAsync()); // JSON is detected automatically.
        await session.Page.GetByRole(AriaRole.Tab, new() { Name = "YAML" }).ClickAsync();
        await Expect(panel).ToContainTextAsync("port: 8080\nhosts:\n  - a\n  - b\nid: 9372538179322589801");
        await session.Page.GetByRole(AriaRole.Tab, new() { Name = "Bytes" }).ClickAsync();
        await Expect(panel).ToContainTextAsync("000000  7b 22 70 6f 72 74");
        await session.Page.GetByRole(AriaRole.Tab, new() { Name = "Text" }).ClickAsync();
        await Expect(panel).ToHaveTextAsync("""{"port":8080,"hosts":["a","b"],"id":9372538179322589801}""");

        await session.ClickButtonAsync("Edit");
        await session.ClickButtonAsync("Format as JSON");
        await Expect(session.Page.Locator("main").GetByLabel("Value")).ToHaveValueAsync(Indented);
    });

    [Fact]
    public Task Line_endings_are_preserved() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/script", "one\r\ntwo");
        await session.OpenAsync("keys/script");
        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").PressAsync("Control+End");
        await session.Page.Keyboard.TypeAsync("\nthree");
        await session.ClickButtonAsync("Save");

        await session.ExpectTextAsync("three");
        Assert.Equal("one\r\ntwo\r\nthree", await session.Cluster.ValueAsync("/script"));
    });

    /// <summary>The page computes the remaining TTL and sends it with the edited value.</summary>
    [Fact]
    public Task A_wrong_browser_clock_does_not_expire_an_edited_key() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.SendFormAsync("/v2/keys/session", "value=open&ttl=3600");
        await session.Page.Clock.SetSystemTimeAsync(DateTime.UtcNow.AddHours(2));
        await session.OpenAsync("keys/session");
        await session.ExpectTextAsync("in 5");
        await session.ClickButtonAsync("Edit");
        await session.Page.Locator("main").GetByLabel("Value").FillAsync("closed");
        await session.ClickButtonAsync("Save");
        await Expect(session.Page.GetByRole(AriaRole.Tabpanel)).ToHaveTextAsync("closed");
        await session.ExpectTextAsync("in 5");

        await session.Page.GetByRole(AriaRole.Link, new() { Name = "Members" }).ClickAsync();
        await Expect(session.Page.GetByText("in sync")).ToHaveCountAsync(3);
    });
}
