using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3EditingTests(BrowserFixture browser)
{
    [Fact]
    public Task An_edit_never_overwrites_an_unseen_change_and_keeps_the_lease() => browser.VisitAsync(async session =>
    {
        var lease = await session.V3.GrantAsync(ttl: 3600);
        await session.V3.PutAsync("config", "a=1\nb=1\nc=1", lease);
        await session.OpenAsync("v3/keys?key=config");
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync("a=2\nb=1\nc=1");
        await session.V3.PutAsync("config", "a=1\nb=1\nc=3", lease);

        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("The changes merge cleanly.");
        Assert.Equal("a=1\nb=1\nc=3", await session.V3.ValueAsync("config"));

        await session.ConfirmAsync("Save this text");
        await session.ExpectTextAsync("Saved config");
        Assert.Equal("a=2\nb=1\nc=3", await session.V3.ValueAsync("config"));
        Assert.Equal(lease, await session.V3.LeaseOfAsync("config"));
    });

    [Fact]
    public Task A_binary_value_is_edited_without_loss() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("blob", "\0\u00ff\r");
        await session.OpenAsync("v3/keys?key=blob");
        await Expect(session.ValuePanel).ToContainTextAsync("00 ff 0d");
        await session.ClickButtonAsync("Edit");
        var encoding = session.Main.GetByRole(AriaRole.Combobox);
        await encoding.SelectOptionAsync("text");
        await session.ExpectTextAsync("A text field would change these bytes.");
        await session.Editor.FillAsync("00 f");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("Invalid hex");
        Assert.Equal("\0\u00ff\r", await session.V3.ValueAsync("blob"));

        await session.Editor.FillAsync("00 fe 0a");
        await encoding.SelectOptionAsync("base64");
        await Expect(session.Editor).ToHaveValueAsync("AP4K");
        await session.ClickButtonAsync("Save");

        await session.ExpectTextAsync("Saved blob");
        Assert.Equal("\0\u00fe\n", await session.V3.ValueAsync("blob"));
    });

    [Theory]
    [InlineData("v3/keys?key=/config")]
    [InlineData("keys/config")]
    public Task Invalid_JSON_is_saved_only_on_request(string view) => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("/config", "{}");
        await session.Cluster.PutAsync("/config", "{}");
        await session.OpenAsync(view);
        await session.ClickButtonAsync("Edit");

        await session.Editor.FillAsync("{,}");
        await session.ExpectTextAsync("Invalid JSON:");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("Not saved: correct the JSON");
        Assert.Equal("{}", await ReadAsync());

        await session.Main.GetByLabel("Save it anyway").CheckAsync();
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("Saved /config");
        Assert.Equal("{,}", await ReadAsync());

        Task<string?> ReadAsync() => view[0] == 'v' ? session.V3.ValueAsync("/config") : session.Cluster.ValueAsync("/config");
    });

    [Fact]
    public Task Keys_are_created_and_deleted_only_as_seen() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("app/a", "1");
        await session.V3.PutAsync("app0", "outside");
        await session.OpenAsync("v3/keys?prefix=app/");
        await session.ClickButtonAsync("New key");
        await session.Dialog.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("é");
        var key = session.Dialog.Locator("[name=key]");
        await key.FillAsync("app/a");
        await session.ConfirmAsync("Create");
        await session.ExpectTextAsync("app/a exists already.");
        await key.FillAsync(@"app/\xfe");
        await session.ConfirmAsync("Create");
        await Expect(session.ValuePanel).ToHaveTextAsync("é");
        Assert.Equal("\u00c3\u00a9", await session.V3.ValueAsync("app/\u00fe"));

        await session.ClickButtonAsync("Delete");
        await session.ExpectTextAsync(@"To confirm, type \xfe");
        await session.ConfirmAsync("Cancel");

        await session.ClickLinkAsync("app/");
        await session.ExpectTextAsync("What fills it");
        await session.ClickButtonAsync("Delete");
        await session.ExpectTextAsync("2 keys will be deleted.");
        await session.V3.PutAsync("app/late", "1");
        await session.FillAsync("To confirm", "app");
        await session.ConfirmAsync("Delete");
        await session.ExpectTextAsync("Nothing was deleted");
        await session.ExpectTextAsync("3 keys will be deleted.");
        Assert.Equal("1", await session.V3.ValueAsync("app/a"));
        await session.ConfirmAsync("Delete");
        await session.ExpectRowsAsync("app0");
    });

    [Fact]
    public Task Read_only_mode_reads_v3_and_sends_no_write() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.V3.PutAsync("colour", "red");
        await session.Page.AddInitScriptAsync("localStorage.setItem('netcd.readOnly', 'yes')");
        await session.OpenAsync("v3/keys?key=colour");
        await Expect(session.ValuePanel).ToHaveTextAsync("red");

        await Expect(session.Main.GetByRole(AriaRole.Button, new() { NameRegex = new("^(Edit|Rename|Delete|New)$") })).ToHaveCountAsync(0);
        Assert.Equal("This page is in read-only mode.", await session.Page.EvaluateAsync<string>(
            "async () => (await import('./api/v3/kv.js')).putIfUnchanged('new', 'x', 0).catch((error) => error.message)"));
    });
}
