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
    public Task Keys_that_a_client_keeps_writing_are_deleted() => browser.VisitAsync(async session =>
    {
        await BeatAsync();
        await DeleteAsync("keys/beat", "beat", "1 key will be deleted");
        Assert.Null(await session.Cluster.ValueAsync("/beat"));
        await DeleteAsync("v3/keys?key=beat", "beat", "1 key will be deleted");
        Assert.Null(await session.V3.ValueAsync("beat"));
        await DeleteAsync("v3/keys?prefix=app/", "app", "2 keys will be deleted");
        Assert.Equal((null, null), (await session.V3.ValueAsync("app/beat"), await session.V3.ValueAsync("app/lock")));

        async Task DeleteAsync(string view, string name, string consequence)
        {
            await session.OpenAsync(view);
            await Expect(session.Main.Locator(".path h2")).ToContainTextAsync(name);
            await session.ClickButtonAsync("Delete");
            await session.ExpectTextAsync(consequence);
            await BeatAsync();
            await session.DestroyAsync(name);
            await session.ExpectDialogClosedAsync();
        }

        async Task BeatAsync()
        {
            await session.Cluster.PutAsync("/beat", "now");
            await session.V3.DeleteAsync("app/lock");
            await Task.WhenAll(((string[])["beat", "app/beat", "app/lock"]).Select(key => session.V3.PutAsync(key, "now")));
        }
    });

    [Fact]
    public Task An_old_key_whose_lease_is_gone_is_exported_without_a_TTL() => browser.VisitAsync(async session =>
    {
        var lease = await session.V3.GrantAsync(ttl: 3600);
        var revision = await session.V3.PutAsync("app/worker", "up", lease);
        await session.V3.CallAsync("lease/revoke", new { ID = lease });
        await session.OpenAsync($"v3/keys?prefix=app/&revision={revision}");
        await session.ClickButtonAsync("Export");

        var notice = session.ExpectTextAsync("The lease of 1 key is gone");
        var file = await (await session.Page.RunAndWaitForDownloadAsync(() => session.ConfirmAsync("Export"))).PathAsync();

        await notice;
        Assert.Contains("\"worker\": \"up\"", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
    });

    [Fact]
    public Task A_copy_goes_into_a_folder_and_says_that_it_ends_an_expiry() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("x", "new");
        await session.V3.PutAsync("dir/x", "old", await session.V3.GrantAsync(ttl: 3600));
        await session.OpenAsync("v3/keys?key=x");
        await session.ClickButtonAsync("Copy");
        await session.FillAsync("New path", "dir/");
        await session.ConfirmAsync("Dry run");

        await session.ExpectTextAsync("1 key that would expire becomes permanent.");
        await Expect(session.Dialog.Locator(".plan bdi")).ToHaveTextAsync("dir/x");
    });

    [Fact]
    public Task A_dialog_closes_with_the_page_that_it_belongs_to() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAllAsync(["a", "b"]);
        await session.OpenAsync("v3/keys?key=a");
        await session.Row("b").ClickAsync();
        await Expect(session.Main.Locator(".path h2")).ToHaveTextAsync("b");
        await session.ClickButtonAsync("Delete");

        await session.Page.GoBackAsync();

        await session.ExpectDialogClosedAsync();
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

        await session.ClickButtonAsync("New user");
        await session.FillAsync("Name", "carol ");
        await Expect(session.Dialog.Locator("[name=name]:invalid")).ToHaveCountAsync(1);
        await session.ConfirmAsync("Cancel");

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
        await session.ConfirmAsync("Cancel");

        await session.ClickLinkAsync("Members");
        await session.ClickButtonAsync("Remove n1");
        await session.ExpectTextAsync("This is the last member");
        await Expect(session.Dialog).Not.ToContainTextAsync("other");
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
