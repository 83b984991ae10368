using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Processes;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3SnapshotTests(BrowserFixture browser)
{
    [Fact]
    public Task Only_root_downloads_a_snapshot_and_only_a_complete_one() =>
        browser.VisitNewClusterAsync(new BrowserNewContextOptions(), memberCount: 1, async session =>
    {
        var revision = await session.V3.PutAsync("large", new string('\u00ff', 200_000));
        await session.V3.AddUserAsync("root", role: "root");
        await session.V3.AddUserAsync("alice", role: "all", ("READWRITE", "\0", "\0"));
        await session.V3.CallAsync("auth/enable", new { });
        var downloads = 0;
        session.Page.Download += (_, _) => Interlocked.Increment(ref downloads);
        await session.OpenAsync("v3/storage");
        await session.LogInAsync("alice", "x");
        await session.ExpectTextAsync("Total");
        await session.ClickButtonAsync("Download a snapshot");
        await session.ConfirmAsync("Download");
        await Expect(session.Dialog.GetByRole(AriaRole.Alert)).ToHaveTextAsync("Permission denied for alice.");
        await session.ConfirmAsync("Cancel");

        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Log out alice" }).ClickAsync();
        await session.LogInAsync("root", "x");
        await session.ExpectTextAsync("Total");
        await session.ClickButtonAsync("Download a snapshot");

        // A proxy may end the response as if it were complete. This one lacks the hash.
        var truncated = $$$"""{"result":{"blob":"{{{Convert.ToBase64String(new byte[4096])}}}"}}""";
        await session.Page.RouteAsync("**/maintenance/snapshot", route => route.FulfillAsync(new() { Body = truncated }));
        await session.ConfirmAsync("Download");
        await Expect(session.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("broke off");
        await session.Page.UnrouteAllAsync();

        // Setting the password again invalidates the page's token.
        await (await session.V3.LogInAsync("root", "x")).CallAsync("auth/user/changepw", new { name = "root", password = "x" });
        Assert.Equal(revision, await DownloadRevisionAsync(session.Page));
        Assert.Equal(1, downloads);
    });

    /// <summary>Confirms the open dialog, checks the file's hash, and returns the revision that etcdutl finds in it.</summary>
    internal static async Task<long> DownloadRevisionAsync(IPage page)
    {
        var download = await page.RunAndWaitForDownloadAsync(
            () => page.GetByRole(AriaRole.Button, new() { Name = "Download", Exact = true }).ClickAsync());
        Assert.Matches(@"^snapshot-\d{8}T\d{6}Z\.db$", download.SuggestedFilename);
        var path = await download.PathAsync();
        var bytes = await File.ReadAllBytesAsync(path);
        Assert.Equal(SHA256.HashData(bytes.AsSpan(..^SHA256.HashSizeInBytes)), bytes[^SHA256.HashSizeInBytes..]);
        var status = await ChildProcess.RunAsync(
            ServerProgram.Etcd35Tool("etcdutl"), ["snapshot", "status", path, "--write-out=json"], new Dictionary<string, string>());
        Assert.True(status.Status == 0, status.Errors);
        return JsonNode.Parse(status.Output)!["revision"]!.GetValue<long>();
    }
}
