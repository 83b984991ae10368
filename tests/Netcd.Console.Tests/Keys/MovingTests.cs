using System.Text;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Keys;

[Collection(BrowserCollection.Name)]
public sealed class MovingTests(Browser browser)
{
    [Fact]
    public Task A_directory_is_renamed_after_a_dry_run() => browser.VisitAsync(async visit =>
    {
        await visit.Cluster.PutAsync("/app/colour", "red");
        await visit.SendFormAsync("/v2/keys/app/db?dir=true", "ttl=3600");
        await visit.Cluster.PutAsync("/app/db/host", "10.0.0.7");
        await visit.OpenAsync("keys/app");

        await visit.PressAsync("Rename");
        await visit.FillAsync("New path", "/shop");
        await visit.ConfirmAsync("Dry run");
        await visit.SeesAsync("Nothing is written yet: 3 new");
        Assert.Null(await visit.Cluster.ValueAsync("/shop/colour"));
        await visit.ConfirmAsync("Write 3 keys");

        await visit.ClosedAsync();
        Assert.Equal("10.0.0.7", await visit.Cluster.ValueAsync("/shop/db/host"));
        Assert.Contains("\"ttl\":3", (await visit.Cluster.SendAsync(RawRequest.Get("/v2/keys/shop/db"))).Body);
        Assert.Equal(404, (await visit.Cluster.SendAsync(RawRequest.Get("/v2/keys/app"))).Status);
        await Expect(visit.Row("shop")).ToBeVisibleAsync();
    });

    [Fact]
    public Task What_cannot_be_copied_is_not_lost_by_a_renaming() => browser.VisitAsync(async visit =>
    {
        await visit.SendFormAsync("/v2/keys/app/icon", "value=%FF%00%FE");
        await visit.OpenAsync("keys/app");
        await visit.PressAsync("Rename");
        await visit.FillAsync("New path", "/shop");
        await visit.ConfirmAsync("Dry run");
        await visit.SeesAsync("they cannot be moved from here");
        await visit.ConfirmAsync("Cancel");

        await visit.Cluster.PutAsync("/app/icon", "text");
        await visit.Cluster.PutAsync("/app/_lock", "worker-1"); // In no listing.
        await visit.PressAsync("Rename");
        await visit.FillAsync("New path", "/shop");
        await visit.ConfirmAsync("Dry run");
        await visit.ConfirmAsync("Write 1 key");
        await visit.SeesAsync("Below /app there is still what was changed meanwhile, or is hidden.");
        Assert.Equal("text", await visit.Cluster.ValueAsync("/shop/icon"));
        Assert.Null(await visit.Cluster.ValueAsync("/app/icon"));
        Assert.Equal("worker-1", await visit.Cluster.ValueAsync("/app/_lock"));
    });

    [Fact]
    public Task An_interrupted_renaming_can_go_on() => browser.VisitAsync(async visit =>
    {
        await visit.Cluster.FillAsync([.. Enumerable.Range(10, 20).Select(number => $"/app/k{number}")]);
        await visit.OpenAsync("keys/app");
        await RenameAsync();
        var isLeft = new TaskCompletionSource();
        await visit.Page.RouteAsync("**/v2/keys/shop/*", async route =>
        {
            await isLeft.Task;
            await route.ContinueAsync();
        });
        await visit.ConfirmAsync("Write 20 keys");
        await visit.SeesAsync("0 of 20");
        await visit.ConfirmAsync("Cancel");
        var told = visit.SeesAsync("Stopped: 5 keys were written"); // Those that were on their way. It is told for some seconds.
        isLeft.SetResult();
        await told;
        await visit.Page.UnrouteAllAsync();

        await RenameAsync();
        await visit.SeesAsync("15 new · 5 as they are");
        await visit.ConfirmAsync("Write 15 keys");
        await visit.ClosedAsync();
        Assert.Equal("value-19", await visit.Cluster.ValueAsync("/shop/k29"));
        Assert.Equal(404, (await visit.Cluster.SendAsync(RawRequest.Get("/v2/keys/app"))).Status);

        async Task RenameAsync()
        {
            await visit.PressAsync("Rename");
            await visit.FillAsync("New path", "/shop");
            await visit.ConfirmAsync("Dry run");
        }
    });

    [Theory]
    [InlineData("{\"../../auth/enable\": \"\"}", "No key can be called . or ..")] // A browser would take it for another part of the API.
    [InlineData("{\"colour/dark\": \"x\"}", "A key is in the way of a directory")]
    [InlineData("{\"a\": \"gr\u00fcn, gr\u00f6\u00dfe\"}", "it looks like Windows-1252")]
    [InlineData("{\"a\": \"\u00c5\u00e4\u00d6\u00c3\"}", "it looks like GBK")]
    [InlineData("{\"Cache\": {\"ttl\": 5}}", "Key Cache is ambiguous: it has a ttl and no value. Write Cache/ttl")]
    [InlineData("{\"Log\": {\"dir\": \"/var/log\"}}", "Key Log: dir is not understood")]
    public Task A_file_that_does_not_fit_is_refused_by_the_dry_run(string file, string reason) => browser.VisitAsync(async visit =>
    {
        await visit.Cluster.PutAsync("/app/colour", "red");
        await visit.OpenAsync("keys/app");
        await visit.PressAsync("Import");
        await visit.Dialog.GetByLabel("File").SetInputFilesAsync(
            new FilePayload { Name = "keys.json", MimeType = "application/json", Buffer = Encoding.Latin1.GetBytes(file) });
        await visit.ConfirmAsync("Dry run");

        await visit.SeesAsync(reason);
        await Expect(visit.Dialog.GetByRole(AriaRole.Button, new() { Name = "Dry run" })).ToBeEnabledAsync();
    });

    [Fact]
    public Task What_was_exported_is_imported_elsewhere() => browser.VisitAsync(async visit =>
    {
        await visit.Cluster.PutAsync("/app/colour", "red\nblue");
        await visit.Cluster.PutAsync("/app/port", "007");
        await visit.Cluster.PutAsync("/copy/port", "8");
        await visit.OpenAsync("keys/app");

        foreach (var form in (string[])["JSON", "YAML"])
        {
            await visit.PressAsync("Export");
            await visit.Dialog.GetByLabel(form).CheckAsync();
            var download = await visit.Page.RunAndWaitForDownloadAsync(() => visit.ConfirmAsync("Export"));
            await visit.ClosedAsync();

            await visit.PressAsync("Import");
            await visit.Dialog.GetByLabel("File").SetInputFilesAsync(await download.PathAsync());
            await visit.FillAsync("Into", "/copy");
            await visit.ConfirmAsync("Dry run");
            if (form == "JSON")
            {
                await visit.SeesAsync("Nothing is written yet: 1 new · 1 changed");
                await visit.ConfirmAsync("Write 2 keys");
                await visit.ClosedAsync();
                await visit.Row("app").ClickAsync();
            }
            else
            {
                await visit.SeesAsync("Nothing is written yet: 2 as they are");
            }
        }

        Assert.Equal("red\nblue", await visit.Cluster.ValueAsync("/copy/colour"));
        Assert.Equal("007", await visit.Cluster.ValueAsync("/copy/port"));
    });
}
