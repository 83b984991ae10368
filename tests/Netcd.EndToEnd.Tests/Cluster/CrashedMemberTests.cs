using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Members crash, pause and recover under load. The majority stays available and no acknowledged write is lost.</summary>
[Collection(ClusterCollection.Name)]
public sealed class CrashedMemberTests(ITestOutputHelper output)
{
    private const int WritesBetweenFaults = 100;

    private static readonly int Rounds = LongRun.Choose(inCi: 1, inLongRun: 10);

    public static TheoryData<int> SizesForPauses => LongRun.IsOn ? [3, 5] : [3];

    [Theory]
    [InlineData(3)]
    public async Task The_leader_and_each_follower_is_killed_and_restarted(int members) =>
        await RunAsync(members, async (cluster, load, victim) =>
        {
            await victim.KillAsync();
            await load.WaitForWritesAsync(WritesBetweenFaults);
            await victim.RestartAsync();
        });

    [Fact]
    [Trait("Tier", "Release")]
    public Task Each_of_five_members_is_killed_and_restarted() => The_leader_and_each_follower_is_killed_and_restarted(members: 5);

    [Theory]
    [MemberData(nameof(SizesForPauses))]
    public async Task The_leader_and_each_follower_is_paused_and_resumed(int members) =>
        await RunAsync(members, async (cluster, load, victim) =>
        {
            victim.Pause();
            await cluster.LeaderAsync();
            await load.WaitForWritesAsync(WritesBetweenFaults);
            victim.Resume();
            await victim.WaitUntilHealthyAsync();
        });

    [Fact]
    public async Task All_members_are_killed_at_once_and_restarted()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await using var load = RecordedLoad.Start(cluster);
        for (var round = 0; round < Rounds + 1; round++)
        {
            await load.WaitForWritesAsync(WritesBetweenFaults);
            await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
            foreach (var member in cluster.Members)
            {
                member.Launch();
            }

            await cluster.WaitUntilHealthyAsync();
        }

        await load.WaitForWritesAsync(WritesBetweenFaults);
        output.WriteLine(await load.AssertNothingLostAsync());
    }

    [Fact]
    public async Task A_rolling_restart_loses_no_write()
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 3));
        await using var load = RecordedLoad.Start(cluster);
        foreach (var member in cluster.Members)
        {
            await load.WaitForWritesAsync(WritesBetweenFaults);
            var wasLeader = await cluster.LeaderAsync() == member;
            load.Record.TakeLongestPause();
            await member.StopAsync();
            await load.WaitForWritesAsync(WritesBetweenFaults);
            Report(wasLeader ? "leader stopped" : "follower stopped", load);
            await member.RestartAsync();
        }

        output.WriteLine(await load.AssertNothingLostAsync());
    }

    // Each round injects the fault into the current leader, then into each follower.
    private async Task RunAsync(int members, Func<ProcessCluster, RecordedLoad, ProcessMember, Task> fault)
    {
        await using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members));
        await using var load = RecordedLoad.Start(cluster);
        for (var round = 0; round < Rounds; round++)
        {
            var leader = await cluster.LeaderAsync();
            foreach (var victim in cluster.Members.OrderByDescending(member => member == leader).ToArray())
            {
                await load.WaitForWritesAsync(WritesBetweenFaults);
                var isLeader = await cluster.LeaderAsync() == victim;
                load.Record.TakeLongestPause();
                await fault(cluster, load, victim);
                Report(isLeader ? "without the leader" : "without a follower", load);
            }
        }

        output.WriteLine(await load.AssertNothingLostAsync());
    }

    private void Report(string fault, RecordedLoad load) =>
        output.WriteLine($"{fault}: at most {load.Record.TakeLongestPause().TotalMilliseconds:F0} ms without an acknowledged write");
}
