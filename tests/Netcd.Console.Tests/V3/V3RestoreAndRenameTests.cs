using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3RestoreAndRenameTests(BrowserFixture browser)
{
    [Fact]
    public Task An_old_value_is_restored_with_the_lease_and_over_no_unseen_change() => browser.VisitAsync(async session =>
    {
        var v3 = session.V3;
        var lease = await v3.GrantAsync(ttl: 3600);
        var first = await v3.PutAsync("config", "good\u00ff");
        await v3.PutAsync("config", "bad", lease);
        await session.OpenAsync("v3/keys?key=config");
        await session.ClickTabAsync("History");
        await session.ValuePanel.Locator("summary").Nth(1).ClickAsync();
        await session.ValuePanel.Locator("li").Nth(1).GetByRole(AriaRole.Button, new() { Name = "Restore revision" }).ClickAsync();
        await session.ExpectTextAsync($"The key keeps its lease {lease:x16}.");
        await v3.PutAsync("config", "theirs", lease);

        await session.ConfirmAsync("Restore");
        await session.ExpectTextAsync("Not restored");
        await Expect(session.Dialog.Locator(".differs").First).ToContainTextAsync("theirs");
        Assert.Equal("theirs", await v3.ValueAsync("config"));
        await session.ConfirmAsync("Restore");
        await session.ExpectTextAsync($"Restored config from revision {first:N0}, as revision {first + 3:N0}");
        Assert.Equal(("good\u00ff", lease), (await v3.ValueAsync("config"), await v3.LeaseOfAsync("config")));

        // A deleted key gets its old lease while that is alive.
        await v3.DeleteAsync("config");
        await OpenRestoreOfDeletedKeyAsync();
        await session.ConfirmAsync("Restore");
        await session.ExpectDialogClosedAsync();
        await Expect(session.Main.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToBeVisibleAsync();
        Assert.Equal(lease, await v3.LeaseOfAsync("config"));

        await v3.DeleteAsync("config");
        await OpenRestoreOfDeletedKeyAsync();
        await v3.CallAsync("lease/revoke", new { ID = lease });
        await session.ConfirmAsync("Restore");
        await session.ExpectTextAsync("The restored key will have none");
        Assert.Null(await v3.ValueAsync("config"));
        await session.ConfirmAsync("Restore");
        await session.ExpectDialogClosedAsync();
        Assert.Equal(("good\u00ff", 0), (await v3.ValueAsync("config"), await v3.LeaseOfAsync("config")));

        async Task OpenRestoreOfDeletedKeyAsync()
        {
            await session.ExpectTextAsync("This key was deleted");
            await session.Main.Locator("details[open]").GetByRole(AriaRole.Button, new() { Name = "Restore revision" }).ClickAsync();
            await session.ExpectTextAsync("The key does not exist now.");
        }
    });

    [Fact]
    public Task A_rename_keeps_the_lease_and_loses_no_write() => browser.VisitAsync(async session =>
    {
        var v3 = session.V3;
        var lease = await v3.GrantAsync(ttl: 3600);
        await v3.PutAsync("old", "1", lease);
        await v3.PutAsync("taken", "1", lease);
        await v3.PutAllAsync(Enumerable.Range(100, 70).Select(number => $"from/{number}")); // Too many for one transaction.
        await session.OpenAsync("v3/keys?key=old");
        await session.ClickButtonAsync("Rename");
        await DryRunAsync("taken", "There are keys already at the new path.");
        await DryRunAsync("from/k", "1 new");
        await v3.PutAsync("old", "2\u00ff", lease);

        await session.ConfirmAsync("Rename 1 key");
        await session.ExpectTextAsync("has changed since the dry run");
        Assert.Null(await v3.ValueAsync("from/k"));
        await session.ConfirmAsync("Dry run");
        await session.ConfirmAsync("Rename 1 key");
        await session.ExpectTextAsync("1 key renamed");
        Assert.Null(await v3.ValueAsync("old"));

        await session.ClickLinkAsync("from/");
        await session.ExpectTextAsync("What fills it");
        await session.ClickButtonAsync("Rename");
        await DryRunAsync("from/sub", "not below the old one");
        await DryRunAsync("to", "71 new");
        await v3.PutAsync("from/late", "3");
        await session.ConfirmAsync("Rename 71 keys");
        await session.ExpectTextAsync("1 key was created meanwhile, and stays in from/");

        Assert.Equal(("2\u00ff", lease), (await v3.ValueAsync("to/k"), await v3.LeaseOfAsync("to/k")));
        string[] keys = ["from/100", "from/169", "from/late", "to/100", "to/169"];
        Assert.Equal(new[] { null, null, "3", "value", "value" }, await Task.WhenAll(keys.Select(v3.ValueAsync)));

        async Task DryRunAsync(string target, string expected)
        {
            await session.FillAsync("New path", target);
            await session.ConfirmAsync("Dry run");
            await Expect(session.Dialog).ToContainTextAsync(expected);
        }
    });
}
