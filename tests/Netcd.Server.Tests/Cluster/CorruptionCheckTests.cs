using System.Buffers;
using System.Diagnostics.Metrics;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Members compare their v3 keys. A member is damaged by a write that bypasses the log.</summary>
public sealed class CorruptionCheckTests
{
    private static readonly CorruptionCheckOptions Periodic = new() { PeriodicInterval = TimeSpan.FromSeconds(3) };
    private static readonly CorruptionCheckOptions AtCompactions = new() { CompactionInterval = TimeSpan.FromSeconds(3) };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_periodic_check_blames_the_minority_even_if_it_leads(bool isLeaderDamaged)
    {
        await using var cluster = await BootstrapAsync(Periodic, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(100);
        Assert.Empty(Blamed(leader));

        var damaged = cluster.Members.First(member => (member == leader) == isLeaderDamaged);
        await DivergeAsync(cluster, member => member == damaged ? "damaged" : "right");
        await cluster.TickUntilAsync(() => cluster.Members.All(member => Blamed(member).Length > 0), "the alarm");

        Assert.Equal([damaged.Id.Value], Blamed(leader));
        Assert.Equal(new V3Result.Rejected(V3Error.Corrupt), ((MvccStore)leader.V3.Store).Compact(1));
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("a", "b", "c")]
    public async Task Without_a_majority_the_alarm_names_no_member(params string[] names)
    {
        await using var cluster = await BootstrapAsync(Periodic, names);

        await DivergeAsync(cluster, member => member.Id.ToString());
        await cluster.TickUntilAsync(() => Blamed(cluster["a"]).Length > 0, "the alarm");

        Assert.Equal([0UL], Blamed(cluster["a"]));
    }

    [Fact]
    public async Task A_follower_that_is_ahead_is_blamed_and_one_that_lags_is_not()
    {
        await using var cluster = await BootstrapAsync(Periodic, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(follower.Id);
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");
        await cluster.TickAsync(100);
        cluster.Network.Reconnect(follower.Id);
        await cluster.TickUntilAsync(() => V3ReplicationTests.Read(follower, "k") == "v", "it to catch up");
        Assert.Empty(Blamed(leader));

        WriteAround(follower, "extra");
        await cluster.TickUntilAsync(() => Blamed(leader).Length > 0, "the alarm");

        Assert.Equal([follower.Id.Value], Blamed(leader));
    }

    [Fact]
    public async Task The_compaction_check_finds_damage_in_the_history_that_was_discarded()
    {
        await using var cluster = await BootstrapAsync(AtCompactions, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await CompactAsync(cluster, leader);
        await cluster.TickAsync(100);
        Assert.Empty(Blamed(leader));

        var damaged = cluster.Members.First(member => member != leader);
        await DivergeAsync(cluster, member => member == damaged ? "damaged" : "right");
        await V3ReplicationTests.PutAsync(cluster, leader, "diverged", "overwritten");
        await CompactAsync(cluster, leader);
        await cluster.TickUntilAsync(() => Blamed(leader).Length > 0, "the alarm");

        Assert.Equal([damaged.Id.Value], Blamed(leader));
        Assert.Equal(leader.V3.Store.Hash(revision: 0, out _), damaged.V3.Store.Hash(revision: 0, out _));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restarted_member_is_not_blamed_for_the_compaction_hashes_that_it_has_lost(bool isPeriodic)
    {
        await using var cluster = await BootstrapAsync(isPeriodic ? Periodic : AtCompactions, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var name = cluster.Members.First(member => member != leader).Statistics.Self.Name;
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "newer");
        await CompactAsync(cluster, leader);
        await cluster.StopAsync(name);

        var restarted = await cluster.RestartAsync(name);
        await cluster.TickAsync(100);

        Assert.Empty(((MvccStore)restarted.V3.Store).CompactionHashes);
        Assert.Empty(Blamed(leader));
    }

    [Fact]
    public async Task The_initial_check_stops_a_member_unless_the_majority_agrees_with_it()
    {
        await using var cluster = await BootstrapAsync(new CorruptionCheckOptions { ChecksAtStart = true }, "a", "b", "c");
        var damaged = cluster["c"].Id;
        await DivergeAsync(cluster, member => member.Id == damaged ? "damaged" : "right");
        await V3ReplicationTests.PutAsync(cluster, cluster["a"], "k", "stored at the stop");
        await cluster.TickAsync(2);
        var log = new RecordingLog();
        cluster.Loggers = log;

        await cluster.StopAsync("b");
        await cluster.RestartAsync("b");
        await cluster.StopAsync("c");
        var refusal = await Assert.ThrowsAsync<MemberStartException>(
            () => cluster.StartAsync("c", static options => options with { Repairs = false }));

        Assert.True(log.Has("This member starts, since the majority agrees"), log.All);
        Assert.StartsWith($"{damaged} found data inconsistency with peers at revision 4: ", refusal.Message, StringComparison.Ordinal);
        await cluster.StartAsync("c", static options => options with { CorruptionChecks = new() }); // The directory was released.
    }

    [Fact]
    public async Task A_difference_from_an_etcd_is_logged_and_measured_without_a_flag_or_an_alarm()
    {
        await using var cluster = await BootstrapAsync(new CorruptionCheckOptions(), "a", "b", "c");
        await cluster.StopAsync("a");
        using var meter = new Meter("test");
        var log = new RecordingLog();
        (cluster.Loggers, cluster.Network.Status) = (log, []); // A peer with a version but no status is an etcd.
        var netcd = await cluster.StartAsync("a", options => options with { Meter = meter });
        await cluster.TickUntilAsync(() => log.Count("has the same v3 keys as this member at revision 2") == 2, "the first round");
        Assert.Empty(Mismatches(meter));

        await DivergeAsync(cluster, member => member == cluster["c"] ? "damaged" : "right");
        WriteAround(cluster["b"], "ahead");
        await cluster.TickUntilAsync(() => Mismatches(meter).Count == 2, "the next round");

        Assert.True(log.Has($"member {cluster["c"].Id} (c) differ from this member's at revision 3: hash "), log.All);
        Assert.True(log.Has($"member {cluster["b"].Id} (b) differ from this member's at revision 4: this member has applied"), log.All);
        Assert.Empty(Blamed(netcd));

        WriteAround(netcd, "ahead");
        await cluster.TickUntilAsync(() => Mismatches(meter).Count == 1, "one of them to agree again");
        Assert.Equal([cluster["c"].Id.ToString()], Mismatches(meter));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_hash_of_an_emptied_store_counts_only_from_a_netcd(bool arePeersEtcds)
    {
        await using var cluster = await BootstrapAsync(Periodic, "a", "b", "c");
        await EmptyAsync(cluster);
        var log = new RecordingLog();
        await cluster.StopAsync("a");
        (cluster.Loggers, cluster.Network.Status) = (log, arePeersEtcds ? [] : MemoryNetwork.NetcdStatus);
        var own = await cluster.RestartAsync("a");
        await cluster.TickAsync(50);
        ServeOtherHashes(cluster);

        await cluster.TickAsync(300);

        Assert.Equal(arePeersEtcds, Blamed(own).Length == 0);
        if (arePeersEtcds)
        {
            Assert.False(log.Has("DATA INCONSISTENCY") || own.Lockout.IsActive, log.All);
            await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "k", "v");
            await cluster.TickUntilAsync(() => log.Has("DATA INCONSISTENCY"), "the hashes to count again");
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_emptied_store_passes_the_initial_check_beside_etcds_that_still_compact(bool arePeersEtcds)
    {
        await using var cluster = await BootstrapAsync(new CorruptionCheckOptions { ChecksAtStart = true }, "a", "b", "c");
        await EmptyAsync(cluster);
        await cluster.TickAsync(2);
        await cluster.StopAsync("a");
        cluster.Network.Status = arePeersEtcds ? [] : MemoryNetwork.NetcdStatus;
        ServeOtherHashes(cluster);

        var refusal = await Record.ExceptionAsync(() => cluster.StartAsync("a", static options => options with { Repairs = false }));

        Assert.Equal(arePeersEtcds ? null : typeof(MemberStartException), refusal?.GetType());
    }

    /// <summary>Compacts, and deletes the only key.</summary>
    private static async Task EmptyAsync(RunningCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        await CompactAsync(cluster, leader);
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Bytes(field: 1, "k"u8);
        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.DeleteRange, request.WrittenMemory, int.MaxValue, default).AsTask());
        await cluster.TickUntilAsync(() => cluster.Members.All(member => member.V3.Store.CurrentRevision == 3), "all to apply it");
    }

    /// <summary>Makes every peer's hash differ, as that of an etcd in the middle of a compaction does.</summary>
    private static void ServeOtherHashes(RunningCluster cluster)
    {
        var serve = cluster.Network.ServeHashRequest;
        cluster.Network.ServeHashRequest = async (url, revision) =>
            await serve(url, revision) is { } hash ? hash with { Hash = ~hash.Hash } : null;
    }

    private static async Task<RunningCluster> BootstrapAsync(CorruptionCheckOptions checks, params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(options => options with { ServesV3 = true, CorruptionChecks = checks }, names);
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "k", "v");
        await cluster.TickUntilAsync(() => cluster.Members.All(member => member.V3.Store.CurrentRevision == 2), "all to apply it");
        return cluster;
    }

    /// <summary>Gives each member its own value at the same revision.</summary>
    internal static async Task DivergeAsync(RunningCluster cluster, Func<Member, string> valueAt)
    {
        await cluster.SettleAsync();
        foreach (var member in cluster.Members)
        {
            WriteAround(member, valueAt(member));
        }
    }

    internal static void WriteAround(Member member, string value) =>
        ((MvccStore)member.V3.Store).Apply(MvccRequestCodec.DecodePut(V3ReplicationTests.Put("diverged", value)));

    internal static async Task CompactAsync(RunningCluster cluster, Member leader)
    {
        var revision = leader.V3.Store.CurrentRevision;
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, (ulong)revision);
        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.Compaction, request.WrittenMemory, int.MaxValue, default).AsTask());
        await cluster.TickUntilAsync(() => cluster.Members.All(member => member.V3.Store.CompactedRevision == revision), "all");
    }

    private static ulong[] Blamed(Member member) => [.. member.V3.Store.Alarms.List(AlarmKind.Corrupt).Select(alarm => alarm.Member)];

    private static List<string?> Mismatches(Meter meter)
    {
        var members = new List<string?>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter == meter && instrument.Name == "netcd_hash_mismatch")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => members.AddRange(value == 1 ? [(string?)tags[0].Value] : []));
        listener.Start();
        listener.RecordObservableInstruments();
        return members;
    }
}
