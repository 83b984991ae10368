using System.Buffers;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Leases;

public sealed class LeaseCheckpointTests
{
    private const long LongLease = 7;
    private const long ShortLease = 8;
    private const int Hour = 3600;

    [Theory]
    [InlineData(true, Hour - 300)]
    [InlineData(false, Hour)]
    public async Task A_new_leader_continues_from_the_checkpoint(bool isEnabled, int expectedSeconds)
    {
        await using var cluster = await RunFiveMinutesAsync(options => options with { CheckpointsLeases = isEnabled }, "a", "b");

        var next = await ChangeLeaderAsync(cluster);

        Assert.InRange(next.V3.LeaseClocks.SecondsLeft(LongLease) ?? 0, expectedSeconds - 5, expectedSeconds + 5);
        Assert.Equal(0, CheckpointOf(next, ShortLease));
    }

    [Theory]
    [InlineData(false, true)] // The leader makes no checkpoints itself.
    [InlineData(true, false)] // The leader has lost the checkpoint that the others have.
    public async Task A_renewal_clears_the_checkpoint_for_the_next_leader(bool leaderCheckpoints, bool persists)
    {
        await using var cluster = await RunFiveMinutesAsync(
            options => options with { CheckpointsLeases = true, PersistsLeaseCheckpoints = persists }, "a", "b", "c");
        var first = await cluster.LeaderAsync();
        var name = cluster.Members.First(member => member != first).Statistics.Self.Name;
        await cluster.StopAsync(name);
        var restarted = await cluster.StartAsync(name, options => options with { CheckpointsLeases = leaderCheckpoints });
        await cluster.PublishedAsync();
        await cluster.TickUntilDoneAsync(first.TransferLeadershipAsync(restarted.Id));
        await cluster.TickUntilAsync(() => restarted.V3.LeaseClocks.IsRunning, "it to lead");
        Assert.NotEqual(0, CheckpointOf(first, LongLease));

        var renewed = await cluster.TickUntilDoneAsync(restarted.V3.LeaseTimes.RenewAsync(LongLease, CancellationToken.None).AsTask());

        Assert.Equal(Hour, renewed?.SecondsLeft);
        Assert.InRange((await ChangeLeaderAsync(cluster)).V3.LeaseClocks.SecondsLeft(LongLease) ?? 0, Hour - 5, Hour + 5);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_checkpoint_survives_a_restart_only_if_it_is_persisted(bool persists)
    {
        await using var cluster = await RunFiveMinutesAsync(
            options => options with { CheckpointsLeases = true, PersistsLeaseCheckpoints = persists }, "a");
        var checkpoint = CheckpointOf(cluster["a"], LongLease);
        Assert.InRange(checkpoint, Hour - 305, Hour - 295);

        await cluster.StopAsync("a");

        Assert.Equal(persists ? checkpoint : 0, CheckpointOf(await cluster.RestartAsync("a"), LongLease));
    }

    [Fact]
    public async Task At_cluster_version_3_6_a_checkpoint_is_persisted_without_the_flag()
    {
        await using var cluster = await RunFiveMinutesAsync(static options => options with { CheckpointsLeases = true }, "a");
        await cluster.DoAsync(
            cluster["a"], new V2Command { Method = V2Method.Put, Path = ClusterKeys.Version, Value = "3.6.0"u8.ToArray() });
        await GrantAsync(cluster, cluster["a"], lease: 9, Hour); // Outdates a db that was written before the version changed.

        await cluster.StopAsync("a");

        Assert.InRange(CheckpointOf(await cluster.RestartAsync("a"), LongLease), Hour - 305, Hour - 295);
    }

    private static async Task<RunningCluster> RunFiveMinutesAsync(Func<MemberOptions, MemberOptions> adapt, params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(options => adapt(options) with { ServesV3 = true }, names);
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        var leader = await cluster.LeaderAsync();
        await GrantAsync(cluster, leader, LongLease, Hour);
        cluster.Clock.Jump(TimeSpan.FromSeconds(100));
        await GrantAsync(cluster, leader, ShortLease, seconds: 300);
        cluster.Clock.Jump(TimeSpan.FromSeconds(200));
        await cluster.TickAsync(10);
        return cluster;
    }

    private static async Task GrantAsync(RunningCluster cluster, Member leader, long lease, int seconds)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, (ulong)seconds);
        new ProtoWriter(request).Varint(field: 2, (ulong)lease);
        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.LeaseGrant, request.WrittenMemory, int.MaxValue, default).AsTask());
    }

    private static async Task<Member> ChangeLeaderAsync(RunningCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var next = cluster.Members.First(member => member != leader);
        await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(next.Id));
        await cluster.TickUntilAsync(() => next.V3.LeaseClocks.IsRunning, "its clocks to run");
        return next;
    }

    private static long CheckpointOf(Member member, long id) =>
        member.V3.Store.Leases.TryFind(id, out var lease) ? lease.RemainingTtlSeconds : -1;
}
