using Netcd.Disk;
using Netcd.Disk.Checking;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Disk.Salvage;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.TestKit.Files;
using static Netcd.Server.Tests.Repair.SingleMember;

namespace Netcd.Server.Tests.Repair;

/// <summary>A member without any other copy keeps all that is intact, and the operator learns what it has dropped.</summary>
public sealed class SalvageTests
{
    private const string Wal = "/data/member/wal";

    private static readonly DataDirectoryOptions Directory = new() { Path = "/data" };

    private readonly MemoryFileSystem _files = new();

    [Fact]
    public async Task One_bad_value_costs_only_its_key()
    {
        await FillAndStopAsync(SingleMember.Options);
        Flip(_files, Db, "<value 7>");
        Flip(_files, FileWith(_files, Wal, "<value 7>"), "<value 7>");
        var damaged = _files.ReadAll(Db);
        var timelines = new BackupTimelineMarkers(_files, Directory);
        timelines.SetTag("tag", history: "5e1f03a7");

        Assert.Equal(["revision 9 of the key \"k7\" is dropped: the key is gone"], Salvage());

        await AssertKeysAsync(missing: [7]);
        Assert.Empty(timelines.ListOwn()); // The backup has the key, so the member must not continue it.
        Assert.Equal(damaged, _files.ReadAll(Db + ".broken"));
    }

    [Theory]
    [InlineData("<value 17>")]
    [InlineData("\n\u0003k1")] // The last byte of the keys k10 to k19.
    public async Task A_bad_value_or_key_is_mended_from_an_old_segment(string before)
    {
        await FillAndStopAsync(SingleMember.Options);
        Flip(_files, Db, before);

        Assert.Empty(Salvage());

        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task Without_any_root_the_keys_are_saved_and_the_loss_of_the_users_is_named()
    {
        await FillAndStopAsync(SingleMember.Options);
        Zero(_files, Db, "authUsers");

        Assert.Contains(Salvage(), static loss => loss.Contains("AUTHENTICATION MAY BE OFF", StringComparison.Ordinal));

        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task Without_the_file_the_v2_keys_and_the_writes_after_the_snapshot_are_saved()
    {
        await FillAndStopAsync(SingleMember.Options);
        _files.DeleteFile(Db);

        Assert.StartsWith("the v3 keys up to entry", Salvage()[0], StringComparison.Ordinal);

        await using var running = await RunningMember.StartAsync(_files, SingleMember.Options);
        await PutAsync(running, "next", "1");
        Assert.Equal((null, ValueOf(29), "<v2 new>"), (Read(running, "k0"), Read(running, "k29"), running.Read("/new")));
        Assert.True(running.Member.V3.Store.CurrentRevision > Keys + 2);
    }

    [Fact]
    public async Task A_log_without_its_first_page_gets_its_member_from_db()
    {
        await FillAndStopAsync(SingleMember.Options with { SnapshotCount = 1000, SegmentBytes = 1 << 20 });
        Write(_files, FileWith(_files, Wal, "<value 0>"), offset: 0, new byte[PageBytes]);

        Assert.Contains(Salvage(), static loss => loss.StartsWith("the cluster's ID is lost", StringComparison.Ordinal));

        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task A_marker_whose_type_has_flipped_to_metadata_does_not_rename_the_member()
    {
        const byte Marker = 5, Metadata = 1;
        await FillAndStopAsync(SingleMember.Options with { SnapshotCount = 25, SegmentBytes = 1 << 20 });
        var identity = Identity();
        var segment = FileWith(_files, Wal, "<value 0>");
        var bytes = _files.ReadAll(segment);
        var typeOffsets = new List<int>();
        for (var frame = 0; frame < bytes.Length && BitConverter.ToInt32(bytes, frame) is > 0 and var length; frame += 8 + length)
        {
            typeOffsets.Add(frame + 9);
        }

        Write(_files, segment, typeOffsets.Last(offset => bytes[offset] == Marker), [Metadata]);

        var losses = Salvage();

        Assert.Equal(identity, Identity());
        Assert.Contains(losses, static loss => loss.StartsWith("the records between", StringComparison.Ordinal));
        await AssertKeysAsync(missing: []);

        WalMetadata? Identity()
        {
            using var remains = new Remains(_files, Directory);
            return remains.Identity;
        }
    }

    [Fact]
    public async Task A_damaged_snapshot_that_the_log_cannot_replace_costs_no_v3_key()
    {
        await FillAndStopAsync(SingleMember.Options);
        var snapshot = FileWith(_files, "/data/member/snap", "CurrentIndex");
        Flip(_files, snapshot, "CurrentIndex");

        Assert.Matches(@"^the entries 2 to \d+ are dropped: v2 writes there are lost", Assert.Single(Salvage()));

        Assert.False(_files.FileExists(snapshot));
        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task A_log_that_has_every_write_replaces_the_file()
    {
        await FillAndStopAsync(SingleMember.Options with { SnapshotCount = 1000 });
        Write(_files, Db, offset: 0, new byte[5 * PageBytes]);

        Assert.Empty(Salvage());

        await AssertKeysAsync(missing: []);
    }

    [Theory]
    [InlineData("old")]
    [InlineData("empty")]
    [InlineData("missing")]
    public async Task A_log_that_reaches_back_before_the_snapshot_brings_db_up_to_date(string state)
    {
        var options = SingleMember.Options with { SegmentBytes = 1 << 20 };
        await using (var running = await RunningMember.StartAsync(_files, options))
        {
            await PutAsync(running, "k0", "first");
            await PassAsync(running, seconds: 3);
        }

        var old = _files.ReadAll(Db);
        await FillAndStopAsync(options);
        _files.DeleteFile(Db);
        if (state != "missing")
        {
            _files.WriteAll(Db, state == "old" ? old : []);
        }

        var (repaired, losses) = Run(_files, static _ => { });

        Assert.Contains(repaired, static path => path.EndsWith(".snap", StringComparison.Ordinal));
        Assert.Empty(losses);
        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task A_missing_db_that_came_from_an_etcd_may_have_had_keys_that_are_in_no_log()
    {
        await FillAndStopAsync(SingleMember.Options with { SegmentBytes = 1 << 20 });
        _files.WriteAll(Db.Replace("snap/db", "taken-over", StringComparison.Ordinal), []);
        _files.DeleteFile(Db);

        var (_, losses) = Run(_files, static _ => { });

        Assert.Contains("etcdctl migrate", Assert.Single(losses).Description, StringComparison.Ordinal);
        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task Without_its_meta_pages_the_file_is_read_from_its_newest_root()
    {
        await FillAndStopAsync(SingleMember.Options);
        Write(_files, Db, offset: 0, new byte[2 * PageBytes]);

        Assert.Empty(Salvage());

        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task The_leaves_below_a_lost_branch_are_saved()
    {
        await FillAndStopAsync(SingleMember.Options);
        foreach (var (page, _) in _files.ReadAll(Db).Chunk(PageBytes).Index().Where(static page => page.Item is { Length: > 8 } bytes
            && page.Index > 1 && BitConverter.ToInt64(bytes) == page.Index && bytes[8] == 1))
        {
            Write(_files, Db, page * PageBytes, new byte[PageBytes]);
        }

        Assert.Contains(Salvage(), static loss => loss.Contains($"{Keys} records were found in other pages", StringComparison.Ordinal));

        await AssertKeysAsync(missing: []);
    }

    [Fact]
    public async Task A_dropped_last_revision_is_not_used_again()
    {
        await using (var running = await RunningMember.StartAsync(_files, SingleMember.Options with { SnapshotCount = 1 }))
        {
            await FillAsync(running);
            await PutAsync(running, "k3", "<newer>".PadRight(100));
            for (var i = 0; i < 6; i++)
            {
                await running.PutAsync("/other", "1");
                await PassAsync(running, seconds: 1);
            }
        }

        Flip(_files, Db, "<newer>");
        Flip(_files, FileWith(_files, Wal, "<newer>"), "<newer>");

        Assert.Equal(
            [
                "revision 32 of the key \"k3\" is dropped: the key has the value of revision 5 again",
                "the history is compacted at revision 32, so that no revision is used twice",
            ],
            Salvage().Where(static loss => !loss.StartsWith("the records between", StringComparison.Ordinal)));

        await using var restarted = await RunningMember.StartAsync(_files, SingleMember.Options);
        Assert.Equal((32, ValueOf(3)), (restarted.Member.V3.Store.CurrentRevision, Read(restarted, "k3")));
    }

    [Fact]
    public async Task Damage_in_the_log_costs_only_its_entries_and_none_that_db_has()
    {
        await FillAndStopAsync(SingleMember.Options);
        Flip(_files, FileWith(_files, Wal, "<value 27>"), "<value 27>");
        Flip(_files, FileWith(_files, Wal, "<v2 old>"), "<v2 old");
        await Assert.ThrowsAsync<WalCorruptException>(() => RunningMember.StartAsync(_files, SingleMember.Options));

        Assert.Collection(
            Salvage(),
            static loss => Assert.EndsWith("the first looks like a v3 Put of the key \"k27\"", loss, StringComparison.Ordinal),
            static loss => Assert.EndsWith("the first looks like a v2 request for the key \"/old\"", loss, StringComparison.Ordinal),
            static loss => Assert.Matches(@"^entry \d+ is dropped: v2 writes there are lost, and db has the v3 writes", loss),
            static loss => Assert.Matches(@"^entry \d+ is dropped", loss));

        await AssertKeysAsync(missing: []);
        await using var restarted = await RunningMember.StartAsync(_files, SingleMember.Options);
        Assert.Null(restarted.Read("/old"));
    }

    [Theory]
    [InlineData(1000, false)]
    [InlineData(1000, true)]
    [InlineData(25, true)]
    public async Task After_a_loss_no_entry_that_db_includes_is_left_to_replay_or_replicate(ulong snapshotCount, bool isValueLost)
    {
        await FillAndStopAsync(SingleMember.Options with { SnapshotCount = snapshotCount });
        Flip(_files, FileWith(_files, Wal, "<value 7>"), "<value 7>");
        if (isValueLost)
        {
            Flip(_files, Db, "<value 7>");
        }

        Assert.NotEmpty(Salvage());

        var (stored, v3) = new DirectoryReader(_files, Directory).ReadWithV3Data();
        using (v3)
        using (var remains = new Remains(_files, Directory))
        {
            Assert.Equal(v3!.Index, stored.Content.Snapshot?.Id.Index);
            Assert.Equal(stored.Content.Snapshot!.Id, remains.FindLogStart(long.MaxValue));
            Assert.Equal(stored.Content.Metadata.Member, Assert.Single(stored.Content.Snapshot.Voters));
        }

        await AssertKeysAsync(missing: isValueLost ? [7] : []);
    }

    [Fact]
    public async Task A_whole_directory_and_a_refused_salvage_change_nothing()
    {
        await FillAndStopAsync(SingleMember.Options);
        Assert.Empty(Run(_files, static _ => { }).Repaired);
        Flip(_files, Db, "<value 7>");
        var names = _files.List("/data/member/snap");

        Assert.Throws<TimeoutException>(() => Run(_files, static _ => throw new TimeoutException()));

        Assert.Equal(names, _files.List("/data/member/snap"));
        Assert.Contains("\"k7\"", Assert.Single(BackendCheck.Run(_files, Db)).Describe(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Of_an_unfinished_repair_the_side_with_more_entries_is_kept(bool isFetchedNewer)
    {
        await FillAndStopAsync(SingleMember.Options);
        var older = ReadFiles();
        await FillAndStopAsync(SingleMember.Options);
        var newer = ReadFiles();
        var last = new DirectoryReader(_files, Directory).Read().Content;
        var repairs = new RepairFiles(_files, Directory);
        repairs.Write(new RepairNote(RepairStage.FetchLog, last.Metadata, PeerUrls: []));
        newer.ForEach(file => _files.DeleteFile(file.Path));
        (isFetchedNewer ? older : newer).ForEach(file => _files.WriteAll(file.Path + ".damaged", file.Bytes));
        (isFetchedNewer ? newer : older).ForEach(file => _files.WriteAll(file.Path, file.Bytes));

        var preview = SalvagePreview.Read(_files, Directory, static initialMember => IdentityHash.OfCluster([initialMember]));
        preview.Files.EndRepair();

        Assert.Equal(last.LastIndex, preview.Log?.LastIndex);
        Assert.Equal(last.LastIndex, new DirectoryReader(_files, Directory).Read().Content.LastIndex);

        List<(string Path, byte[] Bytes)> ReadFiles() =>
        [
            .. from directory in (string[])[Wal, "/data/member/snap"]
               from name in _files.List(directory)
               select ($"{directory}/{name}", _files.ReadAll($"{directory}/{name}")),
        ];
    }

    private static (IReadOnlyList<string> Repaired, IReadOnlyList<SalvageLoss> Losses) Run(
        MemoryFileSystem files, Action<RecoveredState?> approve) => DirectorySalvage.Run(
        files, Directory, commitsAll: false, static initialMember => IdentityHash.OfCluster([initialMember]),
        static log => LogFolding.Fold(log, DateTimeOffset.UnixEpoch),
        approve);

    private async Task FillAndStopAsync(MemberOptions options)
    {
        await using var running = await RunningMember.StartAsync(_files, options);
        await FillAsync(running);
    }

    private string[] Salvage() => [.. Run(_files, static _ => { }).Losses.Select(static loss => loss.Description)];

    private async Task AssertKeysAsync(int[] missing)
    {
        await using var running = await RunningMember.StartAsync(_files, SingleMember.Options);
        await PutAsync(running, "next", "1");
        Assert.Equal(
            Enumerable.Range(0, Keys).Select(key => missing.Contains(key) ? null : ValueOf(key)),
            Enumerable.Range(0, Keys).Select(key => Read(running, $"k{key}")));
        Assert.Equal("<v2 new>", running.Read("/new"));
    }
}
