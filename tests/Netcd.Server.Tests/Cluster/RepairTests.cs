using System.Buffers;
using System.Text;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Roles;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Members repair their files. The simulator checks the same amid other faults.</summary>
public sealed class RepairTests
{
    private const string Backend = "/data/member/snap/db";
    private const string Wal = "/data/member/wal";
    private const string Value = "the value, which is too long for the index to keep it in memory beside its key";

    [Fact]
    public async Task A_member_with_its_whole_log_needs_no_peer()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        foreach (var name in (string[])["a", "b", "c"])
        {
            await cluster.StopAsync(name);
        }

        Flip(cluster.DiskOf("a"), Backend);
        var member = await cluster.RestartAsync("a");

        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
        Assert.True(cluster.DiskOf("a").FileExists($"{Backend}.damaged"));
        Assert.Equal(1, member.Repair.RecentCount);
    }

    [Fact]
    public async Task A_member_that_has_lost_its_log_keeps_its_id_and_catches_up_in_a_new_term()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        var (id, term) = (cluster["a"].Id, cluster["a"].Progress.Term);
        await cluster.StopAsync("a");
        Flip(cluster.DiskOf("a"), NewestSegment(cluster.DiskOf("a")));

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal((id, Value), (member.Id, V3ReplicationTests.Read(member, "k")));
        Assert.True(member.Progress.Term > term);
        await cluster.TickUntilAsync(() => !cluster.DiskOf("a").FileExists("/data/member/repair"), "the end of the repair");
    }

    [Fact]
    public async Task Without_a_quorum_of_others_a_damaged_log_is_left_as_it_is()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await cluster.StopAsync("a");
        await cluster.StopAsync("b");
        var segment = NewestSegment(cluster.DiskOf("a"));
        Flip(cluster.DiskOf("a"), segment);

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.TickUntilDoneAsync(cluster.RestartAsync("a")));

        Assert.Contains("a quorum without it", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(segment, refusal.Message, StringComparison.Ordinal);
        Assert.True(cluster.DiskOf("a").FileExists(segment));

        Assert.Contains("http://b:2380. Start those members. Then start this one again.", refusal.Message, StringComparison.Ordinal);
        await cluster.RestartAsync("b");
        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();
        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
    }

    [Fact]
    public async Task Two_members_with_damage_amid_their_logs_keep_their_votes_and_heal_from_the_third()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await PutMoreAsync(cluster);
        WithholdPieces(cluster); // As if it had purged that part of its WAL.
        foreach (var name in (string[])["a", "b"])
        {
            await cluster.StopAsync(name);
            Flip(cluster.DiskOf(name), NewestSegment(cluster.DiskOf(name)), name == "a" ? Value : "more 0");
        }

        await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();
        await cluster.TickUntilDoneAsync(cluster.RestartAsync("b"));
        await cluster.PublishedAsync();
        await cluster.StopAsync("a");
        await cluster.StartAsync("a", static options => options with { Repairs = false });

        Assert.All(cluster.Members, static member => Assert.Equal(Value, V3ReplicationTests.Read(member, "k")));
        Assert.Single(cluster.DiskOf("b").List(Wal), static name => name.EndsWith(".damaged", StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_members_mend_different_values_that_the_scrub_finds_without_a_snapshot_or_an_election()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await PutMoreAsync(cluster);
        foreach (var name in (string[])["a", "b", "c"])
        {
            await RestartColdAsync(cluster, name);
        }

        var term = (await cluster.LeaderAsync()).Progress.Term;
        foreach (var (name, value) in ((string, string)[])[("a", Value), ("b", "more 0"), ("c", "more 1")])
        {
            Flip(cluster.DiskOf(name), Backend, value);
            cluster[name].Scrubber.Request();
        }

        await cluster.TickUntilAsync(() => cluster.Members.All(static member => member.Repair.Count > 0 && !member.IsDamaged), "repairs");

        Assert.Single(cluster.Members.Select(static member => member.V3.Store.Hash(revision: 0, out _)).Distinct());
        Assert.Equal(term, cluster["a"].Progress.Term);
        Assert.False(cluster.DiskOf("a").FileExists($"{Backend}.damaged"));
    }

    [Fact]
    public async Task Members_with_many_damaged_leaves_fail_no_read_and_heal_each_other_in_one_attempt()
    {
        const int Leaves = 72; // One each of "b" and "c". The others are more than "a" lists.
        string[] names = ["a", "b", "c"];
        var keys = Enumerable.Range(0, Leaves).Select(static number => $"{number:D4}").ToList();
        await using var cluster = await BootstrapAsync(static options => options);
        var leader = await cluster.LeaderAsync();
        await cluster.TickUntilDoneAsync(Task.WhenAll(keys.Select(key => leader.Proposals
            .ProposeRequestAsync(EntryKind.Put, V3ReplicationTests.Put(key, ValueOf(key)), int.MaxValue, default).AsTask())));
        await PutMoreAsync(cluster);
        foreach (var name in names)
        {
            await RestartColdAsync(cluster, name);
        }

        foreach (var (number, key) in keys.Index())
        {
            Flip(cluster.DiskOf(names[number < names.Length ? number : 0]), Backend, ValueOf(key));
        }

        WorkerPool.RunAsWorker(() => AssertValues(cluster["a"]));
        Array.ForEach(names, name => cluster[name].Scrubber.Request());
        await cluster.TickUntilAsync(
            () => cluster.Members.All(static member => !member.Scrubber.Status.IsRunning && !member.IsDamaged), "the repairs");

        Assert.All(cluster.Members, AssertValues);
        Assert.All(cluster.Members, static member => Assert.Equal((1, false), (member.Repair.RecentCount, member.IsDamaged)));
        Assert.All(names, name => Assert.False(cluster.DiskOf(name).FileExists($"{Backend}.damaged")));

        static string ValueOf(string key) => $"<{key}>".PadRight(3_900);

        void AssertValues(Member member) => Assert.All(keys, key => Assert.Equal(ValueOf(key), V3ReplicationTests.Read(member, key)));
    }

    [Fact]
    public async Task An_entry_that_compares_a_damaged_value_waits_until_it_is_mended()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await RestartColdAsync(cluster, "a");
        Flip(cluster.DiskOf("a"), Backend);
        var compare = new ArrayBufferWriter<byte>();
        new ProtoWriter(compare).Varint(field: 2, (ulong)CompareTarget.Value);
        new ProtoWriter(compare).Bytes(field: 3, "k"u8);
        new ProtoWriter(compare).Bytes(field: 7, Encoding.UTF8.GetBytes(Value));
        var success = new ArrayBufferWriter<byte>();
        new ProtoWriter(success).Bytes(field: 2, V3ReplicationTests.Put("same", "yes").Span);
        var txn = new ArrayBufferWriter<byte>();
        new ProtoWriter(txn).Bytes(field: 1, compare.WrittenSpan);
        new ProtoWriter(txn).Bytes(field: 2, success.WrittenSpan);

        await cluster.TickUntilDoneAsync(
            cluster["b"].Proposals.ProposeRequestAsync(EntryKind.Txn, txn.WrittenMemory, int.MaxValue, default).AsTask());
        await cluster.TickUntilAsync(() => V3ReplicationTests.Read(cluster["a"], "same") == "yes", "the entry");

        Assert.False(cluster["a"].Completion.IsCompleted);
        Assert.Equal(1, cluster["a"].Repair.RecentCount);
    }

    [Fact]
    public async Task Among_peers_that_send_nothing_on_request_a_member_gives_up_its_log()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await PutMoreAsync(cluster);
        await cluster.StopAsync("a");
        cluster.Network.Status = []; // An etcd has no status.
        WithholdPieces(cluster);
        Flip(cluster.DiskOf("a"), NewestSegment(cluster.DiskOf("a")));
        var log = new RecordingLog();
        cluster.Loggers = log;

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
        Assert.True(log.Has("does not vote until it has caught up"), log.All);
    }

    [Fact]
    public async Task A_member_whose_note_is_damaged_takes_the_safest_way()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        var segment = NewestSegment(cluster.DiskOf("a"));
        await cluster.StopAsync("a");
        cluster.DiskOf("a").WriteAll("/data/member/repair", "no note"u8.ToArray());

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
        Assert.True(cluster.DiskOf("a").FileExists($"{segment}.damaged"));
    }

    [Fact]
    public async Task A_member_that_abstains_as_an_empty_voter_still_finishes_a_repair()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await cluster.StopAsync("a");
        cluster.DiskOf("a").WriteAll("/data/member/repair", "no note"u8.ToArray()); // So it must poll the voters.
        cluster.DiskOf("a").WriteAll("/data/member/abstains", ""u8.ToArray());

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
    }

    [Fact]
    public async Task With_repair_turned_off_a_start_fails_at_damage()
    {
        await using var cluster = await BootstrapAsync(static options => options with { Repairs = false });
        await cluster.StopAsync("a");
        Flip(cluster.DiskOf("a"), Backend);

        await Assert.ThrowsAsync<DataDirectoryException>(() => cluster.RestartAsync("a"));
    }

    [Fact]
    public async Task A_disk_that_keeps_failing_ends_the_attempts()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        for (var attempt = 0; attempt <= RepairFiles.AttemptsPerDayMax; attempt++)
        {
            await cluster.TickAsync(1);
            await cluster.StopAsync("a");
            Flip(cluster.DiskOf("a"), Backend);
            if (attempt < RepairFiles.AttemptsPerDayMax)
            {
                await cluster.RestartAsync("a");
            }
        }

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.RestartAsync("a"));

        Assert.Contains("too many repairs", refusal.Message, StringComparison.Ordinal);
        var disk = cluster.DiskOf("a");
        Assert.Single(disk.List("/data/member/snap"), static name => name.EndsWith(".damaged", StringComparison.Ordinal));
        Assert.Contains("delete member/repair-at-* and restart it", refusal.Message, StringComparison.Ordinal);
        disk.List("/data/member").Where(static name => name.StartsWith("repair-at-", StringComparison.Ordinal)).ToList()
            .ForEach(name => disk.DeleteFile($"/data/member/{name}"));
        Assert.Equal(Value, V3ReplicationTests.Read(await cluster.RestartAsync("a"), "k"));
    }

    [Fact]
    public async Task A_running_member_outlives_a_damaged_segment_by_a_new_snapshot()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        var segment = NewestSegment(cluster.DiskOf("a"));

        Flip(cluster.DiskOf("a"), segment);
        cluster["a"].Scrubber.Request();
        await cluster.TickUntilAsync(() => cluster["a"].Repair.Count == 1, "the repair");
        await cluster.StopAsync("a");
        var member = await cluster.StartAsync("a", static options => options with { Repairs = false });

        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
    }

    [Fact]
    public async Task A_leader_that_the_corruption_check_outvotes_hands_over_and_gets_the_keys_of_the_majority()
    {
        await using var cluster = await BootstrapAsync(
            static options => options with { CorruptionChecks = new() { PeriodicInterval = TimeSpan.FromSeconds(3) } });
        var leader = await cluster.LeaderAsync();

        await CorruptionCheckTests.DivergeAsync(cluster, member => member == leader ? "damaged" : "right");
        await cluster.TickUntilAsync(() => leader.Repair.Count == 1, "the repair");

        Assert.NotEqual(RaftRole.Leader, leader.Progress.Role);
        Assert.Single(cluster.Members.Select(static member => member.V3.Store.Hash(revision: 0, out _)).Distinct());
        Assert.Single(leader.V3.Store.Alarms.List(AlarmKind.Corrupt));
    }

    [Fact]
    public async Task An_alarm_is_repaired_once_across_restarts_and_the_next_one_again()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await SetAlarmAsync(cluster, isRaised: true);
        await cluster.TickUntilAsync(() => cluster["a"].Repair.Count == 1, "the repair");

        await cluster.StopAsync("a");
        await cluster.RestartAsync("a");
        await cluster.TickAsync(50);
        Assert.Equal((1, false), (cluster["a"].Repair.RecentCount, cluster["a"].IsDamaged));

        await SetAlarmAsync(cluster, isRaised: false);
        await SetAlarmAsync(cluster, isRaised: true);
        await cluster.TickUntilAsync(() => cluster["a"].Repair is { Count: 1, RecentCount: 2 }, "the second repair");
    }

    [Fact]
    public async Task A_disarmed_alarm_is_no_damage()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await UseUpAttemptsAsync(cluster);
        await SetAlarmAsync(cluster, isRaised: true);
        Assert.True(cluster["a"].IsDamaged);

        await SetAlarmAsync(cluster, isRaised: false);

        Assert.False(cluster["a"].IsDamaged);
    }

    [Fact]
    public async Task Waiting_for_a_leader_is_one_attempt()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await cluster.StopAsync("b");
        await cluster.StopAsync("c");
        Flip(cluster.DiskOf("a"), NewestSegment(cluster.DiskOf("a")));
        cluster["a"].Scrubber.Request();
        await cluster.TickUntilAsync(() => CountSegments() == 2, "the new segment");

        await cluster.TickAsync(1300);

        Assert.Equal((1, true), (cluster["a"].Repair.RecentCount, cluster["a"].Repair.IsRepairing));
        Assert.Equal(2, CountSegments());
        await cluster.RestartAsync("b");
        await cluster.TickUntilAsync(() => cluster["a"].Repair.Count == 1, "the repair");

        int CountSegments() => cluster.DiskOf("a").List(Wal).Count(static name => name.EndsWith(".wal", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_that_has_given_up_repairs_itself_once_the_attempts_have_expired()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        var log = new RecordingLog();
        cluster.Loggers = log;
        await UseUpAttemptsAsync(cluster);
        Flip(cluster.DiskOf("a"), NewestSegment(cluster.DiskOf("a")));
        cluster["a"].Scrubber.Request();
        await cluster.TickUntilAsync(() => log.Has("too many repairs") && !cluster["a"].Repair.IsRepairing, "the refusal");

        cluster.Clock.StepWallClock(TimeSpan.FromDays(1));

        await cluster.TickUntilAsync(() => cluster["a"].Repair.Count == 1, "the repair");
    }

    [Fact]
    public async Task A_member_deletes_damaged_files_a_week_after_their_repair()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        var (disk, now) = (cluster.DiskOf("a"), cluster.Clock.GetUtcNow());
        disk.WriteAll($"{Backend}.damaged", "secret"u8);
        var repairs = new RepairFiles(disk, new DataDirectoryOptions { Path = "/data" });
        repairs.ExpireAside(now.AddDays(-6)); // No attempt says how old it is.
        Assert.False(RepairFiles.IsRecent(Assert.Single(repairs.ListAttempts()), now.AddDays(-6)));
        repairs.ExpireAside(now.AddHours(-1));
        repairs.Write(new RepairNote(RepairStage.FetchLog, Identity: null, PeerUrls: []));
        repairs.ExpireAside(now.AddDays(30));
        Assert.Single(repairs.ListAside());

        disk.DeleteFile("/data/member/repair");
        cluster.Clock.Jump(TimeSpan.FromMinutes(10));

        await cluster.TickUntilAsync(() => repairs.ListAside().Count == 0, "the deletion");
    }

    [Fact]
    public async Task A_new_attempt_keeps_what_an_unfinished_repair_has_set_aside()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await cluster.StopAsync("a");
        var repairs = new RepairFiles(cluster.DiskOf("a"), new DataDirectoryOptions { Path = "/data" });
        repairs.Write(new RepairNote(RepairStage.FetchState, new WalMetadata(new(1), new(2)), PeerUrls: []));
        repairs.SetStateAside();

        repairs.CountAttempt(cluster.Clock.GetUtcNow());
        Assert.Single(repairs.ListAside());

        repairs.Finish(RepairStage.FetchState);
        repairs.CountAttempt(cluster.Clock.GetUtcNow());
        Assert.Empty(repairs.ListAside());
    }

    [Fact]
    public async Task The_damaged_files_make_room_once_a_peer_has_sent_an_intact_copy()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        await cluster.StopAsync("a");
        var disk = cluster.DiskOf("a");
        disk.WriteAll("/data/member/taken-over", []); // So that the log is not replayed.
        SingleMember.Write(disk, Backend, offset: 0, new byte[8192]);
        disk.HasNoRoomFor = path => path.Contains("incoming", StringComparison.Ordinal) && disk.FileExists($"{Backend}.damaged");

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal((Value, false), (V3ReplicationTests.Read(member, "k"), disk.FileExists($"{Backend}.damaged")));
    }

    [Fact]
    public async Task Damage_in_the_log_is_not_forgotten_while_no_new_segment_can_be_begun()
    {
        await using var cluster = await BootstrapAsync(static options => options);
        var (disk, segment) = (cluster.DiskOf("a"), NewestSegment(cluster.DiskOf("a")));
        disk.HasNoRoomFor = path => path.StartsWith(Wal, StringComparison.Ordinal) && path != segment;
        Flip(disk, segment);
        cluster["a"].Scrubber.Request();
        await cluster.TickUntilAsync(() => cluster["a"].Repair.RecentCount == 1, "the attempt");
        await cluster.TickAsync(100);
        Assert.Equal((0, true), (cluster["a"].Repair.Count, cluster["a"].IsDamaged));

        disk.HasNoRoomFor = null;
        await cluster.TickUntilAsync(() => cluster["a"].Repair.Count == 1, "the repair");
        await cluster.StopAsync("a");

        var member = await cluster.StartAsync("a", static options => options with { Repairs = false });
        Assert.Equal(Value, V3ReplicationTests.Read(member, "k"));
    }

    [Fact]
    public async Task A_member_that_the_initial_check_outvotes_starts_with_the_keys_of_the_majority()
    {
        await using var cluster = await BootstrapAsync(
            static options => options with { CorruptionChecks = new() { ChecksAtStart = true } });
        await CorruptionCheckTests.DivergeAsync(cluster, member => member == cluster["a"] ? "damaged" : "right");
        await PutMoreAsync(cluster);
        await cluster.StopAsync("a");
        var log = new RecordingLog();
        cluster.Loggers = log;

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.True(log.Has($"{member.Id} found data inconsistency with peers"), log.All); // etcd's words, which monitors look for.
        Assert.Equal("right", V3ReplicationTests.Read(member, "diverged"));
    }

    private static async Task<RunningCluster> BootstrapAsync(Func<MemberOptions, MemberOptions> adapt)
    {
        var isNew = true;
        var cluster = await RunningCluster.BootstrapAsync(
            options => isNew ? adapt(options with { ServesV3 = true, Repairs = true }) : options, "a", "b", "c");
        isNew = false;
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "k", Value);
        await cluster.TickUntilAsync(() => cluster.Members.All(static member => V3ReplicationTests.Read(member, "k") == Value), "the key");
        return cluster;
    }

    private static void WithholdPieces(RunningCluster cluster) =>
        cluster.Network.ServePieces = static (_, _) => Task.FromResult<byte[]?>(null);

    private static async Task UseUpAttemptsAsync(RunningCluster cluster)
    {
        await cluster.StopAsync("a");
        var repairs = new RepairFiles(cluster.DiskOf("a"), new DataDirectoryOptions { Path = "/data" });
        for (var attempt = 0; attempt < RepairFiles.AttemptsPerDayMax; attempt++)
        {
            repairs.CountAttempt(cluster.Clock.GetUtcNow().AddMilliseconds(-attempt));
        }

        await cluster.RestartAsync("a");
        await cluster.PublishedAsync();
    }

    /// <summary>Raises or disarms the CORRUPT alarm of "a".</summary>
    private static async Task SetAlarmAsync(RunningCluster cluster, bool isRaised)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, isRaised ? 1UL : 2UL);
        new ProtoWriter(request).Varint(field: 2, cluster["a"].Id.Value);
        new ProtoWriter(request).Varint(field: 3, (ulong)AlarmKind.Corrupt);
        var leader = await cluster.LeaderAsync();
        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.Alarm, request.WrittenMemory, int.MaxValue, default).AsTask());
        await cluster.TickUntilAsync(() => cluster["a"].V3.Store.Alarms.List(AlarmKind.Corrupt).Count > 0 == isRaised, "the alarm");
        await cluster.TickAsync(2);
    }

    private static async Task PutMoreAsync(RunningCluster cluster)
    {
        for (var number = 0; number < 5; number++)
        {
            await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), $"k{number}", $"more {number}".PadRight(100));
        }

        await cluster.TickUntilAsync(() => cluster.Members.All(static member => V3ReplicationTests.Read(member, "k4") != null), "all");
    }

    /// <summary>Afterwards the values are only in the file.</summary>
    private static async Task RestartColdAsync(RunningCluster cluster, string name)
    {
        await cluster.StopAsync(name);
        await cluster.StartAsync(name, static options => options with { Memory = options.Memory with { ValueCacheBytes = 0 } });
        await cluster.PublishedAsync();
    }

    private static string NewestSegment(MemoryFileSystem disk) =>
        $"{Wal}/{disk.List(Wal).Last(static name => name.EndsWith(".wal", StringComparison.Ordinal))}";

    private static void Flip(MemoryFileSystem disk, string path) => Flip(disk, path, Value);

    private static void Flip(MemoryFileSystem disk, string path, string text) => SingleMember.Flip(disk, path, text[..6]);
}
