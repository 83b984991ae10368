using System.Text;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft.Roles;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Tests.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;

namespace Netcd.Server.Tests.Cluster;

/// <summary>A start takes no mistake for damage, and gives up no file in vain.</summary>
public sealed class StartRepairTests
{
    private const string Note = "/data/member/repair";
    private const string Snap = "/data/member/snap";
    private const string Backend = "/data/member/snap/db";
    private const string Wal = "/data/member/wal";

    [Theory]
    [InlineData("x", true)]
    [InlineData("a", true)] // Only the state tells.
    [InlineData("a", false)] // The log would be replayed.
    public async Task The_log_of_another_cluster_is_refused(string name, bool isStateAhead)
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("a");
        await using var other = RunningCluster.Create(
            options => Repairing(options) with { InitialCluster = [new(name, ["http://x:2380"])], AdvertisePeerUrls = ["http://x:2380"] });
        var single = await other.StartAsync(name, static options => options);
        await other.PublishedAsync();
        for (var count = isStateAhead ? 30 : 1; count > 0; count--)
        {
            await V3ReplicationTests.PutAsync(other, single, "own", ValueOf("own"));
        }

        await other.StopAsync(name);
        var disk = cluster.DiskOf("a");
        Copy(other.DiskOf(name), disk, Snap);
        if (!isStateAhead)
        {
            SingleMember.Flip(disk, Backend, "own value");
        }

        await AssertRefusedAsync(cluster, "a", "is of another cluster", options => options with { Name = name });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // The log would be replayed.
    public async Task The_log_of_another_member_is_refused(bool isStateAhead)
    {
        await using var cluster = await BootstrapAsync("a", "b", "c", "d", "e");
        await cluster.StopAsync("b");
        if (isStateAhead)
        {
            await PutAsync(cluster, "later");
        }

        await cluster.StopAsync("a");
        Copy(cluster.DiskOf("b"), cluster.DiskOf("a"), Wal);
        if (!isStateAhead)
        {
            SingleMember.Flip(cluster.DiskOf("a"), Backend, "one value");
        }

        await AssertRefusedAsync(cluster, "a", "(\"b\" at http://b:2380), and neither --name");
    }

    [Fact]
    public async Task A_member_that_keeps_no_v3_data_finishes_its_repair()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => Repairing(options) with { ServesV3 = false, AllowV3Keys = true }, "a", "b");
        cluster.Network.Status = StatusOf(isDamaged: false);
        await cluster.PutAsync(await cluster.LeaderAsync(), "/k", "v");
        await cluster.StopAsync("a");
        PreventReplay(cluster.DiskOf("a"));
        SingleMember.Write(cluster.DiskOf("a"), Backend, offset: 0, new byte[8192]);

        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();

        Assert.Equal(("v", 1), (RunningCluster.Read(member, "/k"), member.Repair.Count));
        Assert.False(cluster.DiskOf("a").FileExists(Note));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task A_stopped_and_a_running_member_heal_each_other(string leader)
    {
        await using var cluster = await DamageBothAsync("two", leader);

        await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();
        await cluster.TickUntilAsync(() => cluster["b"].Repair.Count == 1, "the repair");

        Assert.All(cluster.Members, static member => Assert.Equal(
            (false, ValueOf("one"), ValueOf("two")),
            (member.IsDamaged, V3ReplicationTests.Read(member, "one"), V3ReplicationTests.Read(member, "two"))));
    }

    [Fact]
    public async Task A_member_keeps_its_files_if_its_peer_lacks_the_same_value()
    {
        await using var cluster = await DamageBothAsync("one", "b");

        await AssertRefusedAsync(cluster, "a", "every member that responds is damaged too");
    }

    [Fact]
    public async Task An_older_copy_among_two_voters_leaves_no_note_and_its_remedy_works()
    {
        await using var cluster = await BootstrapAsync("a", "b");
        await cluster.StopAsync("a");
        var older = cluster.DiskOf("a").Crash(CrashKind.LoseUnsynced, seed: 1);
        await cluster.RestartAsync("a");
        await LeadAsync(cluster, "b");
        await PutAsync(cluster, "later");
        await cluster.StopAsync("a");
        Copy(older, cluster.DiskOf("a"), Snap);
        Copy(older, cluster.DiskOf("a"), Wal);
        var log = new RecordingLog();
        cluster.Loggers = log;

        var member = await cluster.RestartAsync("a");
        await cluster.TickUntilAsync(() => member.Completion.IsCompleted, "the failure");

        Assert.False(member.StoppedForRepair || cluster.DiskOf("a").FileExists(Note));
        Assert.True(log.Has("Restart that one, and then start this one"), log.All);
        Assert.False(log.Has("Invariant violated") || log.Has("remove that member"), log.All);
        await cluster.StopAsync("a");
        await cluster.StopAsync("b");
        await cluster.RestartAsync("b");
        await cluster.RestartAsync("a");
        await cluster.PublishedAsync();
        Assert.Equal(ValueOf("later"), V3ReplicationTests.Read(cluster["a"], "later"));
    }

    [Fact]
    public async Task An_older_copy_that_may_not_repair_itself_rejoins()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await LeadAsync(cluster, "b");
        var older = cluster.DiskOf("a").Crash(CrashKind.KillProcess, seed: 1);
        await PutAsync(cluster, "later");
        await cluster.StopAsync("a");
        Copy(older, cluster.DiskOf("a"), Snap);
        Copy(older, cluster.DiskOf("a"), Wal);

        var member = await cluster.StartAsync("a", static options => options with { Repairs = false });
        await cluster.TickUntilAsync(() => member.Completion.IsCompleted, "the failure");

        Assert.Matches("The leader has them. Move .* away, and start it with --rejoin", $"{member.Completion.Exception}");
        await cluster.StopAsync("a");
        Assert.Equal(ValueOf("later"), V3ReplicationTests.Read(await Rejoin.RunAsync(cluster, "a"), "later"));
    }

    [Fact]
    public async Task A_member_whose_only_running_peer_is_far_behind_heals_once_the_other_runs()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("c");
        foreach (var key in (string[])["three", "four", "five"])
        {
            await PutAsync(cluster, key);
        }

        await cluster.StopAsync("a");
        await cluster.StopAsync("b");
        SingleMember.Flip(cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")), "three value");
        var commit = (await cluster.RestartAsync("c")).Progress.AppliedIndex;
        cluster.Network.StatusAt[RunningCluster.UrlOf("c")] =
            Encoding.UTF8.GetBytes($$"""{"v3Revision":1,"historyId":"0-0","commitIndex":{{commit}}}""");

        await AssertRefusedAsync(cluster, "a", "too far behind. Start the others, even damaged ones. Then start this one again.");

        await cluster.RestartAsync("b");
        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.PublishedAsync();
        Assert.Equal(ValueOf("three"), V3ReplicationTests.Read(member, "three"));
    }

    [Fact]
    public async Task A_member_that_has_given_up_its_log_goes_on_once_the_silent_voter_runs()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c", "d", "e");
        await LeadAsync(cluster, "c");
        await StopWithNoteAsync(cluster, "a");
        var silent = cluster["b"].Id;
        cluster.Network.ShouldDrop = message => message.From == silent;
        var member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.StopAsync("b");
        cluster.Network.ShouldDrop = static _ => false;
        Assert.True(member.Repair.IsRepairing);

        await cluster.TickUntilAsync(() => member.Completion.IsCompleted, "the failure");

        Assert.Contains($"No response from {silent}: start them", $"{member.Completion.Exception}", StringComparison.Ordinal);
        await cluster.StopAsync("a");
        await cluster.RestartAsync("b");
        member = await cluster.TickUntilDoneAsync(cluster.RestartAsync("a"));
        await cluster.TickUntilAsync(() => !cluster.DiskOf("a").FileExists(Note), "the end of the repair");
        await cluster.PublishedAsync();
        Assert.Equal(ValueOf("two"), V3ReplicationTests.Read(member, "two"));
    }

    [Fact]
    public async Task The_only_member_with_the_newest_writes_says_how_to_keep_them_and_that_works()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        var images = ((string[])["b", "c"]).ToDictionary(static name => name, name => cluster.DiskOf(name).Crash(CrashKind.KillProcess, 1));
        await PutAsync(cluster, "today");
        foreach (var name in (string[])["a", "b", "c"])
        {
            await cluster.CrashAsync(name, CrashKind.KillProcess);
        }

        foreach (var (name, image) in images)
        {
            Copy(image, cluster.DiskOf(name), Snap);
            Copy(image, cluster.DiskOf(name), Wal);
            await cluster.RestartAsync(name);
        }

        await PutAsync(cluster, "other");
        var whole = await cluster.RestartAsync("a");
        await cluster.TickUntilAsync(() => whole.Completion.IsCompleted, "the failure");

        Assert.Matches("do not empty its data directory.*netcdctl recover", whole.Completion.Exception!.InnerException!.Message);
        Assert.False(whole.StoppedForRepair);
        foreach (var name in (string[])["a", "b", "c"])
        {
            await cluster.StopAsync(name);
        }

        var forced = await cluster.TickUntilDoneAsync(cluster.StartAsync("a", static options => options with { ForceNewCluster = true }));
        Assert.Equal(ValueOf("today"), V3ReplicationTests.Read(forced, "today"));
        await cluster.PublishedAsync();
        foreach (var name in images.Keys)
        {
            Assert.Equal(ValueOf("today"), V3ReplicationTests.Read(await Rejoin.RunAsync(cluster, name), "today"));
        }
    }

    [Fact]
    public async Task A_lost_log_among_two_voters_is_sent_to_recover()
    {
        await using var cluster = await BootstrapAsync("a", "b");
        await LoseLogAsync(cluster, "a");

        await AssertRefusedAsync(cluster, "a", "alone is none. \"netcdctl recover\" gives the steps");
    }

    [Fact]
    public async Task A_repair_that_waits_names_its_own_wrong_peer_URL_first()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await LoseLogAsync(cluster, "a");
        await cluster.StopAsync("b");

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.TickUntilDoneAsync(
            cluster.StartAsync("a", static options => options with { ListenPeerUrls = ["http://a:2381"] })));

        Assert.Matches("itself: its own peer URL may be wrong: .* at http://a:2380, .* is http://a:2381", refusal.Message);
    }

    [Fact]
    public async Task A_member_that_has_moved_names_its_URL_when_no_snapshot_arrives()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("a");
        PreventReplay(cluster.DiskOf("a"));
        cluster.DiskOf("a").WriteAll(Backend, new byte[1 << 16]);
        var log = new RecordingLog();
        cluster.Loggers = log;
        cluster.Network.InterceptSnapshot = static _ => { };

        await cluster.TickUntilDoneAsync(cluster.StartAsync("a", static options => options with { ListenPeerUrls = ["http://a:2381"] }));
        await cluster.TickAsync(100);

        Assert.Matches("no snapshot has reached .* at http://a:2380, .* is http://a:2381", log.All);
    }

    [Fact]
    public async Task A_repair_that_has_set_nothing_aside_yields_to_force()
    {
        await using var cluster = await BootstrapAsync("a", "b");
        await StopWithNoteAsync(cluster, "a");
        await cluster.StopAsync("b");

        var member = await cluster.TickUntilDoneAsync(cluster.StartAsync("a", static options => options with { ForceNewCluster = true }));

        Assert.Equal(ValueOf("one"), V3ReplicationTests.Read(member, "one"));
        Assert.False(cluster.DiskOf("a").FileExists(Note));
    }

    [Fact]
    public async Task Without_every_voter_no_file_changes_and_two_lost_logs_among_five_still_heal()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c", "d", "e");
        await LoseLogAsync(cluster, "a");
        await LoseLogAsync(cluster, "b");

        await AssertRefusedAsync(cluster, "a", "every other voter, and none responds at http://b:2380. Start those members");

        await cluster.TickUntilDoneAsync(Task.WhenAll(cluster.RestartAsync("a"), cluster.RestartAsync("b")));
        await cluster.PublishedAsync();
        Assert.All(cluster.Members, static member => Assert.Equal(ValueOf("one"), V3ReplicationTests.Read(member, "one")));
    }

    [Fact]
    public async Task Removing_a_lost_voter_lets_a_waiting_member_repair_itself()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c", "d", "e");
        var lost = cluster["b"].Id;
        await LoseLogAsync(cluster, "a");
        await cluster.StopAsync("b");
        var log = new RecordingLog();
        cluster.Loggers = log;

        var start = cluster.StartAsync("a", static options => options with { RestartsForRepair = true });
        await cluster.TickUntilAsync(() => log.Has("or remove them from the cluster"), "the advice");
        await cluster.TickUntilDoneAsync((await cluster.LeaderAsync()).Changes.RemoveAsync(lost, isForced: true, default).AsTask());
        var member = await cluster.TickUntilDoneAsync(start);
        await cluster.PublishedAsync();

        Assert.Equal(ValueOf("two"), V3ReplicationTests.Read(member, "two"));
    }

    [Fact]
    public async Task No_repair_goes_on_while_the_log_is_not_mounted()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        await StopWithNoteAsync(cluster, "a");
        cluster.DiskOf("a").CreateDirectory("/mount");

        await AssertRefusedAsync(cluster, "a", "/mount holds no log", static options => options with { WalDirectory = "/mount" });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_member_learns_that_it_was_removed(bool hasLostItsId)
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        var id = cluster["a"].Id;
        await LoseLogAsync(cluster, "a");
        if (hasLostItsId)
        {
            SingleMember.Write(cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")), offset: 0, new byte[64]);
        }

        await cluster.TickUntilDoneAsync((await cluster.LeaderAsync()).Changes.RemoveAsync(id, isForced: true, default).AsTask());
        await cluster.TickUntilAsync(() => cluster.Members.All(member => !member.Cluster.Members.ContainsKey(id)), "the removal");

        await AssertRefusedAsync(cluster, "a", "so it was removed");
    }

    [Fact]
    public async Task A_member_that_has_lost_its_ID_finds_it_under_the_URL_that_a_rejoin_would_take()
    {
        await using var cluster = await BootstrapAsync("a", "b", "c");
        var id = cluster["a"].Id;
        await LoseLogAsync(cluster, "a");
        SingleMember.Write(cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")), offset: 0, new byte[64]);

        var member = await cluster.TickUntilDoneAsync(cluster.StartAsync("a", static options => options with
        {
            InitialCluster = [.. ((string[])["a", "b", "c"]).Select(RunningCluster.InitialMemberOf)],
            AdvertisePeerUrls = ["http://localhost:2380"],
            DefaultPeerUrls = [RunningCluster.UrlOf("a"), "http://localhost:2380"],
        }));

        Assert.Equal(id, member.Id);
    }

    private static MemberOptions Repairing(MemberOptions options) => options with { ServesV3 = true, Repairs = true };

    private static string ValueOf(string key) => $"{key} value".PadRight(100);

    private static byte[] StatusOf(bool isDamaged) => Encoding.UTF8.GetBytes(
        """{"historyId":"0-0","v3Revision":1"""
        + (isDamaged ? ",\"stateDamaged\":true}" : "}"));

    private static async Task<RunningCluster> BootstrapAsync(params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(Repairing, names);
        cluster.Network.Status = StatusOf(isDamaged: false);
        await PutAsync(cluster, "one");
        await PutAsync(cluster, "two");
        return cluster;
    }

    private static async Task PutAsync(RunningCluster cluster, string key)
    {
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), key, ValueOf(key));
        await cluster.TickUntilAsync(() => cluster.Members.All(member => V3ReplicationTests.Read(member, key) is not null), key);
    }

    private static async Task LeadAsync(RunningCluster cluster, string name)
    {
        await cluster.PublishedAsync();
        if (await cluster.LeaderAsync() is var leader && leader != cluster[name])
        {
            await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(cluster[name].Id));
        }

        Assert.Equal(RaftRole.Leader, cluster[name].Progress.Role);
    }

    /// <summary>"a" is stopped with the value "one" damaged. "b" runs, and has asked for its own damaged value in vain.</summary>
    private static async Task<RunningCluster> DamageBothAsync(string lostByB, string leader)
    {
        var cluster = await BootstrapAsync("a", "b");
        await cluster.StopAsync("b");
        await cluster.StartAsync("b", static options => options with { Memory = options.Memory with { ValueCacheBytes = 0 } });
        await LeadAsync(cluster, leader);
        await cluster.StopAsync("a");
        PreventReplay(cluster.DiskOf("a"));
        foreach (var (name, key) in ((string, string)[])[("a", "one"), ("b", lostByB)])
        {
            SingleMember.Flip(cluster.DiskOf(name), Backend, $"{key} value");
            SingleMember.Flip(cluster.DiskOf(name), Backend, $"\n\x03{key[..2]}"); // Without its key, the put is not found in the WAL.
        }

        cluster["b"].Scrubber.Request();
        await cluster.TickUntilAsync(() => cluster["b"].Repair.RecentCount > 0, "the repair");
        await cluster.TickAsync(100);
        var status = await cluster.TickUntilDoneAsync(cluster["b"].ReadStatusAsync());
        cluster.Network.StatusAt[RunningCluster.UrlOf("b")] = StatusOf(status.IsStateDamaged);
        return cluster;
    }

    /// <summary>The log of a directory that an etcd has used is not replayed from its first entry.</summary>
    private static void PreventReplay(MemoryFileSystem disk) => disk.WriteAll("/data/member/taken-over", []);

    private static async Task LoseLogAsync(RunningCluster cluster, string name)
    {
        await cluster.StopAsync(name);
        SingleMember.Flip(cluster.DiskOf(name), SegmentOf(cluster.DiskOf(name)), "two value");
    }

    private static async Task StopWithNoteAsync(RunningCluster cluster, string name)
    {
        var note = new RepairNote(
            RepairStage.DropLog, new WalMetadata(cluster[name].Id, cluster[name].ClusterId), [RunningCluster.UrlOf("b")]);
        await cluster.StopAsync(name);
        new RepairFiles(cluster.DiskOf(name), new DataDirectoryOptions { Path = "/data" }).Write(note);
    }

    private static async Task AssertRefusedAsync(
        RunningCluster cluster, string name, string reason, Func<MemberOptions, MemberOptions>? adapt = null)
    {
        var disk = cluster.DiskOf(name);
        List<string> before = [.. disk.List("/data/member"), .. ListFiles(disk)];

        var refusal = await Assert.ThrowsAsync<MemberStartException>(
            () => cluster.TickUntilDoneAsync(cluster.StartAsync(name, adapt ?? (static options => options))));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, [.. disk.List("/data/member"), .. ListFiles(disk)]);
    }

    private static List<string> ListFiles(MemoryFileSystem disk) =>
    [
        .. from folder in (string[])[Snap, Wal]
           from name in disk.List(folder)
           select $"{name} {Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(disk.ReadAll($"{folder}/{name}")))}",
    ];

    private static string SegmentOf(MemoryFileSystem disk) =>
        $"{Wal}/{disk.List(Wal).Single(static name => name.EndsWith(".wal", StringComparison.Ordinal))}";

    private static void Copy(MemoryFileSystem from, MemoryFileSystem to, string folder)
    {
        foreach (var path in from.List(folder).Select(name => $"{folder}/{name}"))
        {
            to.WriteAll(path, from.ReadAll(path));
        }
    }
}
