using System.Buffers;
using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.Transport;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>v3 keys and leases in a cluster.</summary>
public sealed class V3ReplicationTests
{
    private const int MaxRequestBytes = 1024 * 1024;
    private const int LeaseSeconds = 5;

    [Fact]
    public async Task Writes_through_any_member_get_the_same_revisions_on_all_members()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        foreach (var member in cluster.Members.ToList())
        {
            await PutAsync(cluster, member, "a", "1");
        }

        await cluster.TickUntilAsync(() => cluster.Members.All(member => member.V3.Store.CurrentRevision == 4), "all to have all");

        var hashes = cluster.Members.Select(member => member.V3.Store.Hash(revision: 0, out _)?.Hash).Distinct();
        Assert.Equal(leader.V3.Store.Hash(revision: 0, out _)?.Hash, Assert.Single(hashes));
        Assert.Equal("1", Read(leader, "a"));
    }

    [Fact]
    public async Task A_member_far_behind_gets_the_keys_with_a_snapshot_and_has_them_after_a_crash()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await PutAsync(cluster, leader, "early", "1");
        var lagging = cluster.Members.First(member => member != leader);
        var name = lagging.Statistics.Self.Name;
        cluster.Network.Isolate(lagging.Id);
        for (var i = 0; i < 60; i++)
        {
            await PutAsync(cluster, leader, $"k{i}", "x");
        }

        // The leader keeps all entries until its snapshot is saved.
        await cluster.SnapshotsSavedAsync(leader);
        await cluster.TickAsync(2);
        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => Read(lagging, "k59") == "x", "the follower to catch up");
        Assert.True(cluster.Network.SnapshotCount > 0);
        Assert.Equal(leader.V3.Store.Hash(revision: 0, out _)?.Hash, lagging.V3.Store.Hash(revision: 0, out _)?.Hash);

        await cluster.CrashAsync(name, CrashKind.LoseUnsynced);
        lagging = await cluster.RestartAsync(name);
        Assert.Equal("1", Read(lagging, "early"));
        await PutAsync(cluster, lagging, "after", "y");
        Assert.Equal(
            cluster.FindLeader()!.V3.Store.Hash(revision: 0, out _)?.Hash, lagging.V3.Store.Hash(revision: 0, out _)?.Hash);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_compaction_overtakes_a_snapshot_only_if_that_stalls(bool progresses, bool isOvertaken)
    {
        using var log = new RecordingLog();
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        cluster.Loggers = log;
        foreach (var name in (string[])["a", "b", "c"])
        {
            await cluster.StopAsync(name);
            await cluster.RestartAsync(name);
            await cluster.PublishedAsync();
        }

        var leader = await cluster.LeaderAsync();
        var lagging = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(lagging.Id);
        for (var i = 0; i < 60; i++)
        {
            await PutAsync(cluster, leader, "k", new string('x', 10_000));
        }

        await cluster.SnapshotsSavedAsync(leader);
        var sent = new TaskCompletionSource<ISnapshotContent>();
        cluster.Network.InterceptSnapshot = content => sent.TrySetResult(content);
        cluster.Network.Reconnect(lagging.Id);
        var snapshot = await cluster.TickUntilDoneAsync(sent.Task);
        var revision = leader.V3.Store.CurrentRevision;
        await ProposeAsync(cluster, leader, EntryKind.Compaction, Message(writer => writer.Varint(field: 1, (ulong)revision)));

        for (var i = 0; i < 40; i++) // Ordinary readers get 15 minutes.
        {
            if (progresses)
            {
                snapshot.WriteBackend(new ArrayBufferWriter<byte>());
            }

            cluster.Clock.Jump(TimeSpan.FromSeconds(30));
            await cluster.TickAsync(2);
        }

        await cluster.TickUntilAsync(() => log.Has("although a slow range") == isOvertaken, "the compaction to run only after a stall");
    }

    [Fact]
    public async Task A_member_with_the_API_off_keeps_the_data_through_snapshots_and_restarts()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var name = cluster["a"] == leader ? "b" : "a";
        await PutAsync(cluster, leader, "before", "1");
        await cluster.StopAsync(name);
        for (var i = 0; i < 60; i++)
        {
            await PutAsync(cluster, leader, $"missed{i}", "2");
        }

        var off = await cluster.StartAsync(name, static options => options with { ServesV3 = false });
        await PutAsync(cluster, leader, "while off", "3");
        await cluster.TickUntilAsync(() => Read(off, "while off") == "3", "it to catch up");
        Assert.False(off.V3.IsServed);
        Assert.True(cluster.Network.SnapshotCount > 0);
        await cluster.StopAsync(name);
        var on = await cluster.StartAsync(name, static options => options with { ServesV3 = true });

        Assert.Equal(leader.V3.Store.Hash(revision: 0, out _), on.V3.Store.Hash(revision: 0, out _));
    }

    [Fact]
    public async Task The_flag_for_keys_of_an_etcd_does_not_strand_those_of_netcd()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a");
        await PutAsync(cluster, await cluster.LeaderAsync(), "k", "v");
        await cluster.StopAsync("a");
        var off = await cluster.StartAsync("a", static options => options with { ServesV3 = false, AllowV3Keys = true });
        for (var i = 0; i < 50; i++)
        {
            await cluster.PutAsync(off, "/v2", "snapshots are taken");
        }

        await cluster.StopAsync("a");
        var on = await cluster.StartAsync("a", static options => options with { ServesV3 = true, AllowV3Keys = false });

        Assert.Equal("v", Read(on, "k"));
    }

    [Fact]
    public async Task A_lease_survives_a_leader_change_and_expires_under_the_new_leader()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var first = await cluster.LeaderAsync();
        var grant = Message(writer =>
        {
            writer.Varint(field: 1, LeaseSeconds);
            writer.Varint(field: 2, value: 7);
        });
        await ProposeAsync(cluster, first, EntryKind.LeaseGrant, grant);
        await cluster.TickAsync(count: (LeaseSeconds - 1) * 10);

        cluster.Network.Isolate(first.Id);
        await cluster.TickUntilAsync(() => cluster.FindLeader() is { } leader && leader != first, "another leader");
        var second = cluster.FindLeader()!;
        await cluster.TickUntilAsync(() => second.V3.LeaseClocks.IsRunning, "its clocks to run");
        Assert.InRange(second.V3.LeaseClocks.SecondsLeft(7) ?? 0, LeaseSeconds - 1, LeaseSeconds + 1);

        await cluster.TickUntilAsync(() => !second.V3.Store.Leases.TryFind(7, out _), "the lease to end");
        cluster.Network.Reconnect(first.Id);
        await cluster.TickUntilAsync(() => !first.V3.Store.Leases.TryFind(7, out _), "it to end everywhere");
        Assert.False(first.V3.LeaseClocks.IsRunning);
    }

    [Fact]
    public async Task The_last_member_left_renews_leases()
    {
        await using var cluster = await BootstrapAsync(CompactionRule.KeepAll, "a", "b");
        var leader = await cluster.LeaderAsync();
        var grant = Message(writer =>
        {
            writer.Varint(field: 1, value: 60);
            writer.Varint(field: 2, value: 7);
        });
        await ProposeAsync(cluster, leader, EntryKind.LeaseGrant, grant);
        var other = cluster.Members.Single(member => member != leader);
        await cluster.TickUntilDoneAsync(leader.Changes.RemoveAsync(other.Id, isForced: true, CancellationToken.None).AsTask());
        await cluster.TickAsync(count: 20);

        var renewed = await cluster.TickUntilDoneAsync(leader.V3.LeaseTimes.RenewAsync(7, CancellationToken.None).AsTask());

        Assert.Equal(60, renewed?.SecondsLeft);
    }

    internal static async Task<RunningCluster> BootstrapAsync(CompactionRule rule, params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(
            options => options with { ServesV3 = true, CompactionRule = rule, SnapshotCount = 20, SnapshotCatchUpEntries = 10 }, names);
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        return cluster;
    }

    internal static async Task PutAsync(RunningCluster cluster, Member member, string key, string value) => Assert.IsType<V3Result.Put>(
        Assert.IsType<ProposalResult.V3Applied>(await ProposeAsync(cluster, member, EntryKind.Put, Put(key, value))).Result);

    private static Task<ProposalResult> ProposeAsync(
        RunningCluster cluster, Member member, EntryKind field, ReadOnlyMemory<byte> request) => cluster.TickUntilDoneAsync(
            member.Proposals.ProposeRequestAsync(field, request, MaxRequestBytes, CancellationToken.None).AsTask());

    internal static ReadOnlyMemory<byte> Put(string key, string value) => Message(writer =>
    {
        writer.Bytes(field: 1, Encoding.UTF8.GetBytes(key));
        writer.Bytes(field: 2, Encoding.UTF8.GetBytes(value));
    });

    private static ReadOnlyMemory<byte> Message(Action<ProtoWriter> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(new ProtoWriter(output));
        return output.WrittenMemory;
    }

    internal static string? Read(Member member, string key)
    {
        var found = Assert.IsType<V3Result.Found>(
            member.V3.Store.Range(new RangeRequest(KeyRange.Of(Encoding.UTF8.GetBytes(key)))));
        if (found.Keys.Count == 0)
        {
            return null;
        }

        var fields = new ProtoReader(found.Keys[0].ReadStored());
        while (fields.Next() && fields.Field != 5)
        {
            fields.Skip();
        }

        return Encoding.UTF8.GetString(fields.Bytes());
    }
}
