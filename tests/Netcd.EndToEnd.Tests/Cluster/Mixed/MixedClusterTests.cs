using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>netcd and a real etcd 3.4.23 as members of one cluster.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MixedClusterTests(ITestOutputHelper output)
{
    private const int WritesBetweenFaults = 60;
    private const int Members = 3;

    public static TheoryData<int> EtcdCounts => [1, 2];

    [Theory]
    [MemberData(nameof(EtcdCounts))]
    public async Task All_members_agree_under_each_leader(int etcdCount)
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(etcdCount));
        foreach (var member in cluster.Members)
        {
            await cluster.MakeLeaderAsync(member);
            await ReplicationCheck.AssertAsync(cluster);
        }
    }

    [Theory]
    [MemberData(nameof(EtcdCounts))]
    public async Task Each_member_is_killed_and_recovers(int etcdCount)
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(etcdCount));
        await using var load = RecordedLoad.Start(cluster);
        foreach (var member in cluster.Members)
        {
            await load.WaitForWritesAsync(WritesBetweenFaults);
            var role = await cluster.LeaderAsync() == member ? "leader" : "follower";
            load.Record.TakeLongestPause();
            await member.KillAsync();
            await load.WaitForWritesAsync(WritesBetweenFaults);
            output.WriteLine(
                $"without {member.Program.Name} as {role}: at most {load.Record.TakeLongestPause().TotalMilliseconds:F0} ms without an "
                    + $"acknowledged write");
            await member.RestartAsync();
        }

        await load.WaitForWritesAsync(WritesBetweenFaults);
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    [Fact]
    public async Task A_quorum_read_at_netcd_writes_nothing_to_the_log_of_an_etcd_leader()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(etcdCount: 2));
        var (leader, reader) = (cluster.Members[0], cluster.Members[2]);
        await cluster.MakeLeaderAsync(leader);
        await leader.PutAsync("/k", "x");
        Assert.Contains("\"x\"", (await reader.GetAsync("/v2/keys/k?quorum=true")).Body, StringComparison.Ordinal);

        await Poll.UntilAsync(
            "ten reads during which nothing else is written",
            async () =>
            {
                var before = (await reader.GetAsync("/v2/keys/k?quorum=true")).Header("X-Raft-Index");
                for (var i = 0; i < 9; i++)
                {
                    await reader.GetAsync("/v2/keys/k?quorum=true");
                }

                return (await reader.GetAsync("/v2/keys/k?quorum=true")).Header("X-Raft-Index") == before ? "yes" : null;
            },
            cluster.LogTails);
    }

    [Fact]
    public async Task An_etcd_leader_transfers_leadership_to_netcd_on_request()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(etcdCount: 2));
        var (leader, target) = (cluster.Members[0], cluster.Members[2]);
        await cluster.MakeLeaderAsync(leader);

        await EtcdctlV3.RunAsync(leader.Options, "move-leader", target.Id);

        Assert.Same(target, await cluster.LeaderAsync());
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Theory]
    [InlineData(1)]
    public async Task Etcd_and_netcd_catch_up_from_each_others_snapshots(int etcdCount)
    {
        await using var cluster = await ProcessCluster.StartAsync(SnapshotCatchUp.Options(Options(etcdCount).Programs));
        var alone = cluster.Members[etcdCount == 1 ? 0 : Members - 1];

        await SnapshotCatchUp.AssertCatchesUpAsync(cluster, alone);
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task They_catch_up_with_two_etcds_too() => Etcd_and_netcd_catch_up_from_each_others_snapshots(etcdCount: 2);

    // The etcd members come first.
    private static ProcessClusterOptions Options(int etcdCount) => new()
    {
        Programs =
        [
            .. Enumerable.Repeat(TestServers.Etcd, etcdCount),
            .. Enumerable.Repeat(TestServers.Netcd, Members - etcdCount),
        ],
    };
}
