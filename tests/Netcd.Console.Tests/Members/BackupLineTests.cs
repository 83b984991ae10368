using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Members;

[Collection(BrowserCollection.Name)]
public sealed class BackupLineTests(BrowserFixture browser)
{
    [Fact]
    public Task The_members_page_says_how_far_the_backup_is() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var lagSeconds = 0;
        await session.FakeProbesAsync(report => (report["backupLagSeconds"], report["backupAgeSeconds"]) = (lagSeconds, 95.2));
        await session.OpenAsync("members/");
        await session.ExpectTextAsync("The backup is current: its last write is 95 s old.");

        lagSeconds = 90;
        await session.Page.ReloadAsync();
        await session.ExpectTextAsync("The backup lacks the writes of the last 90 s.");
    });

    [Fact]
    public async Task The_members_and_the_backup_show_under_mutual_TLS()
    {
        using var tls = new CertificateFolder();
        var (own, client) = (tls.Authority.Issue("server"), tls.Authority.Issue("client"));
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(ServerProgram.Netcd(typeof(BackupLineTests).Assembly), members: 2) with
            {
                HasPeerTls = true,
                ClientTls = tls.Authority.ClientOptions(client),
                BackupUrl = "backup",
                ExtraFlags =
                [
                    .. from port in (string[])["--", "--peer-"]
                       from flag in (string[])[
                           $"cert-file={own.CertFile}", $"key-file={own.KeyFile}", $"trusted-ca-file={tls.Authority.File}",
                           "client-cert-auth"]
                       select port + flag,
                ],
                Configure = static options =>
                    options with { Extra = ["--console-urls", $"https://127.0.0.1:{FreePorts.Take()}", .. options.Extra] },
            });
        var follower = (await cluster.FollowersAsync())[0]; // The leader writes the backup.
        var context = new BrowserNewContextOptions
        {
            IgnoreHTTPSErrors = true,
            ClientCertificates = [new() { Origin = follower.Options.Extra[1], CertPath = client.CertFile, KeyPath = client.KeyFile }],
        };

        await browser.OpenAsync(context, async page =>
        {
            await page.GotoAsync($"{ConsoleCluster.ConsoleUrl(follower)}#/members/");

            await Assertions.Expect(page.Locator("td span[title^='etcd 3']")).ToHaveCountAsync(2);
            await Assertions.Expect(page.GetByText("The backup is current")).ToBeVisibleAsync();
        });
    }
}
