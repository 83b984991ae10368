using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Clusters;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

/// <summary>A save changes only what the user has changed, and typed text is not dropped without a question.</summary>
[Collection(BrowserCollection.Name)]
public sealed class SavingTests(BrowserFixture browser)
{
    [Theory]
    [InlineData("&ttl=3000", "")]
    [InlineData("", "&ttl=3000")]
    public Task A_v2_merge_keeps_the_TTL_of_the_other_client(string before, string theirs) => browser.VisitAsync(async session =>
    {
        await session.SendFormAsync("/v2/keys/k", $"value=a%0Ab%0Ac{before}");
        await EditAsync(session, "keys/k", "A\nb\nc");
        await session.SendFormAsync("/v2/keys/k", $"value=a%0Ab%0AC{theirs}");

        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync($"What you save expires {(theirs is "" ? "never" : "in ")}");
        await session.ConfirmAsync("Save this text");

        await session.ExpectDialogClosedAsync();
        var node = await ReadAsync(session, "/k");
        Assert.Equal(("A\nb\nC", theirs is not ""), ($"{node["value"]}", node["ttl"] is not null));
    });

    [Fact]
    public Task A_v2_save_keeps_the_expiry_that_the_key_has_by_then() => browser.VisitAsync(async session =>
    {
        await session.SendFormAsync("/v2/keys/k", "value=old&ttl=9000");
        await EditAsync(session, "keys/k", "new");
        await session.SendFormAsync("/v2/keys/k", "refresh=true&prevExist=true&ttl=3000");

        await session.ClickButtonAsync("Save");

        await Expect(session.ValuePanel).ToHaveTextAsync("new");
        Assert.InRange((int)(await ReadAsync(session, "/k"))["ttl"]!, 2000, 3000);
    });

    [Fact]
    public Task The_v2_editor_changes_no_byte_that_nobody_has_touched() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/mixed", "a\r\nb\n");
        await session.SendFormAsync("/v2/keys/binary", "value=a%FF");

        await session.OpenAsync("keys/mixed");
        await session.ClickButtonAsync("Edit");
        await Expect(session.Editor).ToHaveValueAsync("61 0d 0a 62 0a");
        await session.Editor.FillAsync("63 0d 0a 62 0a");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("Saved /mixed");
        Assert.Equal("c\r\nb\n", await session.Cluster.ValueAsync("/mixed"));

        await session.Row("binary").ClickAsync();
        await session.ExpectTextAsync("may not be UTF-8");
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync("b\ufffd");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("may stand for a byte that would be lost");
        Assert.Equal("a\ufffd", await session.Cluster.ValueAsync("/binary"));
    });

    [Fact]
    public Task A_double_click_confirms_no_conflict_that_its_first_half_has_shown() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("k", "\0old");
        await EditAsync(session, "v3/keys?key=k", "00 01");
        await session.V3.PutAsync("k", "\0theirs");
        await session.ClickButtonAsync("Save");

        await session.Dialog.GetByRole(AriaRole.Button, new() { Name = "Save this text" }).HoverAsync();
        await session.Page.Mouse.DownAsync(new() { ClickCount = 2 });
        await session.Page.Mouse.UpAsync(new() { ClickCount = 2 });

        await session.ConfirmAsync("Keep theirs");
        await Expect(session.ValuePanel).ToContainTextAsync("theirs");
        Assert.Equal("\0theirs", await session.V3.ValueAsync("k"));
    });

    [Fact]
    public Task A_merge_keeps_the_line_ends_of_the_other_client() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("k", "a\r\nb");
        await EditAsync(session, "v3/keys?key=k", "A\nb");
        await session.V3.PutAsync("k", "a\nb");

        await session.ClickButtonAsync("Save");
        await session.ConfirmAsync("Save this text");

        await session.ExpectDialogClosedAsync();
        Assert.Equal("A\nb", await session.V3.ValueAsync("k"));
    });

    [Fact]
    public Task A_long_value_merges_by_its_lines_and_may_have_one_like_a_conflict_marker() => browser.VisitAsync(async session =>
    {
        var questions = 0;
        session.Page.Dialog += async (_, dialog) =>
        {
            questions++;
            await dialog.DismissAsync();
        };
        var middle = string.Join('\n', Enumerable.Range(0, 2500).Select(static number => number == 9 ? "=======" : $"line {number}"));
        await session.V3.PutAsync("k", $"{middle}\nold");
        await session.OpenAsync("v3/keys?key=k");
        await session.ClickButtonAsync("Edit");
        await session.Editor.EvaluateAsync("(field, text) => field.value = text", $"first\n{middle}\nmine"); // Typing it takes minutes.
        await session.V3.PutAsync("k", $"{middle}\ntheirs");
        await session.ClickButtonAsync("Save");

        await Expect(session.Dialog.Locator(".differs")).ToHaveTextAsync(["first", "theirsmine"]);
        await Expect(session.Dialog.GetByLabel("What will be saved"))
            .ToHaveValueAsync($"first\n{middle}\n<<<<<<<<\nmine\n========\ntheirs\n>>>>>>>>");
        await session.ConfirmAsync("Save this text");
        await session.ExpectTextAsync("still has conflict markers");
        await session.FillAsync("What will be saved", "=======\nboth");
        await session.ConfirmAsync("Keep theirs");
        await session.ConfirmAsync("Save this text");

        await session.ExpectDialogClosedAsync();
        Assert.Equal((1, "=======\nboth"), (questions, await session.V3.ValueAsync("k")));
    });

    [Fact]
    public Task A_new_TTL_keeps_the_value_of_the_other_client_and_a_deleted_key_has_no_expiry() => browser.VisitAsync(async session =>
    {
        await session.SendFormAsync("/v2/keys/k", "value=old&ttl=9000");
        await EditAsync(session, "keys/k", "old");
        await session.Main.GetByLabel("TTL in seconds").FillAsync("3000");
        await session.Cluster.PutAsync("/k", "a\r\nb\n");
        await session.ClickButtonAsync("Save");
        await session.ExpectTextAsync("On the server it expires never.");
        await session.SendAsync("DELETE", "/v2/keys/k");

        await session.ConfirmAsync("Save this text");
        await session.ExpectTextAsync("Saving creates it again.");
        await Expect(session.Dialog).Not.ToContainTextAsync("expires never");
        await session.ConfirmAsync("Save this text");

        await session.ExpectDialogClosedAsync();
        Assert.Equal("a\r\nb\n", await session.Cluster.ValueAsync("/k"));
    });

    [Fact]
    public Task A_user_whose_password_has_changed_logs_in_again_and_keeps_her_text() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.V3.PutAsync("app/k", "old");
        await session.Cluster.Members[0].EnableAuthAsync();
        var root = await session.V3.LogInAsync("root", "root");
        await session.OpenAsync("v3/keys?key=app/k");
        await session.LogInAsync("app", "app");
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync("typed");
        await root.CallAsync("auth/user/changepw", new { name = "app", password = "new" });

        await session.ClickButtonAsync("Save");
        await session.ClickButtonAsync("Log in");
        await session.FillAsync("Name", "app");
        await session.FillAsync("Password", "new");
        await session.ConfirmAsync("Log in");
        await session.ExpectDialogClosedAsync();
        await session.ClickButtonAsync("Save");

        await Expect(session.ValuePanel).ToHaveTextAsync("typed");
    });

    [Fact]
    public Task Typed_text_is_dropped_only_after_a_question() => browser.VisitAsync(async session =>
    {
        var questions = 0;
        session.Page.Dialog += async (_, dialog) => await (++questions % 2 == 1 ? dialog.DismissAsync() : dialog.AcceptAsync());
        await session.Cluster.PutAsync("/app/k", "old");
        await EditAsync(session, "keys/app/k", "typed");

        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Settings" }).ClickAsync();
        await session.Dialog.GetByLabel("Language").SelectOptionAsync("zh");
        await session.ConfirmAsync("Save");
        await session.ConfirmAsync("Cancel");
        await Expect(session.Editor).ToHaveValueAsync("typed");
        await session.ClickButtonAsync("Cancel");
        await Expect(session.ValuePanel).ToHaveTextAsync("old");

        await session.ClickButtonAsync("New");
        await session.FillAsync("Value", "typed");
        await session.Page.Keyboard.PressAsync("Escape");
        await session.ConfirmAsync("Create");
        await session.ExpectTextAsync("Add a name after /app/");
        await session.FillAsync("Path", "/app/new");
        await session.Dialog.GetByLabel("a directory").CheckAsync();
        await session.ConfirmAsync("Create");
        await session.ExpectTextAsync("A directory has no value.");
        await session.Page.Keyboard.PressAsync("Escape");
        await session.ExpectDialogClosedAsync();
        Assert.Equal(4, questions);
    });

    [Fact]
    public Task The_TTL_of_a_v2_directory_is_set_followed_renamed_and_removed() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/jobs/1", "x");
        await session.OpenAsync("keys/jobs");
        await SetTtlAsync("3600");
        await session.ExpectTextAsync("in 5");
        await session.SendFormAsync("/v2/keys/jobs?dir=true&prevExist=true", "ttl=9000");
        await session.ExpectTextAsync("in 2 h");

        await session.ClickButtonAsync("Rename");
        await session.FillAsync("New path", "/work");
        await session.ConfirmAsync("Dry run");
        await session.ConfirmAsync("Rename 2 keys");
        await session.ExpectRowsAsync("work", "1");
        await session.ExpectTextAsync("in 2 h");

        await SetTtlAsync("");
        Assert.Null((await ReadAsync(session, "/work"))["ttl"]);

        await session.ClickButtonAsync("Set the TTL");
        await session.FillAsync("TTL in seconds", "500");
        await session.SendAsync("DELETE", "/v2/keys/work?recursive=true");
        await session.Cluster.PutAsync("/work", "precious");
        await session.ConfirmAsync("Save");
        await session.ExpectTextAsync("Another client changed it meanwhile.");
        Assert.Equal("precious", await session.Cluster.ValueAsync("/work"));

        async Task SetTtlAsync(string seconds)
        {
            await session.ClickButtonAsync("Set the TTL");
            await session.FillAsync("TTL in seconds", seconds);
            await session.ConfirmAsync("Save");
            await session.ExpectDialogClosedAsync();
        }
    });

    private static async Task EditAsync(ConsoleSession session, string view, string text)
    {
        await session.OpenAsync(view);
        await session.ClickButtonAsync("Edit");
        await session.Editor.FillAsync(text);
    }

    private static async Task<JsonNode> ReadAsync(ConsoleSession session, string key) =>
        (await session.Cluster.Running[0].TryReadAsync($"/v2/keys{key}?quorum=true"))!["node"]!;
}
