using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3OperationTests(BrowserFixture browser)
{
    [Fact]
    public Task A_lease_shows_its_keys_and_can_be_revoked() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("v3/keys");
        await session.ClickButtonAsync("New key");
        await session.Dialog.Locator("[name=key]").FillAsync("worker/1");
        await session.FillAsync("Lease TTL", "3600");
        await session.ConfirmAsync("Create");
        await session.ExpectDialogClosedAsync();
        var lease = await session.V3.LeaseOfAsync("worker/1");
        await session.V3.PutAsync("worker/2", "", lease);

        await session.ClickLinkAsync($"{lease:x16}");
        await Expect(session.Main.GetByRole(AriaRole.Listitem)).ToHaveTextAsync(["worker/1", "worker/2"]);
        await session.ClickLinkAsync("Leases");
        await Expect(session.Main.GetByRole(AriaRole.Row, new() { Name = $"{lease:x16}" })).ToContainTextAsync("1 h 0 min");
        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync("0x?");
        await session.Page.Keyboard.PressAsync("Enter");
        await session.ExpectTextAsync("\"0x?\" is neither the ID of a lease");

        await session.OpenAsync($"v3/leases?lease={lease:x16}");
        await session.ClickButtonAsync("Revoke");
        await session.ExpectTextAsync("2 keys will be deleted.");
        await session.FillAsync("To confirm", $"{lease:x16}");
        await session.ConfirmAsync("Revoke");
        await session.ExpectDialogClosedAsync();
        Assert.Null(await session.V3.ValueAsync("worker/2"));
    });

    [Fact]
    public Task A_full_store_is_analyzed_and_repaired_on_a_member_without_v2() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        await session.V3.PutAllAsync(Enumerable.Range(100, 100).Select(number => $"/s/{number}"));
        for (var version = 0; version < 3; version++)
        {
            await session.V3.PutAsync("/big/a", new string('x', 99_994));
        }

        await session.V3.DeleteAsync("/s/100");
        await session.V3.CallAsync("maintenance/alarm", new { action = "ACTIVATE", memberID = 10, alarm = "NOSPACE" });
        await session.OpenAsync("");
        await session.ClickLinkAsync("Storage");
        await session.ExpectTextAsync("NOSPACE alarm of member a");
        await session.ExpectTextAsync("of the 10 MB quota");
        await ExpectUsageAsync("/big/", "1", "100 kB", "2", "200 kB");
        await ExpectUsageAsync("/s/", "99", "1.1 kB", "2", "17 B");
        await Expect(session.Main.GetByRole(AriaRole.Region, new() { Name = "Largest prefixes" }).Locator("tbody tr").First.Locator("*"))
            .ToHaveTextAsync(["/big/", "1", "300 kB", "67%"]);

        await session.ClickButtonAsync("Compact");
        await session.FillAsync("Revision", "1,452");
        await session.ConfirmAsync("Compact");
        await session.ExpectTextAsync("This revision does not exist yet.");
        await session.FillAsync("Revision", "4");
        await session.ConfirmAsync("Compact");
        await ExpectUsageAsync("/big/", "1", "100 kB", "1", "100 kB");
        await session.ClickButtonAsync("Disarm");
        await session.ConfirmAsync("Disarm");
        await session.ExpectDialogClosedAsync();
        await Expect(session.Main.Locator("[data-key=Alarms] dd")).ToHaveTextAsync("none");
        await session.V3.PutAsync("/works", new string('x', 99_994));
        await ExpectUsageAsync("/works", "1", "100 kB", "0", "0 B");
        await session.ClickLinkAsync("/big/");
        await ExpectUsageAsync("/big/a", "1", "100 kB", "1", "100 kB");

        await session.ClickLinkAsync("Members");
        await Expect(session.Main.GetByRole(AriaRole.Row, new() { Name = "n1" })).ToContainTextAsync(
            session.Cluster.Members[0].Options.ClientUrl);
        await session.ClickButtonAsync("Change the peer URLs of n1");
        var peerUrl = $"http://127.0.0.1:{FreePorts.Take()}";
        await session.FillAsync("Peer URLs", peerUrl);
        await session.ConfirmAsync("Save");
        await session.ExpectDialogClosedAsync();
        Assert.Equal(peerUrl, $"{(await session.V3.CallAsync("cluster/member/list", new { }))["members"]![0]!["peerURLs"]![0]}");
        await session.OpenAsync("keys/");
        await session.ExpectTextAsync("This member does not serve v2.");

        // An etcd has only the v3 member list, in which a learner is no voter.
        string[] peerURLs = [$"http://127.0.0.1:{FreePorts.Take()}"];
        await session.V3.CallAsync("cluster/member/add", new { peerURLs, isLearner = true });
        await session.Page.RouteAsync("**/netcd/members", route => route.FulfillAsync(new() { Status = 404 }));
        await session.Page.ReloadAsync();
        await session.ClickLinkAsync("Members");
        await session.ExpectTextAsync("1 of 1 voting member is reachable; the quorum is 1.");
        await Expect(session.Main.GetByRole(AriaRole.Row, new() { Name = "never started" })).ToBeVisibleAsync();

        Task ExpectUsageAsync(string name, params string[] cells) => Expect(session.Main.Locator(".usage tr")
            .Filter(new() { Has = session.Page.GetByText(name, new() { Exact = true }) }).Locator("td")).ToHaveTextAsync([.. cells, ""]);
    }, "--enable-v2=false", "--quota-backend-bytes=10000000");

    [Fact]
    public Task A_v3_user_sees_only_what_the_roles_allow() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        foreach (var key in (string[])["app/colour", "secret/gold", "shared/a", "shared/b", "shared/c"])
        {
            await session.V3.PutAsync(key, "value", key == "secret/gold" ? await session.V3.GrantAsync(ttl: 3600) : 0);
        }

        await session.OpenAsync("v3/users");
        await session.ClickButtonAsync("New role");
        await session.FillAsync("Name", "app");
        await session.ConfirmAsync("Save");
        await GrantAsync("READ", "prefix", "app/");
        await GrantAsync("READWRITE", "key", "shared/b");
        await GrantAsync("WRITE", "prefix", "secret/");
        await session.ClickButtonAsync("New user");
        await session.FillAsync("Name", "alice");
        await session.FillAsync("Password", "wonder");
        await session.Dialog.GetByLabel("app").CheckAsync();
        await session.ConfirmAsync("Save");
        await session.TurnAuthOnAsync("r00t");
        await session.ExpectTextAsync("Read and write: key shared/b");
        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Log out root" }).ClickAsync();
        await session.ClickLinkAsync("Keys");
        await session.ExpectTextAsync("v3 authentication is on: log in.");
        await session.ExpectRowsAsync();

        await session.LogInAsync("alice", "wrong");
        await session.ExpectTextAsync("Wrong user name or password");
        await session.FillAsync("Password", "wonder");
        await session.ConfirmAsync("Log in");
        await session.Row("shared/").ClickAsync();
        await session.ExpectRowsAsync("app/", "shared/", "b");
        var root = await session.V3.LogInAsync("root", "r00t");
        await root.PutAsync("secret/new", "value");
        await root.PutAsync("shared/b", "live");
        await Expect(session.Row("b")).ToContainTextAsync("live");
        await session.Main.GetByRole(AriaRole.Searchbox).FillAsync("o");
        await session.ExpectTextAsync("1 match in 2 keys");
        await root.PutAsync("app/host", "live");
        await session.ExpectRowsAsync("app/colour", "app/host");
        await root.DeleteAsync("app/host");
        await session.ExpectRowsAsync("app/colour");
        await session.OpenAsync("v3/keys?key=secret/gold");
        await session.ExpectTextAsync("Permission denied for alice.");
        await session.ClickLinkAsync("Live");
        await Expect(session.Main.Locator(".name")).ToHaveTextAsync(["app/host", "app/host", "shared/b"]);
        await session.ClickLinkAsync("Leases");
        await session.ExpectTextAsync("Listing leases needs permission");
        await session.ClickLinkAsync("Storage");
        await Expect(session.Main.GetByRole(AriaRole.Rowheader)).ToHaveTextAsync(["app/", "shared/", "Total"]);
        await session.ClickLinkAsync("Users");
        await Expect(session.Main.Locator(".cards strong")).ToHaveTextAsync(["alice", "app"]);

        // Setting the password again invalidates the page's token, and the revocation cancels its watch.
        await session.ClickLinkAsync("Keys");
        await session.ExpectRowsAsync("app/", "shared/");
        await root.CallAsync("auth/user/changepw", new { name = "alice", password = "wonder" });
        await root.CallAsync("auth/role/revoke", new { role = "app", key = V3TestClient.Bytes("shared/b") });
        await session.ExpectRowsAsync("app/", "colour");
        Assert.DoesNotContain("wonder",
            await session.Page.EvaluateAsync<string>("JSON.stringify([localStorage, sessionStorage, document.cookie, location.href])"));

        async Task GrantAsync(string access, string extent, string key)
        {
            await session.ClickButtonAsync("Grant: app");
            await session.Dialog.Locator("[name=access]").SelectOptionAsync(access);
            await session.Dialog.Locator("[name=extent]").SelectOptionAsync(extent);
            await session.Dialog.Locator("[name=key]").FillAsync(key);
            await session.ConfirmAsync("Grant");
        }
    });
}
