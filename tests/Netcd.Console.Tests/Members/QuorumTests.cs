using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class QuorumTests(Browser browser)
{
    [Fact]
    public Task A_killed_leader_and_then_a_lost_quorum_are_told() => browser.VisitNewAsync(new BrowserNewContextOptions(), memberCount: 3, async visit =>
    {
        var leader = await visit.Cluster.LeaderAsync();
        var watched = visit.Cluster.Members.First(member => member != leader);
        await visit.Page.GotoAsync($"{visit.Cluster.ConsoleOf(watched)}#/members/");
        await Expect(visit.Page.Locator(".large")).ToHaveTextAsync("1");
        await visit.SeesAsync("3 of 3 voting members are there");
        var version = typeof(QuorumTests).Assembly.GetName().Version!.ToString(fieldCount: 3);
        await Expect(visit.Page.GetByRole(AriaRole.Row, new() { Name = watched.Options.Name })).ToContainTextAsync($"netcd {version}");

        await leader.KillAsync();
        await visit.SeesAsync("2 of 3 voting members are there");
        await Expect(visit.Page.Locator(".large")).ToHaveTextAsync("0");
        await Expect(visit.Page.GetByRole(AriaRole.Row, new() { Name = leader.Options.Name })).ToContainTextAsync("away");

        await visit.Cluster.Running.First(member => member != watched).KillAsync();
        await visit.SeesAsync("Nothing can be written");
        await visit.SeesAsync("No quorum: a write needs 2 members, and 1 can be reached.");
    });

    [Fact]
    public Task A_member_that_takes_its_time_is_called_slow() => browser.VisitAsync(new BrowserNewContextOptions(), async visit =>
    {
        var isHeld = new TaskCompletionSource();
        await visit.Page.Clock.InstallAsync();
        await visit.OpenAsync("keys/");
        await visit.SeesAsync("leads");
        await visit.Page.RouteAsync("**/v2/members", async route =>
        {
            await isHeld.Task;
            await route.ContinueAsync();
        });

        await visit.Page.RunAndWaitForRequestAsync(() => visit.Page.Clock.RunForAsync(3000), "**/v2/members"); // The page looks every three seconds.
        await visit.Page.Clock.RunForAsync(3000);
        await visit.SeesAsync("This member answers slowly.");
        isHeld.SetResult();
        await Expect(visit.Page.GetByText("This member answers slowly.")).ToBeHiddenAsync();
    });

    [Fact]
    public Task Adding_and_removing_say_first_what_they_mean() => browser.VisitAsync(async visit =>
    {
        await visit.OpenAsync("members/");
        await Expect(visit.Page.Locator(".large")).ToHaveTextAsync("1");

        await visit.PressAsync("Move n2");
        await visit.SeesAsync("Until then 0 more members may be lost.");
        await visit.ConfirmAsync("Cancel");

        await visit.PressAsync("Add a member");
        await visit.SeesAsync("Then 4 members vote, a write needs 3, and 1 may be lost.");
        var peerUrl = $"http://127.0.0.1:{FreePorts.Take()}";
        await visit.FillAsync("Peer URLs", peerUrl);
        await visit.ConfirmAsync("Add");
        await Expect(visit.Dialog.Last).ToContainTextAsync($"--initial-advertise-peer-urls {peerUrl}");
        await visit.ConfirmAsync("Close");

        await visit.PressAsync("Add a member");
        await visit.FillAsync("Peer URLs", $"http://127.0.0.1:{FreePorts.Take()}");
        await visit.ConfirmAsync("Add");
        await Expect(visit.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("learner"); // The server's own check.
        await visit.ConfirmAsync("Cancel");

        var added = visit.Page.GetByRole(AriaRole.Row, new() { Name = "never started" });
        await added.GetByRole(AriaRole.Button, new() { NameRegex = new("^Remove") }).ClickAsync();
        await visit.SeesAsync("its data can never come back");
        var id = await visit.Dialog.GetByRole(AriaRole.Heading).TextContentAsync();
        await visit.FillAsync("To confirm", id!.Split(' ')[^1]);
        await visit.ConfirmAsync("Remove");

        await visit.ClosedAsync();
        await Expect(added).ToHaveCountAsync(0);
    });
}
