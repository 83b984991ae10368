using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Startup;

/// <summary>A wrong <c>--wal-dir</c> is refused even if its log is long enough for a start.</summary>
public sealed class WalOwnerTests
{
    private const string Wrong = "/wrong";

    [Theory]
    [InlineData(1000, true)]
    [InlineData(10, true)]
    [InlineData(10, false)]
    public async Task The_longer_log_of_another_member_is_refused(ulong snapshotCount, bool usesV3)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(options => Adapt(options, snapshotCount), "a", "b", "c");
        await FillAsync(cluster, count: 12, usesV3);
        await cluster.StopAsync("a");
        await FillAsync(cluster, count: 3, usesV3);
        await cluster.StopAsync("b");

        await AssertRefusedAsync(cluster, cluster.DiskOf("b"), "at http://b:2380, but --name");
    }

    [Theory]
    [InlineData(1000, 1000, true)]
    [InlineData(10, 1000, true)]
    [InlineData(10, 1000, false)]
    [InlineData(10, 10, true)] // The log may have a marker that fits the snapshot.
    public async Task The_longer_log_of_another_cluster_is_refused(ulong snapshotCount, ulong otherSnapshotCount, bool usesV3)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(options => Adapt(options, snapshotCount), "a");
        await using var other = await RunningCluster.BootstrapAsync(
            options => Adapt(options, otherSnapshotCount) with { InitialClusterToken = "other" }, "a");
        await FillAsync(cluster, count: 12, usesV3);
        await FillAsync(other, count: 30, usesV3);
        await cluster.StopAsync("a");
        await other.StopAsync("a");

        await AssertRefusedAsync(cluster, other.DiskOf("a"), "is of another cluster");
    }

    [Fact]
    public async Task The_db_of_another_cluster_is_refused_and_moving_it_away_helps()
    {
        const string Backend = "/data/member/snap/db";
        await using var cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a");
        await using var other = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "x");
        await FillAsync(cluster, count: 12, usesV3: true);
        await FillAsync(other, count: 3, usesV3: true);
        await cluster.StopAsync("a");
        await other.StopAsync("x");
        cluster.DiskOf("a").WriteAll(Backend, other.DiskOf("x").ReadAll(Backend));

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.RestartAsync("a"));

        Assert.StartsWith($"{Backend} is of another cluster", refusal.Message, StringComparison.Ordinal);
        cluster.DiskOf("a").DeleteFile(Backend);
        Assert.Equal(13, (await cluster.RestartAsync("a")).V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_member_may_get_a_new_name_and_URL()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(static options => Adapt(options, snapshotCount: 1000), "a", "b");
        await FillAsync(cluster, count: 1, usesV3: true);
        var id = cluster["a"].Id;
        await cluster.StopAsync("a");

        var member = await cluster.StartAsync("a", static options => options with { Name = "x", AdvertisePeerUrls = ["http://x:2380"] });

        Assert.Equal(id, member.Id);
    }

    private static MemberOptions Adapt(MemberOptions options, ulong snapshotCount) =>
        options with { WalDirectory = "/wal", SnapshotCount = snapshotCount, ServesV3 = true, Repairs = true };

    private static async Task FillAsync(RunningCluster cluster, int count, bool usesV3)
    {
        for (var number = 0; number < count; number++)
        {
            var leader = await cluster.LeaderAsync();
            await (usesV3 ? V3ReplicationTests.PutAsync(cluster, leader, $"k{number}", "v") : (Task)cluster.PutAsync(leader, "/k", "v"));
        }

        await cluster.TickAsync(20);
    }

    private static async Task AssertRefusedAsync(RunningCluster cluster, MemoryFileSystem other, string reason)
    {
        var disk = cluster.DiskOf("a");
        disk.CreateDirectory(Wrong);
        foreach (var name in other.List("/wal"))
        {
            disk.WriteAll($"{Wrong}/{name}", other.ReadAll($"/wal/{name}"));
        }

        var before = ListFiles(disk);

        var refusal = await Assert.ThrowsAsync<MemberStartException>(
            () => cluster.TickUntilDoneAsync(cluster.StartAsync("a", static options => options with { WalDirectory = Wrong })));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, ListFiles(disk));
        await cluster.RestartAsync("a");
    }

    private static List<string> ListFiles(MemoryFileSystem disk) =>
    [
        .. from folder in (string[])["/data/member", "/data/member/snap", "/wal", Wrong]
           from name in disk.List(folder)
           let path = $"{folder}/{name}"
           where disk.FileExists(path)
           select $"{path} {Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(disk.ReadAll(path)))}",
    ];
}
