using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests.Cluster;

public sealed class WalLimitTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_log_says_when_max_wals_costs_an_absent_member_a_snapshot(bool isSet)
    {
        using var log = new RecordingLog();
        await using var cluster = RunningCluster.Create(options => options with
        {
            ServesV3 = true,
            InitialCluster = [.. "abc".Select(static name => RunningCluster.InitialMemberOf($"{name}"))],
            SnapshotCount = 10,
            SnapshotCatchUpEntries = 2,
            CatchUpBytesMax = 10_000_000,
            SegmentBytes = 2048,
            WalsMax = 1,
            MayExceedWalsMax = !isSet,
        });
        cluster.Loggers = log;
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        string[] names = ["a", "b", "c"];
        foreach (var name in names)
        {
            await cluster.RestartAsync(name);
        }

        await cluster.PublishedAsync();
        var leader = await cluster.LeaderAsync();
        await V3ReplicationTests.PutAsync(cluster, leader, "first", "value");
        var absent = names.First(name => cluster[name] != leader);
        await cluster.StopAsync(absent);
        for (var number = 0; number < 30; number++)
        {
            await V3ReplicationTests.PutAsync(cluster, leader, $"k{number}", new string('v', 1000));
            await cluster.TickUntilAsync(() => !leader.IsSavingSnapshot, "the snapshot");
        }

        var member = await cluster.RestartAsync(absent);
        await cluster.TickUntilAsync(() => V3ReplicationTests.Read(member, "k29") is not null, "the catch-up");

        Assert.Equal(isSet, log.Has($"max-wals is set to 1, so no further WAL files were kept for member {member.Id}"));
    }
}
