using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>What the user confirms is what happens.</summary>
[Collection(BrowserCollection.Name)]
public sealed class ConfirmingTests(BrowserFixture browser)
{
    [Fact]
    public Task An_import_goes_back_to_the_folder_and_the_leases_of_its_export() => browser.VisitAsync(async session =>
    {
        var v3 = session.V3;
        var shared = await v3.GrantAsync(ttl: 3600);
        await v3.PutAsync("/p/host", "outer");
        await v3.PutAsync("/p/cfg/host", "inner", await v3.GrantAsync(ttl: 3600));
        await v3.PutAsync("/p/cfg/a", "", shared);
        await v3.PutAsync("/p/cfg/b", "", shared);
        await session.OpenAsync("v3/keys?prefix=/p/cfg/");

        var file = await ExportDeleteAndImportAsync(session, "cfg", "Write 3 keys");

        Assert.Equal(("outer", "inner"), (await v3.ValueAsync("/p/host"), await v3.ValueAsync("/p/cfg/host")));
        var leases = await Task.WhenAll(v3.LeaseOfAsync("/p/cfg/a"), v3.LeaseOfAsync("/p/cfg/b"), v3.LeaseOfAsync("/p/cfg/host"));
        Assert.True(leases[0] == leases[1] && leases[1] != leases[2] && !leases.Contains(0), string.Join(' ', leases));
        ChildProcess.Succeed(
            ServerProgram.Netcdctl(typeof(ConfirmingTests).Assembly),
            ["--endpoints", session.Cluster.Members[0].Options.ClientUrl, "import", "--api=3", file, "/copy"]);
        Assert.Equal(("inner", null), (await v3.ValueAsync("/copy/host"), await v3.ValueAsync("/copy/")));
    });

    [Fact]
    public Task A_single_v2_key_comes_back_from_its_export() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/p/host", "v");
        await session.OpenAsync("keys/p/host");

        await ExportDeleteAndImportAsync(session, "host", "Write 1 key");

        Assert.Equal("v", await session.Cluster.ValueAsync("/p/host"));
    });

    [Fact]
    public Task A_v2_directory_and_a_lease_take_no_key_along_that_was_not_shown() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/old/a", "1");
        await session.OpenAsync("keys/old");
        await session.ClickButtonAsync("Delete");
        await session.ExpectTextAsync("1 key will be deleted");
        await session.Cluster.PutAsync("/old/late", "1");
        await session.DestroyAsync("old");
        await session.ExpectTextAsync("2 keys will be deleted");
        Assert.Equal("1", await session.Cluster.ValueAsync("/old/late"));
        await session.ConfirmAsync("Cancel");

        await session.V3.CallAsync("lease/grant", new { ID = 0xabc, TTL = 3600 });
        await session.V3.PutAsync("worker", "", lease: 0xabc);
        await session.OpenAsync("v3/leases");
        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync(" worker ");
        await session.Page.Keyboard.PressAsync("Enter");
        await session.ClickButtonAsync("Revoke");
        await session.ExpectTextAsync("type 0000000000000abc");
        await session.ExpectTextAsync("1 key will be deleted");
        await session.V3.PutAsync("late", "1", lease: 0xabc);
        await session.DestroyAsync("0xABC", "Revoke");
        await session.ExpectTextAsync("2 keys will be deleted");
        Assert.Equal("1", await session.V3.ValueAsync("late"));
        await session.ConfirmAsync("Revoke");
        await session.ExpectDialogClosedAsync();
        Assert.Null(await session.V3.ValueAsync("late"));
    });

    [Fact]
    public Task Changes_of_access_say_what_they_take_away() =>
        browser.VisitNewClusterAsync(new() { ViewportSize = new() { Width = 390, Height = 780 } }, memberCount: 1, async session =>
    {
        await session.V3.AddUserAsync("alice", "app", ("READWRITE", "/app/", "/app0"));
        await session.V3.AddUserAsync("bob", new string('r', 80));
        await session.OpenAsync("v3/users");
        await session.ClickButtonAsync("Grant: app");
        Assert.Equal(0, await session.Main.Locator(".users").EvaluateAsync<int>("view => view.scrollWidth - view.clientWidth"));
        await session.ConfirmAsync("Grant");
        await session.ExpectTextAsync("Enter the key, or choose all keys.");
        await session.Dialog.Locator("[name=access]").SelectOptionAsync("WRITE");
        await session.Dialog.Locator("[name=key]").FillAsync("/app/");
        await session.ConfirmAsync("Grant");
        await session.ExpectTextAsync("This grant replaces it, so \"Read\" goes.");
        await Expect(session.Main).ToContainTextAsync("Read and write: prefix /app/");
        await session.ConfirmAsync("Replace");
        await Expect(session.Main).ToContainTextAsync("Write: prefix /app/");

        await session.ClickButtonAsync("Delete: app");
        await session.ExpectTextAsync("1 user loses this role: alice");
        await session.ConfirmAsync("Cancel");

        await session.ClickButtonAsync("Turn on");
        await session.FillAsync("Password of root", "r00t");
        await session.FillAsync("Type it once more", "root");
        await session.ConfirmAsync("Turn on");
        await session.ExpectTextAsync("The two entries differ.");
        await session.FillAsync("Type it once more", "r00t");
        await session.ConfirmAsync("Turn on");
        await session.ClickButtonAsync("Edit: root");
        await session.Dialog.GetByRole(AriaRole.Checkbox, new() { Name = "root" }).UncheckAsync();
        await session.ConfirmAsync("Save");
        await session.ExpectTextAsync("the user root must exist and have the role root");
    });

    private static async Task<string> ExportDeleteAndImportAsync(ConsoleSession session, string name, string confirmation)
    {
        await session.ClickButtonAsync("Export");
        var file = await (await session.Page.RunAndWaitForDownloadAsync(() => session.ConfirmAsync("Export"))).PathAsync();
        await session.ClickButtonAsync("Delete");
        await session.DestroyAsync(name);
        await session.ExpectDialogClosedAsync();
        await Expect(session.Main.Locator(".path h2")).Not.ToContainTextAsync(name);

        await session.ClickButtonAsync("Import");
        await session.Dialog.Locator("[type=file]").SetInputFilesAsync(file);
        await session.ConfirmAsync("Dry run");
        await session.ConfirmAsync(confirmation);
        await session.ExpectDialogClosedAsync();
        return file;
    }
}
