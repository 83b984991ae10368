using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

/// <summary>Tests whole folders of v3 keys: their end, odd names and values, export, import and copies.</summary>
[Collection(BrowserCollection.Name)]
public sealed class V3FolderTests(BrowserFixture browser)
{
    [Fact]
    public Task End_selects_the_last_key_of_a_folder_with_many_pages() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAllAsync(Enumerable.Range(0, 900).Select(number => $"z/{number:d3}").Append("a"));
        await session.OpenAsync("v3/keys?prefix=z/");
        await Expect(session.Row("000")).ToBeVisibleAsync();

        await session.Tree.PressAsync("End");
        await Expect(session.Tree.Locator(".active .name")).ToHaveTextAsync("899");
        await session.Tree.PressAsync("Enter");

        await Expect(session.Page).ToHaveURLAsync(new Regex("key=z(/|%2F)899$"));
    });

    [Fact]
    public Task A_key_far_into_a_folder_is_shown_in_the_tree_and_found_in_any_case() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAllAsync(Enumerable.Range(0, 5200).Select(number => $"z/{number:d4}").Append("z/Last"));

        await session.OpenAsync("v3/keys?key=z/Last");

        await Expect(session.Row("Last")).ToBeInViewportAsync();
        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync(" LAST ");
        await session.ExpectRowsAsync("z/Last");
    });

    [Theory]
    [InlineData("v3/keys?key=/k")]
    [InlineData("keys/k")]
    public Task Blanks_in_a_name_are_shown_and_Windows_line_ends_are_not(string view) => browser.VisitAsync(async session =>
    {
        foreach (var name in (string[])["k", "k ", "k  l", "k l"])
        {
            await session.V3.PutAsync($"/{name}", "one\r\ntwo\r\n");
            await session.SendFormAsync($"/v2/keys/{Uri.EscapeDataString(name)}", "value=one%0D%0Atwo%0D%0A");
        }

        await session.OpenAsync(view);

        await Expect(session.ValuePanel).ToHaveTextAsync("one two");
        foreach (var shown in (string[])["k", @"k\u0020", @"k \u0020l", "k l"])
        {
            await Expect(session.Row(shown)).ToHaveCountAsync(1);
        }
    });

    [Fact]
    public Task An_export_is_imported_without_loss() => browser.VisitAsync(async session =>
    {
        (string Name, string Value)[] keys =
        [
            ("", ""), ("__proto__", "007"), ("a//b ", " x\r\n\n"), ("bytes", "\0\u00ff"), ("odd", "\0\u007f\u00c2\u0085\u00ef\u00bb\u00bf"),
            ("\u00ff", "null"),
        ];
        foreach (var (name, value) in keys)
        {
            await session.V3.PutAsync($"app/{name}", value);
        }

        await session.V3.PutAsync("app/leased", "x", await session.V3.GrantAsync(ttl: 3600));
        foreach (var format in (string[])["JSON", "YAML"])
        {
            await session.V3.PutAsync($"{format}/bytes", "old");
            await session.OpenAsync("v3/keys?prefix=app/");
            await Expect(session.Main.GetByRole(AriaRole.Heading, new() { Name = "app/" })).ToBeVisibleAsync();
            await session.ClickButtonAsync("Export");
            await session.Dialog.GetByLabel(format).CheckAsync();
            var file = await (await session.Page.RunAndWaitForDownloadAsync(() => session.ConfirmAsync("Export"))).PathAsync();
            await session.ExpectDialogClosedAsync();
            if (format == "JSON") // The fields that netcdctl reads.
            {
                var json = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
                Assert.Equal(("AP8=", "/w=="), ($"{json["bytes"]!["base64"]}", $"{json[@"\xff"]!["keyBase64"]}"));
                Assert.InRange(json["leased"]!["ttl"]!.GetValue<int>(), 3000, 3600);
            }

            await session.ClickButtonAsync("Import");
            await session.Dialog.GetByLabel("File").First.SetInputFilesAsync(file);
            await session.FillAsync("Into", format);
            await session.ConfirmAsync("Dry run");
            await session.ExpectTextAsync("Nothing is written yet: 6 new · 1 changed");
            await session.ConfirmAsync("Write 7 keys");
            await session.ExpectDialogClosedAsync();

            var imported = await Task.WhenAll(keys.Select(key => session.V3.ValueAsync($"{format}/{key.Name}")));
            Assert.Equal(keys.Select(key => key.Value), imported);
            Assert.NotEqual(0, await session.V3.LeaseOfAsync($"{format}/leased"));
        }

        await session.ClickButtonAsync("Import");
        var damaged = Encoding.UTF8.GetBytes("""{"k":{"base64":"?"}}""");
        await session.Dialog.GetByLabel("File").First.SetInputFilesAsync(
            new FilePayload { Name = "k.json", MimeType = "application/json", Buffer = damaged });
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("Key k has invalid base64");
    });

    [Fact]
    public Task A_copy_shares_the_lease_and_overwrites_no_unseen_change() => browser.VisitAsync(async session =>
    {
        var lease = await session.V3.GrantAsync(ttl: 3600);
        await session.V3.PutAsync("from/k", "\u00ff", lease);
        await session.V3.PutAllAsync(Enumerable.Range(0, 150).Select(number => $"from/n{number}"));
        await session.OpenAsync("v3/keys?key=from/k");
        await session.ClickButtonAsync("Copy");
        await session.FillAsync("New path", "to/k");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("1 new");
        await session.V3.PutAsync("to/k", "theirs");

        await session.ConfirmAsync("Write 1 key");
        await session.ExpectTextAsync("has changed since the dry run");
        Assert.Equal("theirs", await session.V3.ValueAsync("to/k"));
        await session.ConfirmAsync("Dry run");
        await session.ConfirmAsync("Write 1 key");
        await session.ExpectDialogClosedAsync();
        Assert.Equal(("\u00ff", lease), (await session.V3.ValueAsync("to/k"), await session.V3.LeaseOfAsync("to/k")));

        await session.OpenAsync("v3/keys?prefix=from/");
        await Expect(session.Main.GetByRole(AriaRole.Heading, new() { Name = "from/" })).ToBeVisibleAsync();
        await session.ClickButtonAsync("Copy");
        await session.FillAsync("New path", "to");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("150 new · 1 unchanged");
        await session.ConfirmAsync("Write 150 keys");
        await session.ExpectDialogClosedAsync();
        Assert.Equal("value", await session.V3.ValueAsync("to/n99"));
    });
}
