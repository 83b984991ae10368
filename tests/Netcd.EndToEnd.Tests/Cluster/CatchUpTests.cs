using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>A member lags so far that the leader must send it a snapshot.</summary>
[Collection(ClusterCollection.Name)]
public sealed class CatchUpTests
{
    [Fact]
    public async Task A_follower_far_behind_gets_a_snapshot_and_restarts_from_it()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            SnapshotCatchUp.Options([TestServers.Netcd, TestServers.Netcd, TestServers.Netcd]));
        var follower = (await cluster.FollowersAsync())[0];

        await SnapshotCatchUp.AssertCatchesUpAsync(cluster, follower);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_follower_whose_disk_fills_during_the_snapshot_answers_probes_until_there_is_space()
    {
        using var small = new MountedDisk(megabytes: 16);
        await using var cluster = await ProcessCluster.StartAsync(
            SnapshotCatchUp.Options([TestServers.Netcd, TestServers.Netcd, TestServers.Netcd]) with
            {
                DataDirectoryOf = name => name == "n3" ? small.Child("data") : null,
            });
        var follower = cluster.Members.Single(static member => member.Name == "n3");
        await follower.KillAsync();
        var written = await BulkLoad.WriteAsync(cluster, "/bulk", SnapshotCatchUp.Entries);
        await File.WriteAllBytesAsync(small.Child("spare"), new byte[256 * 1024]);
        small.Fill();
        File.Delete(small.Child("spare"));

        follower.Launch();
        await follower.WaitForLogAsync("no space left");

        Assert.Equal(503, (await follower.GetAsync("/health")).Status);
        Assert.Equal(200, (await follower.GetAsync("/metrics")).Status);
        Assert.Equal(503, (await follower.GetAsync("/v2/members")).Status);
        small.Free();
        await follower.WaitUntilHealthyAsync();
        await BulkLoad.AssertKeptAsync(written, follower);
    }

    [Fact]
    public async Task A_new_member_gets_a_snapshot()
    {
        await using var cluster = await ProcessCluster.StartAsync(SnapshotCatchUp.Options([TestServers.Netcd]));
        var written = await BulkLoad.WriteAsync(cluster, "/bulk", SnapshotCatchUp.Entries);

        var added = await cluster.AddAsync(TestServers.Netcd);
        await added.WaitUntilHealthyAsync();

        await BulkLoad.AssertKeptAsync(written, added);
        SnapshotCatchUp.AssertGotSnapshot(added);
        await Poll.UntilLoggedAsync("enabled capabilities for version 3.4", () => added.Log); // Tools wait for it.
        await ReplicationCheck.AssertAsync(cluster);
    }
}
