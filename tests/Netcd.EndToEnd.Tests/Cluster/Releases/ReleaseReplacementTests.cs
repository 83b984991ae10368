using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>Replaces the members of a running cluster of any etcd release, there and back.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ReleaseReplacementTests
{
    private const int SnapshotCount = 50;

    private static readonly ServerProgram Etcd = TestReleases.Etcd.Server;
    private static readonly int Minor = TestReleases.Etcd.Version.Minor;

    /// <summary>Without snapshots, the etcd that comes back decodes all that netcd has ever written.</summary>
    [Theory]
    [InlineData(false, null)]
    [InlineData(true, SnapshotCount)]
    public async Task Netcd_replaces_each_member_in_place_and_gives_it_back(bool isKilled, int? snapshotCount)
    {
        await using var cluster = await BusyCluster.StartAsync([Etcd, Etcd, Etcd], Minor, snapshotCount);
        foreach (var program in (ServerProgram[])[TestServers.Netcd, Etcd])
        {
            // Each program leads a mixed cluster in each direction, and the last member is replaced as the leader.
            foreach (var (member, leader) in cluster.Members.Zip((int[])[0, 2, 1]))
            {
                await cluster.ReplaceInPlaceAsync(member, program, isKilled);
                await cluster.MoveLeaderAsync(cluster.Members[leader]);
                if (leader == 0)
                {
                    await cluster.VerifyExpiryAsync();
                }
            }

            await cluster.WaitForVersionAsync(Minor);
        }

        await cluster.FinishAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(SnapshotCount)]
    public async Task Empty_netcds_replace_each_member_and_are_replaced_by_empty_etcds(int? snapshotCount)
    {
        await using var cluster = await BusyCluster.StartAsync([Etcd, Etcd, Etcd], Minor, snapshotCount);
        foreach (var program in (ServerProgram[])[TestServers.Netcd, Etcd])
        {
            foreach (var old in cluster.Members)
            {
                if (snapshotCount is not null)
                {
                    await LeadWithoutOldEntriesAsync(cluster, old);
                }

                var member = await cluster.ReplaceByEmptyAsync(old, program);
                if (snapshotCount is not null)
                {
                    SnapshotCatchUp.AssertGotSnapshot(member);
                }
            }

            await cluster.WaitForVersionAsync(Minor);
        }

        await cluster.FinishAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Netcd_founds_a_cluster_together_with_etcd(int etcds)
    {
        await using var cluster = await BusyCluster.StartAsync(
            [.. Enumerable.Repeat(Etcd, etcds), .. Enumerable.Repeat(TestServers.Netcd, 3 - etcds)], Minor, snapshotCount: null);

        await cluster.MoveLeaderAsync(cluster.Members[^1]);
        await cluster.ReplaceInPlaceAsync(cluster.Members[0], Etcd, isKilled: true);
        await cluster.ReplaceInPlaceAsync(cluster.Members[^1], Etcd, isKilled: true);

        await cluster.FinishAsync();
    }

    [Fact]
    public async Task V2_is_served_once_all_members_can_and_etcd_returns_when_its_keys_are_deleted()
    {
        var (netcd, put) = (TestServers.Netcd with { Arguments = ["--enable-v2"] }, RawRequest.WithForm("PUT", "/v2/keys/k", "value=v"));
        await using var cluster = await BusyCluster.StartAsync([Etcd, netcd, netcd], Minor, snapshotCount: null);
        var (first, last) = (cluster.Members[0], cluster.Members[^1]);
        Assert.Equal(TestReleases.Etcd.ServesV2, (await last.SendAsync(put)).Status == 201);

        await cluster.ReplaceInPlaceAsync(first, netcd, isKilled: false);
        cluster.HasUsedV2 = true;
        await Poll.UntilAsync(
            "a v2 write is accepted", async () => (await last.SendAsync(put)).Status < 300 ? "yes" : null, cluster.Processes.LogTails);
        await first.WaitForAsync("/k", "v");
        Assert.Equal(200, (await first.SendAsync(RawRequest.Create("DELETE", "/v2/keys/k", headers: [], body: null))).Status);
        foreach (var member in cluster.Members)
        {
            if (!TestReleases.Etcd.ServesV2)
            {
                await member.WaitForLogAsync("the way back to etcd is open again");
            }

            await cluster.ReplaceInPlaceAsync(member, Etcd, isKilled: true);
        }

        await cluster.FinishAsync();
    }

    /// <summary>A restarted member has only the entries after its snapshot, so it must send that to an empty one.</summary>
    private static async Task LeadWithoutOldEntriesAsync(BusyCluster cluster, ProcessMember member)
    {
        await Poll.UntilAsync(
            $"{member.Name} has a snapshot",
            () => Directory.EnumerateFiles(Path.Combine(member.Options.DataDir, "member", "snap"), "0*.snap").Any());
        await cluster.ReplaceInPlaceAsync(member, member.Program, isKilled: false);
        await cluster.MoveLeaderAsync(member);
    }
}
