using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class LearnerPageTests(BrowserFixture browser)
{
    [Fact]
    public async Task At_a_learner_the_page_opens_on_the_v3_keys_and_offers_only_reads()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(ServerProgram.Etcd, members: 1));
        var etcd = cluster.Members[0];
        await etcd.PutAsync("/old", "2");
        await etcd.PutV3Async("color", "blue");
        var console = $"http://127.0.0.1:{FreePorts.Take()}";
        var netcd = ServerProgram.Netcd(typeof(LearnerPageTests).Assembly);
        var learner = cluster.CreateMember(netcd with { Arguments = ["--console-urls", console] });
        await etcd.CallAsync("cluster/member/add", $$"""{"peerURLs":["{{learner.Options.PeerUrl}}"],"isLearner":true}""");
        cluster.Join(learner);
        await learner.WaitForLogAsync("published ");

        await browser.OpenAsync(new BrowserNewContextOptions(), async page =>
        {
            var session = new ConsoleSession(new ConsoleCluster(cluster), page);
            await page.GotoAsync($"{console}/console/");
            await session.ExpectTextAsync("This member is a learner.");
            await session.ExpectRowsAsync("color");
            await session.Row("color").ClickAsync();
            await Expect(session.ValuePanel).ToContainTextAsync("blue");
            await Expect(page.Locator("header nav a")).ToHaveTextAsync(["Keys", "Members"]);
            await Expect(page.Locator(".writes:visible, .needs-voter:visible")).ToHaveCountAsync(0);

            await page.GotoAsync($"{console}/console/#/keys/");
            await Expect(page).ToHaveURLAsync($"{console}/console/#/v3/keys");
            await session.ClickLinkAsync("Members");
            await Expect(session.Main).ToContainTextAsync(learner.Name);
            await Expect(page.Locator(".writes:visible, .problem")).ToHaveCountAsync(0);
        });
    }
}
