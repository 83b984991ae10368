using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.EndToEnd.Tests.Cluster.Running;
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
