using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Backup;

public sealed class FullStoreBackupTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_backup_has_the_revisions_that_were_compacted_near_the_quota_before_their_upload()
    {
        await using var run = await ArchivedCluster.StartAsync(
            new ArchiveOptions(_directory.Child("backup")),
            static options => options with { QuotaBytes = 100_000, CompactsNearQuota = true },
            "a");
        await run.PutAsync("k", "first");
        var first = await run.DescribeAsync();
        await run.WaitForArchiveAsync();
        run.IsDown = true;

        await run.PutAsync("k", "second");
        var second = await run.DescribeAsync();
        for (var i = 0; i < 10; i++)
        {
            await run.PutAsync("k", new string((char)('a' + i), 10_000));
        }

        await run.UntilAsync("a compaction", () => run.Cluster["a"].V3.Store.CompactedRevision > 3);
        run.IsDown = false;
        await run.WaitForArchiveAsync();

        var spans = run.ReadSpans();
        Assert.Single(spans);
        Assert.Equal(first, run.Restore(new PointInTime { Revision = 2 }, spans));
        Assert.Equal(second, run.Restore(new PointInTime { Revision = 3 }, spans));
    }
}
