using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Microsoft.Playwright.Assertions;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3UndoTests(BrowserFixture browser) : IDisposable
{
    /// <summary>A zone without summer time, so that every local time is one point in time.</summary>
    private static readonly TimeSpan Tokyo = TimeSpan.FromHours(9);

    private readonly S3Mock _bucket = new();

    private static BrowserNewContextOptions InTokyo => new() { TimezoneId = "Asia/Tokyo" };

    public void Dispose() => _bucket.Dispose();

    [Fact]
    public Task A_folder_goes_back_to_a_time_in_the_members_history() => browser.VisitAsync(InTokyo, async session =>
    {
        var v3 = session.V3;
        var (lives, ends) = (await v3.GrantAsync(ttl: 3600), await v3.GrantAsync(ttl: 3600));
        await v3.PutAsync("/app/changed", "good");
        await v3.PutAsync("/app/deleted", "precious\u00ff", lives);
        await v3.PutAsync("/app/lock", "held", ends);
        var revision = await v3.PutAsync("/app/same", "same");
        var time = await WaitForSecondAsync(session, revision);
        await v3.CallAsync("lease/revoke", new { ID = ends });
        await v3.PutAsync("/app/changed", "bad");
        await v3.DeleteAsync("/app/deleted");
        await v3.PutAsync("/app/later", "new");
        await v3.PutAsync("/apple", "outside");
        await session.OpenAsync("v3/keys");

        await CompareAsync(session, time.AddYears(-1));
        await session.ExpectTextAsync("This member does not know the revision of that time. This member has no --backup-url.");
        await session.FillAsync("Time", Local(time));
        await session.ConfirmAsync("Show the difference");
        await session.ExpectTextAsync($"revision {revision:N0} in this member's history");
        await session.ExpectTextAsync("1 key is left out");
        await Expect(session.Dialog.Locator("summary"))
            .ToHaveTextAsync(["changes /app/changed", "returns /app/deleted", "is deleted /app/later"]);
        await session.Dialog.Locator("summary").First.ClickAsync();
        await Expect(session.Dialog.Locator(".differs td")).ToContainTextAsync(["bad", "good"]);

        await v3.PutAsync("/app/later", "unseen");
        await session.ConfirmAsync("Put 3 keys back");
        await session.ExpectTextAsync("has changed since");
        Assert.Equal(("bad", "unseen"), (await v3.ValueAsync("/app/changed"), await v3.ValueAsync("/app/later")));
        await session.Dialog.GetByLabel("whose lease has ended").CheckAsync();
        await session.ConfirmAsync("Show the difference");
        await session.ConfirmAsync("Put 4 keys back");
        await session.ExpectTextAsync("4 keys put back");
        string[] keys = ["/app/changed", "/app/deleted", "/app/lock", "/app/later", "/apple"];
        Assert.Equal("good,precious\u00ff,held,,outside", string.Join(',', await Task.WhenAll(keys.Select(v3.ValueAsync))));
        Assert.Equal((lives, 0), (await v3.LeaseOfAsync("/app/deleted"), await v3.LeaseOfAsync("/app/lock")));

        // The same through the view of a past time.
        await v3.DeleteAsync("/app/", "/app0");
        await session.ClickButtonAsync("Revision…");
        await session.FillAsync("Time", Local(time));
        await session.ConfirmAsync("View");
        await session.ClickButtonAsync("Put back…");
        await session.ConfirmAsync("Show the difference");
        await session.ConfirmAsync("Put 3 keys back");
        await session.ExpectDialogClosedAsync();
        Assert.Equal("same", await v3.ValueAsync("/app/same"));
    });

    [Fact]
    public Task After_a_compaction_only_root_gets_a_folder_back_from_the_bucket() =>
        browser.VisitNewMemberAsync(InTokyo, WithBucket, async session =>
    {
        var v3 = session.V3;
        await WaitForBackupAsync(session);
        await v3.PutAsync("/app/large", new string('x', 300_000));
        var time = await WaitForSecondAsync(session, await v3.PutAsync("/app/a", "precious"));
        await v3.DeleteAsync("/app/", "/app0");
        await v3.CallAsync("kv/compaction", new { revision = await v3.PutAsync("/other", "stays") });
        await v3.AddUserAsync("root", "root");
        await v3.AddUserAsync("alice", "app", ("READWRITE", "/app/", "/app0"));
        await v3.CallAsync("auth/enable", new { });
        await WaitForBackupAsync(session);
        await session.OpenAsync("v3/keys?prefix=/app/");
        await session.LogInAsync("alice", "x");

        await CompareAsync(session, time);
        await session.ExpectTextAsync("The history of that time is compacted. Only root may read the backup.");
        await session.ConfirmAsync("Cancel");
        await session.Page.GetByRole(AriaRole.Button, new() { Name = "Log out alice" }).ClickAsync();
        await session.LogInAsync("root", "x");
        await CompareAsync(session, time.AddYears(-1));
        await session.ExpectTextAsync("The backup does not go back to");
        await session.FillAsync("Time", Local(time));
        await session.ConfirmAsync("Show the difference");
        await session.ExpectTextAsync("revision 3 in the backup");
        await session.ConfirmAsync("Put 2 keys back");

        await session.ExpectTextAsync("2 keys put back");
        var root = await v3.LogInAsync("root", "x");
        Assert.Equal(("precious", 300_000), (await root.ValueAsync("/app/a"), (await root.ValueAsync("/app/large"))?.Length));
    });

    [Fact]
    public Task A_deleted_key_without_a_slash_has_its_history_and_goes_back() => browser.VisitAsync(InTokyo, async session =>
    {
        var v3 = session.V3;
        await v3.PutAsync("lone", "first");
        await v3.DeleteAsync("lone");
        var time = await WaitForSecondAsync(session, await v3.PutAsync("lone", "second"));
        await v3.DeleteAsync("lone");
        await v3.PutAsync("lone-wolf", "stays");
        await session.OpenAsync("v3/keys?key=lone");

        foreach (var value in (string[])["second", "first"])
        {
            await session.ClickButtonAsync("Look for a deleted key of this name");
            await Expect(session.Main.Locator("summary").Last).ToContainTextAsync(value);
        }

        await session.ClickButtonAsync("Go back in time…");
        await session.FillAsync("Time", Local(time));
        await session.ConfirmAsync("Show the difference");
        await session.ConfirmAsync("Put 1 key back");
        await Expect(session.ValuePanel).ToHaveTextAsync("second");
        Assert.Equal("stays", await v3.ValueAsync("lone-wolf"));
    });

    private ServerOptions WithBucket(ServerOptions options) =>
        options with { Extra = [.. options.Extra, $"--backup-url=s3://{S3Mock.Bucket}/prod"], Environment = _bucket.Variables };

    private static string Local(DateTimeOffset time) =>
        time.ToOffset(Tokyo).ToString(time.Second == 0 ? "yyyy-MM-dd'T'HH:mm" : "s", CultureInfo.InvariantCulture);

    private static async Task CompareAsync(ConsoleSession session, DateTimeOffset time)
    {
        await session.ClickButtonAsync("Go back in time…");
        await session.FillAsync("Folder", "/app");
        await session.FillAsync("Time", Local(time));
        await session.ConfirmAsync("Show the difference");
    }

    /// <summary>Returns a past second at which the page's member had a revision.</summary>
    private static async Task<DateTimeOffset> WaitForSecondAsync(ConsoleSession session, long revision)
    {
        // A member samples its revision a little after each second begins, so the current second may include later writes.
        var (current, second) = (DateTimeOffset.UtcNow.ToUnixTimeSeconds(), 0L);
        var url = ConsoleCluster.ConsoleUrl(session.Cluster.Members[0]);
        await Poll.UntilAsync(
            $"a second has revision {revision}",
            async () =>
            {
                second = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 1;
                var response = await session.Page.APIRequest.GetAsync($"{url}revision?at={second}");
                return second > current && (long?)JsonNode.Parse(await response.TextAsync())?["revision"] == revision ? url : null;
            },
            () => $"{second}");
        return DateTimeOffset.FromUnixTimeSeconds(second);
    }

    private static Task<string> WaitForBackupAsync(ConsoleSession session) => Poll.UntilAsync(
        "the backup is current",
        async () => (await session.Cluster.SendAsync(RawRequest.Get("/metrics"))).Body is var metrics
            && metrics.Contains("\nnetcd_backup_lag_seconds 0\n", StringComparison.Ordinal)
            && metrics.Contains("\nnetcd_backup_last_write_age", StringComparison.Ordinal) ? metrics : null,
        () => "");
}
