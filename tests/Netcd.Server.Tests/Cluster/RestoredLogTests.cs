using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Reading;
using Netcd.Disk.Salvage;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Server.State;
using Netcd.Server.Tests.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests.Cluster;

/// <summary>etcd's restore writes a log from index 1 that lacks the restored keys. Nobody may take that log for the whole state.</summary>
public sealed class RestoredLogTests
{
    private const string Snap = "/data/member/snap";

    private static readonly DataDirectoryOptions Directory = new() { Path = "/data" };

    [Fact]
    public async Task A_member_that_has_lost_its_state_and_its_markers_fetches_the_restored_keys()
    {
        await using var cluster = await RestoreAsync("a", "b", "c");
        await cluster.StopAsync("a");
        LoseState(cluster.DiskOf("a"));

        await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal(("restored", "new"), (V3ReplicationTests.Read(cluster["a"], "old"), V3ReplicationTests.Read(cluster["a"], "new")));
    }

    [Fact]
    public async Task A_leader_that_has_lost_its_snapshot_file_sends_its_state_and_not_its_log()
    {
        await using var cluster = await RestoreAsync("a", "b", "c");
        await cluster.StopAsync("a");
        var segment = SingleMember.FileWith(cluster.DiskOf("a"), "/data/member/wal", "new");
        SingleMember.Write(cluster.DiskOf("a"), segment, offset: 0, new byte[cluster.DiskOf("a").ReadAll(segment).Length]);

        await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal("restored", V3ReplicationTests.Read(cluster["a"], "old"));
    }

    [Fact]
    public async Task A_single_member_stops_and_its_salvage_names_the_loss()
    {
        await using var cluster = await RestoreAsync("a");
        await cluster.StopAsync("a");
        LoseState(cluster.DiskOf("a"));

        var refusal = await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync("a"));
        Assert.Throws<DataDirectoryException>(() => new DirectoryReader(cluster.DiskOf("a"), Directory).ReadWithV3Data());
        var (_, losses) = DirectorySalvage.Run(
            cluster.DiskOf("a"), Directory, commitsAll: false, static member => IdentityHash.OfCluster([member]),
            static log => LogFolding.Fold(log, DateTimeOffset.UnixEpoch), static _ => { });

        Assert.Contains("repair --salvage", refusal.Message, StringComparison.Ordinal);
        Assert.StartsWith("the v3 keys up to entry 1 ", losses[0].Description, StringComparison.Ordinal);
        Assert.Equal("new", V3ReplicationTests.Read(await cluster.RestartAsync("a"), "new"));
    }

    private static void LoseState(MemoryFileSystem disk)
    {
        disk.List(Snap).ToList().ForEach(name => disk.DeleteFile($"{Snap}/{name}"));
        disk.DeleteFile("/data/member/v3");
    }

    /// <summary>Starts a cluster with the key "old" in <c>db</c> only, and no snapshot file. Then writes the key "new".</summary>
    private static async Task<RunningCluster> RestoreAsync(params string[] names)
    {
        var cluster = RunningCluster.Create(options => Adapt(options));
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        foreach (var name in names)
        {
            var options = new MemberOptions { Name = name, DataDirectory = "/data", AdvertisePeerUrls = [RunningCluster.UrlOf(name)] };
            Restore(cluster.PrepareDisk(name), ClusterBootstrap.Plan(Adapt(options)));
            await cluster.RestartAsync(name);
        }

        await cluster.PublishedAsync();
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "new", "new");
        await cluster.TickAsync(20);
        return cluster;

        MemberOptions Adapt(MemberOptions options) =>
            options with { ServesV3 = true, Repairs = true, InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] };
    }

    private static void Restore(MemoryFileSystem disk, ClusterBootstrap bootstrap)
    {
        var state = new AppliedState();
        state.V3Store.Apply(new PutRequest { Key = "old"u8.ToArray(), Value = "restored"u8.ToArray() });
        var frozen = state.Freeze();
        using var directory = DataDirectory.Open(disk, Directory, NullLogger.Instance);
        directory.Create(bootstrap.Identity);
        var last = bootstrap.Write(directory).Entries[^1].Id;
        directory.MarkSnapshot(last);
        directory.SaveSnapshot(new SnapshotMetadata { Id = last, Voters = [] }, BackendMembership.Empty, frozen.Buckets, frozen.WriteTo);
        directory.CloseCleanly();
        disk.DeleteFile($"{Snap}/{disk.List(Snap).Single(static name => name.EndsWith(".snap", StringComparison.Ordinal))}");
    }
}
