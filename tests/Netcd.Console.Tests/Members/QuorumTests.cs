using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class QuorumTests(BrowserFixture browser)
{
    [Fact]
    public Task A_killed_leader_and_a_lost_quorum_are_reported() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 3, async session =>
    {
        var leader = await session.Cluster.LeaderAsync();
        var watched = session.Cluster.Members.First(member => member != leader);
        await session.Page.GotoAsync($"{ConsoleCluster.ConsoleUrl(watched)}#/members/");
        await Expect(session.Page.Locator(".large")).ToHaveTextAsync("1");
        await session.ExpectTextAsync("3 of 3 voting members are reachable");
        var version = typeof(QuorumTests).Assembly.GetName().Version!.ToString(fieldCount: 3);
        await Expect(session.Page.GetByRole(AriaRole.Row, new() { Name = watched.Options.Name })).ToContainTextAsync($"netcd {version}");

        await session.Cluster.V3.PutAsync("setting", "last known");
        await watched.CallAsync("kv/range", """{"key":"AA=="}"""); // It has applied the put.
        await leader.KillAsync();
        await session.ExpectTextAsync("2 of 3 voting members are reachable");
        await Expect(session.Page.Locator(".large")).ToHaveTextAsync("0");
        await Expect(session.Page.GetByRole(AriaRole.Row, new() { Name = leader.Options.Name })).ToContainTextAsync("unreachable");

        await session.Cluster.Running.First(member => member != watched).KillAsync();
        await session.ExpectTextAsync("Nothing can be written");
        await session.ExpectTextAsync("No quorum: a write needs 2 members, and 1 can be reached.");

        await session.Page.GotoAsync($"{ConsoleCluster.ConsoleUrl(watched)}#/v3/storage");
        await session.ExpectTextAsync("Current revision");
        await Expect(session.Page.GetByText("may still be applied")).ToHaveCountAsync(0);

        await session.Page.GotoAsync(ConsoleCluster.ConsoleUrl(watched));
        await session.Page.GetByRole(AriaRole.Treeitem, new() { Name = "setting" }).ClickAsync();
        await session.ExpectTextAsync("These keys may be old");
        await Expect(session.Page.Locator(".pane")).ToContainTextAsync("last known");

        await leader.RestartAsync();
        await Expect(session.Page.GetByText("These keys may be old")).ToBeHiddenAsync();

        await session.ClickLinkAsync("Members");
        await session.ExpectTextAsync("2 of 3 voting members are reachable");
        await watched.KillAsync();
        await session.ExpectTextAsync("The state of the cluster is unknown");
        await Expect(session.Main.Locator(".good")).ToHaveCountAsync(0);
    });

    [Fact]
    public Task The_page_of_a_follower_moves_the_leadership() => browser.VisitAsync(async session =>
    {
        var leader = await session.Cluster.LeaderAsync();
        var followers = session.Cluster.Members.Where(member => member != leader).ToList();
        await session.Page.GotoAsync($"{ConsoleCluster.ConsoleUrl(followers[0])}#/v3/members");

        foreach (var successor in new[] { followers[1], followers[0] })
        {
            await session.ClickButtonAsync($"Make leader: {successor.Name}");
            await session.ConfirmAsync("Make leader");
            await session.ExpectDialogClosedAsync();
            Assert.Equal(successor, await session.Cluster.LeaderAsync());
            await Expect(session.Page.Locator("main:focus-within")).ToHaveCountAsync(1);
        }
    });

    [Fact]
    public Task A_slow_member_is_reported() => browser.VisitAsync(new BrowserNewContextOptions(), async session =>
    {
        await session.Page.Clock.InstallAsync();
        await session.OpenAsync("keys/");
        await session.ExpectTextAsync("leader");
        var release = await session.StallAsync("**/v2/members");

        // The page polls every three seconds.
        await session.Page.RunAndWaitForRequestAsync(() => session.Page.Clock.RunForAsync(3000), "**/v2/members");
        await session.Page.Clock.RunForAsync(3000);
        await session.ExpectTextAsync("This member responds slowly.");
        release.SetResult();
        await Expect(session.Page.GetByText("This member responds slowly.")).ToBeHiddenAsync();
    });

    [Fact]
    public Task Membership_changes_explain_their_effect_first() => browser.VisitAsync(async session =>
    {
        await session.OpenAsync("members/");
        await Expect(session.Page.Locator(".large")).ToHaveTextAsync("1");

        await Expect(session.Main).ToContainTextAsync($"peer {session.Cluster.Members[1].Options.PeerUrl}");
        await session.ClickButtonAsync("Remove n1");
        await session.ExpectTextAsync("It serves this page, which then ends.");
        await session.ConfirmAsync("Cancel");

        await session.ClickButtonAsync("Change the peer URLs of n2");
        await session.ExpectTextAsync("Until then 0 more members may fail.");
        await session.ConfirmAsync("Cancel");

        await session.ClickButtonAsync("Add a member");
        await session.ExpectTextAsync("Then 4 members vote, the quorum is 3, and 1 may fail.");
        var peerUrl = $"http://127.0.0.1:{FreePorts.Take()}";
        await session.FillAsync("Peer URLs", peerUrl["http://".Length..]);
        await session.ConfirmAsync("Add");
        await session.ExpectTextAsync("Write each URL with its scheme and port");
        await session.FillAsync("Peer URLs", peerUrl);
        await session.ConfirmAsync("Add");
        await Expect(session.Dialog.Last).ToContainTextAsync($"--initial-advertise-peer-urls {peerUrl}");
        await session.ConfirmAsync("Close");
        await session.ClickButtonAsync("Start command");
        await Expect(session.Dialog).ToContainTextAsync($"--initial-advertise-peer-urls {peerUrl}");
        await session.ConfirmAsync("Close");

        await session.ClickButtonAsync("Add a member");
        await session.FillAsync("Peer URLs", $"http://127.0.0.1:{FreePorts.Take()}");
        await session.ConfirmAsync("Add");
        await Expect(session.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("takes no further learner");
        await session.ConfirmAsync("Cancel");

        var added = session.Page.GetByRole(AriaRole.Row, new() { Name = "never started" });
        await added.GetByRole(AriaRole.Button, new() { NameRegex = new("^Remove") }).ClickAsync();
        await session.ExpectTextAsync("its data can never come back");
        var id = await session.Dialog.GetByRole(AriaRole.Heading).TextContentAsync();
        await session.FillAsync("To confirm", id!.Split(' ')[^1]);
        await session.ConfirmAsync("Remove");

        await session.ExpectDialogClosedAsync();
        await Expect(added).ToHaveCountAsync(0);
    });
}
