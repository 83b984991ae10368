using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.Console.Tests.V3;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests;

/// <summary>Tests the console against a real etcd, through a netcd proxy.</summary>
[Collection(BrowserCollection.Name)]
public sealed class ConsoleWithEtcdTests(BrowserFixture browser)
{
    [Fact]
    public async Task The_console_shows_the_keys_and_members_of_etcd_through_a_proxy()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd, new ServerOptions { DataDir = directory.Child("etcd") });
        var consolePort = FreePorts.Take();
        using var proxy = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(ConsoleWithEtcdTests).Assembly), new ServerOptions
        {
            DataDir = directory.Child("proxy"),
            InitialCluster = $"n1={etcd.Options.PeerUrl}",
            Extra = ["--proxy", "on", "--console-urls", $"http://127.0.0.1:{consolePort}"],
        });
        await etcd.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/app/colour", "value=red"));

        await browser.OpenAsync(new BrowserNewContextOptions(), async page =>
        {
            await page.GotoAsync($"http://127.0.0.1:{consolePort}/#/keys/app/colour");
            var value = page.GetByRole(AriaRole.Tabpanel);
            await Expect(value).ToHaveTextAsync("red");
            await etcd.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/app/colour", "value=green"));
            await Expect(value).ToHaveTextAsync("green");

            var v3 = new V3TestClient(etcd);
            await v3.PutAsync("/app/size", "small");
            await page.GotoAsync($"http://127.0.0.1:{consolePort}/console/#/v3/keys?key=/app/size");
            await Expect(value).ToHaveTextAsync("small");
            await v3.PutAsync("/app/size", "large");
            await Expect(value).ToHaveTextAsync("large");
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("huge");
            await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
            await Expect(value).ToHaveTextAsync("huge");
            await page.GetByRole(AriaRole.Link, new() { Name = "Storage" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Row, new() { Name = "/app/" })).ToContainTextAsync("13 B");
            await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
            Assert.Equal(4, await V3SnapshotTests.DownloadRevisionAsync(page));
            await page.GetByRole(AriaRole.Link, new() { Name = "Users" }).ClickAsync();
            await Expect(page.GetByText("v3 authentication is off")).ToBeVisibleAsync();

            await page.GetByRole(AriaRole.Link, new() { Name = "Members" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Row, new() { Name = "n1" })).ToContainTextAsync("leader");
            await Expect(page.GetByText("1 of 1 voting member is reachable; the quorum is 1.")).ToBeVisibleAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Add a member" }).ClickAsync();
            // etcd's v2 API has no learners.
            await Expect(page.GetByText("Until it is started, nothing can be written.")).ToBeVisibleAsync();
        });
    }
}
