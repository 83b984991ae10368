using System.Text.Json;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Backup;

/// <summary>Tests a cluster in which member c has other settings than a and b, and then leads.</summary>
public sealed class DifferentSettingsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public DifferentSettingsTests() => File.WriteAllText(Archive.KeyFile, new string('a', 64));

    private ArchiveOptions Archive => new(_directory.Child("backup")) { KeyFile = _directory.Child("key") };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("backup-key-file")]
    [InlineData("backup-url")]
    public async Task A_follower_writes_the_backup_for_a_leader_that_lacks(string flag)
    {
        await using var run = await StartAsync(
            options => options with { Archive = flag == "backup-url" ? null : options.Archive! with { KeyFile = "" } }, reports: true);

        await run.PutAsync("last", "1");

        await run.UntilAsync("the backup has the write", () => run.ReadSpans()[^1].Last.Revision == 2);
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), run.ReadSpans()));
        await run.UntilAsync("one writes", () => run.Cluster.Members.Count(static one => one.ArchiveStatus is { IsWriter: true }) == 1);
        AssertAllEncrypted(run);
    }

    [Fact]
    public async Task Beside_members_that_report_nothing_a_leader_without_the_key_uploads_nothing()
    {
        await using var run = await StartAsync(
            static options => options with { Archive = options.Archive! with { KeyFile = "" } }, reports: false);

        await run.PutAsync("last", "1");

        await run.UntilAsync("c refuses", () => run.Log.Count("Give it that --backup-key-file") > 0);
        AssertAllEncrypted(run);
    }

    [Fact]
    public async Task A_forced_member_without_the_key_uploads_nothing_until_it_has_the_key()
    {
        await using var run = await StartAsync(
            static options => options with { Archive = options.Archive! with { KeyFile = "" } }, reports: true);
        await run.PutAsync("last", "1");
        foreach (var name in (string[])["a", "b", "c"])
        {
            await run.Cluster.StopAsync(name);
        }

        await run.Cluster.StartAsync(
            "c",
            static options => options with
            {
                ForceNewCluster = true,
                ForceDespiteQuorum = true,
                Archive = options.Archive! with { KeyFile = "" },
            });
        await run.UntilAsync("c refuses", () => run.Log.Count("Give it that --backup-key-file") > 0);
        AssertAllEncrypted(run);

        await run.Cluster.StopAsync("c");
        await run.Cluster.StartAsync("c", static options => options with { ForceNewCluster = false });
        await run.PutAsync("later", "2");
        await run.UntilAsync("the backup has the write", () => run.ReadSpans()[^1].Last.Revision == 3);
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), [run.ReadSpans()[^1]]));
    }

    [Fact]
    public async Task The_longest_retention_holds_and_each_member_logs_the_difference_once()
    {
        await using var run = await StartAsync(
            static options => options with { Archive = options.Archive! with { Retention = TimeSpan.FromHours(1) } }, reports: true);
        var oldest = run.Store.ListBases()[0];

        // The retention runs after each base.
        await run.UntilAsync("c has written several bases", () =>
        {
            run.Cluster.Clock.Jump(TimeSpan.FromMinutes(20));
            return run.Log.Count("saved a base") >= 6;
        });

        Assert.Contains(oldest, run.Store.ListBases());
        Assert.Equal(2, run.Log.Count($"--backup-retention is \"168h0m0s\" here, but \"1h0m0s\" at member {run.Cluster["c"].Id}"));
        Assert.Equal([(run.Cluster["c"].Id, "backup-retention")], run.Cluster["a"].DifferentSettings);
    }

    [Fact]
    public async Task A_leader_without_the_flag_keeps_the_points_that_a_peer_would()
    {
        await using var run = await StartAsync(
            static options => options with { Archive = options.Archive! with { Keep = default } }, reports: true,
            archive: Archive with { Keep = new KeepRule(Daily: 5, Weekly: 0, Monthly: 0) });
        await run.PutAsync("last", "1");
        await run.WaitForArchiveAsync();

        await run.UntilAsync("c has kept the write", () =>
        {
            run.Cluster.Clock.Jump(TimeSpan.FromMinutes(20));
            return run.Store.ListKept() is [.., var newest] && ArchiveSpan.ReadKept(run.Store, newest).Last.Revision == 2;
        });

        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), [ArchiveSpan.ReadKept(run.Store, run.Store.ListKept()[^1])]));
        Assert.Equal([(run.Cluster["c"].Id, "backup-keep")], run.Cluster["a"].DifferentSettings);
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(30, 0)]
    public async Task A_leader_keeps_the_history_that_its_peers_would(int minutes, long revisions)
    {
        var kept = new CompactionRule(TimeSpan.FromMinutes(minutes), revisions);
        await using var run = await StartAsync(
            options => options with { CompactionRule = new(kept.Period / 30, revisions / 5) }, reports: true, kept);
        var start = run.Cluster.Clock.GetUtcNow();
        for (var i = 0; i < 10; i++)
        {
            await run.PutAsync("a", "1");
        }

        var store = run.Cluster["c"].V3.Store;
        await run.UntilAsync("a compaction", () =>
        {
            run.Cluster.Clock.Jump(TimeSpan.FromMinutes(1));
            return store.CompactedRevision > 1;
        });

        Assert.Equal(store.CurrentRevision - revisions, store.CompactedRevision);
        Assert.True(run.Cluster.Clock.GetUtcNow() - start >= kept.Period);
    }

    private static void AssertAllEncrypted(ArchivedCluster run) => Assert.All(
        run.Store.Objects.List("", after: "").Where(static name =>
            !name.StartsWith(ArchiveStore.ProbeFolder, StringComparison.Ordinal)), // A probe may be gone when it is read.
        name => run.Store.Read(name));

    /// <summary>Gives a member the status that its API would have.</summary>
    private static void Report(ArchivedCluster run, string name) => run.Cluster.Network.StatusAt[RunningCluster.UrlOf(name)] =
        JsonSerializer.SerializeToUtf8Bytes(new { v3Revision = 1, historyId = "0-0", settings = run.Cluster[name].Settings.Values });

    private async Task<ArchivedCluster> StartAsync(
        Func<MemberOptions, MemberOptions> change, bool reports, CompactionRule? rule = null, ArchiveOptions? archive = null)
    {
        var run = await ArchivedCluster.StartAsync(
            archive ?? Archive, options => options with { CompactionRule = rule ?? CompactionRule.KeepAll }, "a", "b", "c");
        var cluster = run.Cluster;
        await run.UntilAsync("all know the timeline", () => cluster.Members.All(static member => member.BackupAnnouncement != ""));

        // Members read a peer's settings when it connects.
        foreach (var name in (string[])["a", "b", "c"])
        {
            await cluster.StopAsync(name);
            await cluster.LeaderAsync();
            await cluster.StartAsync(name, options => name == "c" ? change(options) : options);
            if (reports)
            {
                Report(run, name);
            }

            await cluster.PublishedAsync();
        }

        await cluster.SettleAsync();
        Assert.True(await cluster.TickUntilDoneAsync((await cluster.LeaderAsync()).TransferLeadershipAsync(cluster["c"].Id)));
        return run;
    }
}
