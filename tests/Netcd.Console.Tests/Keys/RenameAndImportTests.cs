using System.Text;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class RenameAndImportTests(BrowserFixture browser)
{
    [Fact]
    public Task A_directory_is_renamed_after_a_dry_run() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red");
        await session.SendFormAsync("/v2/keys/app/db?dir=true", "ttl=3600");
        await session.Cluster.PutAsync("/app/db/host", "10.0.0.7");
        await session.OpenAsync("keys/app");

        await session.ClickButtonAsync("Rename");
        await session.FillAsync("New path", "/shop");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("Nothing is written yet: 3 new");
        Assert.Null(await session.Cluster.ValueAsync("/shop/colour"));
        await session.ConfirmAsync("Rename 3 keys");

        await session.ExpectDialogClosedAsync();
        Assert.Equal("10.0.0.7", await session.Cluster.ValueAsync("/shop/db/host"));
        Assert.Contains("\"ttl\":3", (await session.Cluster.SendAsync(RawRequest.Get("/v2/keys/shop/db"))).Body);
        Assert.Equal(404, (await session.Cluster.SendAsync(RawRequest.Get("/v2/keys/app"))).Status);
        await Expect(session.Row("shop")).ToBeVisibleAsync();
    });

    [Fact]
    public Task A_rename_keeps_the_expiry_however_long_its_dry_run_was_shown() =>
        browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.SendFormAsync("/v2/keys/app/lock", "value=x&ttl=3600");
        await session.OpenAsync("keys/app");
        await session.ClickButtonAsync("Rename");
        await session.FillAsync("New path", "/shop");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("Nothing is written yet");

        // The page corrects its clock by each response, so the clock jumps just before the write.
        await session.Page.EvaluateAsync("""
            () => document.querySelector('dialog form').addEventListener('submit', () => {
              const now = Date.now;
              Date.now = () => now() + 1000_000;
            }, true)
            """);
        await session.ConfirmAsync("Rename 1 key");

        await session.ExpectDialogClosedAsync();
        Assert.InRange((int)(await session.Cluster.Running[0].TryReadAsync("/v2/keys/shop/lock"))!["node"]!["ttl"]!, 2000, 2603);
    });

    [Fact]
    public Task A_file_that_was_corrected_is_read_again() => browser.VisitAsync(async session =>
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Child("keys.json");
        await File.WriteAllTextAsync(file, "[]");
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddHours(-1));
        await session.OpenAsync("keys/");
        await session.ClickButtonAsync("Import");
        await session.Dialog.GetByLabel("File").SetInputFilesAsync(file);
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("The file holds no object");

        await File.WriteAllTextAsync(file, """{"a": "1"}""");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("The file has changed since you chose it.");
        await session.Dialog.GetByLabel("File").SetInputFilesAsync(file);
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("Nothing is written yet: 1 new");
    });

    [Fact]
    public Task A_rename_does_not_lose_keys_that_it_cannot_copy() => browser.VisitAsync(async session =>
    {
        await session.SendFormAsync("/v2/keys/app/icon", "value=%FF%00%FE");
        await session.OpenAsync("keys/app");
        await session.ClickButtonAsync("Rename");
        await session.FillAsync("New path", "/shop");
        await session.ConfirmAsync("Dry run");
        await session.ExpectTextAsync("they cannot be moved from here");
        await session.ConfirmAsync("Cancel");

        await session.Cluster.PutAsync("/app/icon", "text");
        await session.Cluster.PutAsync("/app/_lock", "worker-1"); // Hidden, so no listing shows it.
        await session.ClickButtonAsync("Rename");
        await session.FillAsync("New path", "/shop");
        await session.ConfirmAsync("Dry run");
        await session.ConfirmAsync("Rename 1 key");
        await session.ExpectTextAsync("Below /app there is still what was changed meanwhile, or is hidden.");
        Assert.Equal("text", await session.Cluster.ValueAsync("/shop/icon"));
        Assert.Null(await session.Cluster.ValueAsync("/app/icon"));
        Assert.Equal("worker-1", await session.Cluster.ValueAsync("/app/_lock"));
    });

    [Fact]
    public Task A_rename_onto_an_equal_key_loses_neither() => browser.VisitAsync(async session =>
    {
        await Task.WhenAll(((string[])["/a/b/c", "/a/b/b/c", "/a/x", "/a/y"]).Select(key => session.Cluster.PutAsync(key, "equal")));
        await session.OpenAsync("keys/a/b");
        await DryRunAsync("/a", "There are keys already at the new path.");
        await session.ConfirmAsync("Cancel");

        await session.Row("x").ClickAsync();
        await Expect(session.ValuePanel).ToHaveTextAsync("equal");
        await DryRunAsync("/a/y", "1 unchanged");
        await session.SendAsync("DELETE", "/v2/keys/a/y");
        await session.ConfirmAsync("Rename 1 key");

        await session.ExpectTextAsync("Stopped at /a/y");
        Assert.Equal("equal", await session.Cluster.ValueAsync("/a/x"));

        async Task DryRunAsync(string target, string expected)
        {
            await session.ClickButtonAsync("Rename");
            await session.FillAsync("New path", target);
            await session.ConfirmAsync("Dry run");
            await session.ExpectTextAsync(expected);
        }
    });

    [Fact]
    public Task An_interrupted_rename_can_be_resumed() => browser.VisitAsync(async session =>
    {
        await session.Cluster.FillAsync([.. Enumerable.Range(10, 20).Select(number => $"/app/k{number}")]);
        await session.OpenAsync("keys/app");
        await RenameAsync();
        var release = new TaskCompletionSource();
        // The dry run may still be reading the directory, so this holds only the requests for its keys.
        await session.Page.RouteAsync("**/v2/keys/shop/k*", async route =>
        {
            await release.Task;
            await route.ContinueAsync();
        });
        await session.ConfirmAsync("Rename 20 keys");
        await session.ExpectTextAsync("0 of 20");
        await session.ConfirmAsync("Cancel");
        // The five writes in flight. The notice is visible for only a few seconds.
        var notice = session.ExpectTextAsync("Stopped: 5 keys were written");
        release.SetResult();
        await notice;
        await session.Page.UnrouteAllAsync();

        await RenameAsync();
        await session.ExpectTextAsync("15 new · 5 unchanged");
        await session.ConfirmAsync("Rename 20 keys");
        await session.ExpectDialogClosedAsync();
        Assert.Equal("value-19", await session.Cluster.ValueAsync("/shop/k29"));
        Assert.Equal(404, (await session.Cluster.SendAsync(RawRequest.Get("/v2/keys/app"))).Status);

        async Task RenameAsync()
        {
            await session.ClickButtonAsync("Rename");
            await session.FillAsync("New path", "/shop");
            await session.ConfirmAsync("Dry run");
        }
    });

    [Theory]
    [InlineData("{\"../../auth/enable\": \"\"}", "No key can be called . or ..")] // A browser would resolve it to another API path.
    [InlineData("{\"colour/dark\": \"x\"}", "A key conflicts with a directory")]
    [InlineData("{\"a\": \"gr\u00fcn, gr\u00f6\u00dfe\"}", "The file is not UTF-8. Save it as UTF-8.")]
    [InlineData("{\0}\0", "The file is not UTF-8. Save it as UTF-8.")] // UTF-16 without a mark.
    [InlineData("{\"Cache\": {\"ttl\": 5}}", "Key Cache is ambiguous: it has a ttl and no value. Write Cache/ttl")]
    [InlineData("{\"Log\": {\"dir\": \"/var/log\"}}", "Key Log: dir is not understood")]
    public Task An_invalid_import_file_is_rejected_by_the_dry_run(string file, string reason) => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red");
        await session.OpenAsync("keys/app");
        await session.ClickButtonAsync("Import");
        await session.Dialog.GetByLabel("File").SetInputFilesAsync(
            new FilePayload { Name = "keys.json", MimeType = "application/json", Buffer = Encoding.Latin1.GetBytes(file) });
        await session.ConfirmAsync("Dry run");

        await session.ExpectTextAsync(reason);
        await Expect(session.Dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" })).ToBeEnabledAsync();
    });

    [Fact]
    public Task An_export_can_be_imported_into_another_directory() => browser.VisitAsync(async session =>
    {
        await session.Cluster.PutAsync("/app/colour", "red\nblue");
        await session.Cluster.PutAsync("/app/port", "007");
        await session.Cluster.PutAsync("/copy/port", "8");
        await session.OpenAsync("keys/app");

        foreach (var format in (string[])["JSON", "YAML"])
        {
            await session.ClickButtonAsync("Export");
            await session.Dialog.GetByLabel(format).CheckAsync();
            var download = await session.Page.RunAndWaitForDownloadAsync(() => session.ConfirmAsync("Export"));
            await session.ExpectDialogClosedAsync();

            await session.ClickButtonAsync("Import");
            await session.Dialog.GetByLabel("File").SetInputFilesAsync(await download.PathAsync());
            await session.FillAsync("Into", "/copy");
            await session.ConfirmAsync("Dry run");
            if (format == "JSON")
            {
                await session.ExpectTextAsync("Nothing is written yet: 1 new · 1 changed");
                await session.ConfirmAsync("Write 2 keys");
                await session.ExpectDialogClosedAsync();
                await session.Row("app").ClickAsync();
            }
            else
            {
                await session.ExpectTextAsync("Nothing is written yet: 2 unchanged");
            }
        }

        Assert.Equal("red\nblue", await session.Cluster.ValueAsync("/copy/colour"));
        Assert.Equal("007", await session.Cluster.ValueAsync("/copy/port"));
    });
}
