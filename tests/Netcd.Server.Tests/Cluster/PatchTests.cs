using System.Text;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.Tests.Repair;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Members make their files whole with single revisions and entries, even if none of them can start.</summary>
public sealed class PatchTests
{
    private const string Backend = "/data/member/snap/db";
    private const string Wal = "/data/member/wal";
    private const int Keys = 24;

    private static readonly string[] Names = ["a", "b", "c"];

    [Theory]
    [InlineData(2, 10, 23)] // The last leaf has no known end.
    [InlineData(0, 1, 12)]
    [InlineData(0, 0, 12)] // Only one has that leaf.
    public async Task Stopped_members_that_have_each_lost_a_page_of_db_heal_each_other(int a, int b, int c)
    {
        await using var cluster = await FillAndStopAsync();
        foreach (var (name, key) in Names.Zip([a, b, c]))
        {
            SingleMember.Zero(cluster.DiskOf(name), Backend, TextOf(key));
        }

        await RestartAllAsync(cluster);

        await AssertWholeAsync(cluster);
    }

    [Theory]
    [InlineData(2, 10, 20)]
    [InlineData(5, 6, 7)]
    [InlineData(5, 5, 12)]
    public async Task Stopped_members_that_have_each_lost_an_entry_heal_each_other(int a, int b, int c)
    {
        await using var cluster = await FillAndStopAsync();
        foreach (var (name, key) in Names.Zip([a, b, c]))
        {
            SingleMember.Flip(cluster.DiskOf(name), SegmentOf(cluster.DiskOf(name)), TextOf(key));
        }

        await RestartAllAsync(cluster);

        await AssertWholeAsync(cluster);
    }

    [Theory]
    [InlineData(Backend)]
    [InlineData(Wal)]
    public async Task Stopped_members_that_each_cannot_read_a_sector_heal_each_other(string where)
    {
        await using var cluster = await FillAndStopAsync();
        foreach (var (number, disk) in Names.Select(cluster.DiskOf).Index())
        {
            SingleMember.Break(disk, where == Wal ? SegmentOf(disk) : Backend, TextOf((6 * number) + 4));
        }

        await RestartAllAsync(cluster);

        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task A_log_whose_head_is_damaged_is_patched_without_a_snapshot()
    {
        await using var cluster = await FillAndStopAsync();
        var disk = cluster.DiskOf("a");
        var content = disk.ReadAll(SegmentOf(disk));
        content.AsSpan(0, 64).Clear(); // The member's and the cluster's ID.
        disk.WriteAll(SegmentOf(disk), content);

        await RestartAllAsync(cluster);

        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task A_running_member_mends_a_sector_that_it_cannot_read()
    {
        await using var cluster = await FillAndStopAsync();
        var member = (await RestartAllAsync(cluster))[0];

        SingleMember.Break(cluster.DiskOf("a"), Backend, TextOf(7));
        member.Scrubber.Request();
        await cluster.TickUntilAsync(() => member.Repair.Count == 1, "the repair");

        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task A_read_error_that_passes_at_all_members_costs_no_election_and_no_snapshot()
    {
        await using var cluster = await FillAndStopAsync();
        var members = await RestartAllAsync(cluster);
        await cluster.PublishedAsync();
        var term = (await cluster.LeaderAsync()).Progress.Term;
        foreach (var name in Names)
        {
            SingleMember.Break(cluster.DiskOf(name), Backend, TextOf(7));
            SingleMember.Break(cluster.DiskOf(name), Backend, TextOf(17));
            cluster[name].Scrubber.Request();
        }

        await cluster.TickUntilAsync(() => members.All(static member => member.IsDamaged), "the read errors");
        await cluster.TickAsync(50);
        Array.ForEach(Names, name => cluster.DiskOf(name).HealSectors(Backend));
        await cluster.TickUntilAsync(() => !members.Any(static member => member.IsDamaged), "the end of the read errors");

        Assert.Equal(term, members[0].Progress.Term);
        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task A_start_changes_nothing_for_a_read_error_that_passes()
    {
        await using var cluster = await FillAndStopAsync();
        cluster.DiskOf("a").DeleteFile("/data/member/taken-over"); // It could replay its log.
        SingleMember.Break(cluster.DiskOf("a"), Backend, TextOf(7));

        var start = cluster.RestartAsync("a");
        await cluster.TickAsync(30);
        cluster.DiskOf("a").HealSectors(Backend);
        var member = await cluster.TickUntilDoneAsync(start);

        Assert.Equal((ValueOf(7), 0), (V3ReplicationTests.Read(member, "k7"), member.Repair.RecentCount));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public async Task A_patched_log_names_the_members_of_its_snapshot_from_cluster_version_3_5_on(int minor)
    {
        await using var cluster = await FillAndStopAsync(
            options => options with { SnapshotCount = 20, RequestedVersion = new Version(3, minor) });
        var disk = cluster.DiskOf("a");
        var reader = new DirectoryReader(disk, new DataDirectoryOptions { Path = "/data" });
        var marker = ReadLastMarker();
        SingleMember.Flip(disk, SegmentOf(disk), TextOf(3));

        await cluster.RestartAsync("a");

        Assert.Single(reader.ReadRecords(), static record => record.Snapshot is not null);
        Assert.Equal(marker, ReadLastMarker());
        Assert.Equal(minor == 5, marker is [0x08, _, 0x10, _, 0x1a, ..]);

        // The data of its record: index, term and members.
        byte[] ReadLastMarker()
        {
            var records = reader.ReadRecords().ToList();
            var at = records.FindLastIndex(static record => record.Snapshot is not null);
            var frame = new ProtoReader(disk.ReadAll(records[at].File).AsSpan((int)(records[at].Offset + 8)..(int)records[at + 1].Offset));
            while (frame.Next() && frame.Field != 3)
            {
                frame.Skip();
            }

            return frame.Bytes().ToArray();
        }
    }

    [Fact]
    public async Task Every_member_may_have_damage_in_both_files()
    {
        await using var cluster = await FillAndStopAsync();
        foreach (var (number, name) in Names.Index())
        {
            SingleMember.Zero(cluster.DiskOf(name), Backend, TextOf(8 * number));
            SingleMember.Flip(cluster.DiskOf(name), SegmentOf(cluster.DiskOf(name)), TextOf((5 * number) + 3));
        }

        await RestartAllAsync(cluster);

        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task Both_files_of_a_member_are_one_repair_from_a_running_peer()
    {
        await using var cluster = await FillAndStopAsync();
        await cluster.RestartAsync("b");
        SingleMember.Zero(cluster.DiskOf("a"), Backend, TextOf(4));
        SingleMember.Flip(cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")), TextOf(4));

        var member = await cluster.RestartAsync("a");

        Assert.Equal((ValueOf(4), 1), (V3ReplicationTests.Read(member, "k4"), member.Repair.RecentCount));
        Assert.Equal(2, new RepairFiles(cluster.DiskOf("a"), new DataDirectoryOptions { Path = "/data" }).ListAside().Count);
    }

    [Fact]
    public async Task A_member_keeps_its_pieces_while_its_only_sound_peer_is_behind()
    {
        await using var cluster = await FillAndStopAsync(keysOfC: 2);
        var behind = await cluster.RestartAsync("c");
        cluster.Network.Status = Encoding.UTF8.GetBytes($$"""{"historyId":"0-0","commitIndex":{{behind.Progress.CommitIndex}}}""");
        SingleMember.Flip(cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")), TextOf(5));
        SingleMember.Flip(cluster.DiskOf("b"), SegmentOf(cluster.DiskOf("b")), TextOf(15));

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.TickUntilDoneAsync(cluster.RestartAsync("a")));
        await cluster.StopAsync("c");
        await RestartAllAsync(cluster);

        Assert.Contains("too far behind", refusal.Message, StringComparison.Ordinal);
        await cluster.TickUntilAsync(() => V3ReplicationTests.Read(cluster["c"], $"k{Keys - 1}") is not null, "all keys");
        await AssertWholeAsync(cluster);
    }

    [Fact]
    public async Task A_supervised_start_waits_for_its_peers_however_late_they_come()
    {
        await using var cluster = await FillAndStopAsync();
        SingleMember.Zero(cluster.DiskOf("a"), Backend, TextOf(4));

        var start = cluster.StartAsync("a", static options => options with { RestartsForRepair = true });
        await cluster.TickAsync(600);
        await cluster.RestartAsync("b");

        Assert.Equal(ValueOf(4), V3ReplicationTests.Read(await cluster.TickUntilDoneAsync(start), "k4"));
    }

    [Fact]
    public async Task The_damaged_log_of_another_member_is_not_patched()
    {
        await using var cluster = await FillAndStopAsync();
        await cluster.RestartAsync("c");
        var (disk, segment) = (cluster.DiskOf("a"), SegmentOf(cluster.DiskOf("a")));
        disk.WriteAll(segment, cluster.DiskOf("b").ReadAll(segment));
        SingleMember.Flip(disk, segment, "http://b:2380"); // So that the log does not name its member.
        var before = disk.ReadAll(segment);

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.TickUntilDoneAsync(cluster.RestartAsync("a")));

        Assert.Contains("and neither --name", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, disk.ReadAll(segment));
    }

    [Fact]
    public async Task A_start_takes_a_value_from_its_own_wal()
    {
        await using var cluster = await FillAndStopAsync();
        SingleMember.Flip(cluster.DiskOf("a"), Backend, TextOf(7));

        var member = await cluster.RestartAsync("a");

        Assert.Equal((ValueOf(7), 1), (V3ReplicationTests.Read(member, "k7"), member.Repair.RecentCount));
    }

    [Fact]
    public async Task A_running_member_takes_a_value_from_its_own_wal_if_no_peer_has_it()
    {
        await using var cluster = await FillAndStopAsync();
        var member = await cluster.StartAsync(
            "a", static options => options with { Memory = options.Memory with { ValueCacheBytes = 0 } });

        SingleMember.Flip(cluster.DiskOf("a"), Backend, TextOf(7));
        member.Scrubber.Request();
        await cluster.TickUntilAsync(() => member.Repair.Count == 1, "the repair");

        Assert.Equal(ValueOf(7), V3ReplicationTests.Read(member, "k7"));
    }

    [Theory]
    [InlineData(Backend)]
    [InlineData(Wal)]
    public async Task What_all_have_lost_keeps_all_from_starting(string where)
    {
        await using var cluster = await FillAndStopAsync();
        foreach (var disk in Names.Select(cluster.DiskOf))
        {
            SingleMember.Zero(disk, where == Wal ? SegmentOf(disk) : Backend, TextOf(9));
        }

        var starts = Names.Select(cluster.RestartAsync).ToList();
        await cluster.TickUntilAsync(() => starts.TrueForAll(static start => start.IsCompleted), "the refusals");

        Assert.All(starts, static start => Assert.IsType<MemberStartException>(start.Exception?.InnerException));
        Assert.DoesNotContain(
            Names.SelectMany(name => cluster.DiskOf(name).List("/data/member")),
            static file => file.StartsWith("repair", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Only_members_of_the_cluster_get_pieces()
    {
        await using var cluster = await FillAndStopAsync();
        var member = await cluster.RestartAsync("a");
        var peer = member.Cluster.Members.Keys.First(id => id != member.Id);

        Assert.Equal(3, PieceRequest.DecodeResponse(await AskAsync(peer, member.ClusterId)).Revisions.Count);
        Assert.Null(await AskAsync(new MemberId(7), member.ClusterId));
        Assert.Null(await AskAsync(peer, new ClusterId(7)));
        Assert.Null(await member.ServePieces("no request"u8.ToArray()));

        Task<byte[]?> AskAsync(MemberId from, ClusterId of) => member.ServePieces(
            new PieceRequest(new WalMetadata(from, of), IsForEntries: false, new RevisionId(3, 0), new RevisionId(5, 0)).Encode());
    }

    private static string TextOf(int key) => $"value {key:00}";

    private static string ValueOf(int key) => TextOf(key).PadRight(900, '.');

    private static string SegmentOf(MemoryFileSystem disk) =>
        $"{Wal}/{disk.List(Wal).Single(static name => name.EndsWith(".wal", StringComparison.Ordinal))}";

    private static Task<RunningCluster> FillAndStopAsync(int keysOfC = Keys) => FillAndStopAsync(static options => options, keysOfC);

    private static async Task<RunningCluster> FillAndStopAsync(Func<MemberOptions, MemberOptions> adapt, int keysOfC = Keys)
    {
        var cluster = await RunningCluster.BootstrapAsync(options => adapt(options with { ServesV3 = true, Repairs = true }), Names);
        for (var key = 0; key < Keys; key++)
        {
            await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), $"k{key}", ValueOf(key));
            await cluster.TickUntilAsync(() => cluster.Members.All(member => V3ReplicationTests.Read(member, $"k{key}") != null), "a key");
            if (key + 1 == keysOfC)
            {
                await cluster.StopAsync("c");
            }
        }

        await cluster.StopAsync("a");
        await cluster.StopAsync("b");
        foreach (var disk in Names.Select(cluster.DiskOf))
        {
            disk.WriteAll("/data/member/taken-over", []); // So that the log is not replayed from its first entry.
        }

        return cluster;
    }

    /// <summary>Starts all at once, and again if they give up, as a supervisor does.</summary>
    private static Task<Member[]> RestartAllAsync(RunningCluster cluster)
    {
        return cluster.TickUntilDoneAsync(Task.WhenAll(Names.Select(SuperviseAsync)));

        async Task<Member> SuperviseAsync(string name)
        {
            while (true)
            {
                try
                {
                    return await cluster.RestartAsync(name);
                }
                catch (MemberStartException refusal) when (refusal.IsRepairRefused)
                {
                    await Task.Yield();
                }
            }
        }
    }

    private static async Task AssertWholeAsync(RunningCluster cluster)
    {
        await cluster.PublishedAsync();
        foreach (var name in Names)
        {
            await cluster.StopAsync(name);
            var member = await cluster.StartAsync(name, static options => options with { Repairs = false });

            Assert.All(Enumerable.Range(0, Keys), key => Assert.Equal(ValueOf(key), V3ReplicationTests.Read(member, $"k{key}")));
        }

        Assert.Equal(0, cluster.Network.SnapshotCount);
    }
}
