using System.Globalization;
using System.Text;
using Netcd.Agent;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.TestKit.Fixtures;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup.Agent;

public sealed class BackupAgentTests : IDisposable
{
    private readonly AgentWorld _world = new();

    private FakeEtcd Etcd => _world.Etcd;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task Each_revision_has_the_keys_that_etcd_had()
    {
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.Grant(7, ttlSeconds: 900);
        Etcd.Write(("a", "1", 0), ("b", "", 7), ("c", new string('x', 500), 7), ("d", "1", 0));
        Etcd.Write(("d", null, 0), ("d", "again", 0), ("a", "2", 7), ("e", "brief", 0), ("e", null, 0));
        Etcd.Delete(static key => key.Key is "b" or "d");
        Etcd.Write(("b", "back", 0), ("d", "back", 0));
        Etcd.Delete(static key => key.Key is "b" or "c" or "d");
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        Assert.Equal(1, Etcd.Snapshots);
    }

    [Fact]
    public async Task A_lease_has_its_granted_TTL_or_a_short_one_if_it_had_ended()
    {
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.Grant(1, ttlSeconds: 900);
        Etcd.Grant(2, ttlSeconds: 800);
        Etcd.Write(("kept", "v", 1), ("gone", "v", 2));
        Etcd.Revoke(2);
        await _world.CatchUpAsync(agent);
        Etcd.Revoke(1);
        Etcd.Grant(1, ttlSeconds: 30);
        Etcd.Put("other", "v", lease: 1);
        await agent.StopAsync(kills: false);

        Assert.Equal([(1, 900), (2, Replica.EndedLeaseTtlSeconds)], LeasesAt(new PointInTime { Revision = 2 }));
        Assert.Equal([(1, 30)], LeasesAt(new PointInTime()));

        (long, long)[] LeasesAt(PointInTime point) =>
            _world.Restore(point, static store => store.Leases.List().Select(static lease => (lease.Id, lease.TtlSeconds)).ToArray());
    }

    [Theory]
    [InlineData(5, "agent", 1)] // By a watch.
    [InlineData(500, "agent", 2)] // From a snapshot.
    [InlineData(5, "another folder", 2)] // By a watch. The snapshot is for the users.
    public async Task A_restart_leaves_no_gap(int missed, string folder, int snapshots)
    {
        await RunAndKillAsync();
        WriteMany(missed);
        var agent = await _world.StartAndCatchUpAsync(folder);
        await _world.PassAsync(seconds: 5);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        Assert.Equal(snapshots, Etcd.Snapshots);
        Assert.InRange(Etcd.LongestCatchUp, 0, 25);
    }

    [Theory]
    [InlineData(-4, 1, 1)] // Enough revisions are left to repeat.
    [InlineData(-1, 2, 1)] // Only a snapshot can show that the history is the same.
    [InlineData(0, 2, 1)]
    [InlineData(1, 2, 2)] // The deletion in that revision is lost.
    [InlineData(3, 2, 2)]
    public async Task A_compaction_past_the_position_leaves_a_gap_in_the_same_timeline(int past, int snapshots, int chains)
    {
        await RunAndKillAsync();
        var position = Etcd.History.Revision;
        Etcd.Write(("key0", null, 0), ("new", "v", 0));
        WriteMany(5);
        Etcd.Compact(position + past);
        var agent = await _world.StartAndCatchUpAsync();
        await agent.StopAsync(kills: false);

        Assert.Equal([chains], _world.AssertExact());
        Assert.Equal((snapshots, chains - 1), (Etcd.Snapshots, agent.Status.Archive.Gaps));
    }

    [Theory]
    [InlineData("lower revision", "its revision has gone back")]
    [InlineData("same data", "its Raft log has begun again")]
    [InlineData("higher revision, compacted", "its Raft log has begun again")]
    [InlineData("long Raft log", "it has other changes at revision 21")]
    [InlineData("long Raft log, long pause", "etcd has another change at revision 21")]
    [InlineData("long Raft log, compacted", "etcd has another change at revision 21")]
    public async Task A_restored_etcd_with_the_same_IDs_gets_a_new_timeline(string kind, string reason)
    {
        Etcd.Put("decisive", "first");
        WriteMany(18);
        Etcd.Put("decisive", "original");
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(10);
        await _world.CatchUpAsync(agent);

        // The restored cluster makes one other write, and then the same ones.
        Etcd.Restore(kind == "same data" ? Etcd.History.Revision : 20);
        if (kind is not ("same data" or "lower revision"))
        {
            Etcd.Put("decisive", "restored");
            WriteMany(kind.EndsWith("pause", StringComparison.Ordinal) ? 100 : 15);
        }

        Etcd.RaftIndex += kind.StartsWith("long", StringComparison.Ordinal) ? 1000UL : 0;
        Etcd.Compact(kind.EndsWith("compacted", StringComparison.Ordinal) ? Etcd.History.Revision : 0);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
        Assert.True(_world.Log.Has(reason), _world.Log.All);
        Assert.Equal([_world.ReadTimelines()[0][0].Chain.TimelineId], agent.Status.Archive.LeftBehind);
    }

    [Theory]
    [InlineData(false)] // Only an equal write is left to repeat.
    [InlineData(true)] // Only the old value of a key shows the difference.
    public async Task A_copied_data_directory_that_has_compacted_its_difference_gets_a_new_timeline(bool compactsAll)
    {
        Etcd.Put("key", "first");
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.Put("key", "lost");
        Etcd.Put("heartbeat", "");
        await _world.CatchUpAsync(agent);

        Etcd.Restore(revision: 2);
        Etcd.RaftIndex += 1000;
        Etcd.Put("other", "1");
        Etcd.Put("heartbeat", "");
        Etcd.Put("other", "2");
        Etcd.Compact(compactsAll ? 5 : 3);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Fact]
    public async Task A_restart_does_not_trust_the_few_equal_writes_after_the_compaction_in_its_base()
    {
        Etcd.Put("key", "lost");
        Etcd.Put("heartbeat", "");
        Etcd.Compact(revision: 2);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Etcd.Restore(revision: 1);
        Etcd.RaftIndex += 1000;
        Etcd.Put("key", "other");
        Etcd.Put("heartbeat", "");
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Theory]
    [InlineData("other")] // It was created at a revision at which the backup has another change.
    [InlineData("key")] // Its version is too low.
    public async Task A_later_update_shows_a_restore_although_all_older_changes_are_compacted(string updated)
    {
        Etcd.Put("key", "first");
        Etcd.Put("key", "lost");
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Etcd.Restore(revision: 2);
        Etcd.RaftIndex += 1000;
        Etcd.Put("other", "1");
        Etcd.Write(("key", updated == "key" ? "2" : null, 0), ("other", updated == "other" ? "2" : null, 0));
        Etcd.Compact(Etcd.History.Revision);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Fact]
    public async Task A_watch_that_cannot_repeat_a_compacted_deletion_gives_way_to_a_snapshot()
    {
        _world.Options = _world.Options with { OverlapRevisions = 1 }; // As after a deletion of more than 10,000 keys.
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(3);
        Etcd.Delete(static _ => true);
        await _world.CatchUpAsync(agent);

        Etcd.Compact(Etcd.History.Revision);
        Etcd.BreakConnections();
        await _world.PassAsync(seconds: 45);
        Assert.Null(agent.Status.Problem);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task A_restore_behind_a_proxy_gets_a_new_timeline_although_the_connection_stays()
    {
        Etcd.IsBehindProxy = true;
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(8);
        await _world.CatchUpAsync(agent);

        Etcd.Restore(revision: 3);
        await _world.PassAsync(seconds: 2);
        Enumerable.Range(0, 10).ToList().ForEach(number => Etcd.Put($"new{number}", "v"));
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Fact]
    public async Task A_member_that_still_reports_an_old_term_continues_the_timeline()
    {
        Etcd.Term = 3;
        await RunAndKillAsync();

        Etcd.Term = 2;
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task Each_restart_of_an_idle_and_compacted_etcd_delays_the_backup_only_briefly()
    {
        WriteMany(3);
        Etcd.Compact(Etcd.History.Revision);
        var agent = await _world.StartAndCatchUpAsync();
        for (var restart = 0; restart < 8; restart++)
        {
            Etcd.BreakConnections();
            await _world.PassAsync(seconds: 20);
            Assert.Null(agent.Status.Problem);
        }

        await agent.StopAsync(kills: false);
        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task Another_cluster_at_the_address_gets_a_timeline_of_its_own()
    {
        WriteMany(5);
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.Restore(revision: 1);
        Etcd.Cluster++;
        WriteMany(9);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1, 1], _world.AssertExact());
    }

    [Fact]
    public async Task A_revision_that_is_too_large_for_the_watch_comes_from_a_snapshot()
    {
        WriteMany(20);
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.EventsMax = 3;
        Etcd.Delete(static _ => true);
        WriteMany(2);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        Assert.Equal(2, Etcd.Snapshots);
    }

    [Fact]
    public async Task The_next_snapshot_brings_the_users_into_the_same_chain()
    {
        _world.Options = _world.Options with
        {
            SnapshotInterval = TimeSpan.FromMinutes(1),
            Archive = _world.Options.Archive with { SegmentsPerBase = 2 },
        };
        Etcd.ChangeUsers(
            new(EntryKind.UserAdd) { User = "root", HashedPassword = "b2xk" },
            new(EntryKind.UserGrantRole) { User = "root", Role = "root" },
            new(EntryKind.UserAdd) { User = "former", NoPassword = true }, new(EntryKind.AuthEnable));
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.ChangeUsers(
            new(EntryKind.UserChangePassword) { User = "root", HashedPassword = "bmV3" }, new(EntryKind.UserDelete) { User = "former" },
            new(EntryKind.RoleAdd) { Role = "app" },
            new(EntryKind.RoleGrantPermission) { Role = "app", Permission = new(V3PermissionType.Read, KeyRange.Of("k"u8.ToArray())) });
        for (var round = 0; round < 8; round++)
        {
            WriteMany(3);
            await _world.PassAsync(seconds: 10);
        }

        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        var auth = _world.Restore(new PointInTime(), static store => store.Auth);
        Assert.Equal((true, "root", "new"), (auth.IsEnabled, Assert.Single(auth.Users).Key, auth.Users["root"].PasswordHash));
        Assert.Single(auth.Roles["app"].Permissions);
        Assert.Equal((3, 0), (Etcd.Snapshots, agent.Status.Differences)); // The first, one for the change, and one after a minute.
    }

    [Theory]
    [InlineData("lost put", "etcd has 1 more keys")]
    [InlineData("lost deletion", "etcd lacks 1 keys")]
    [InlineData("lost update", "etcd has another change")]
    [InlineData("later update", "has another result")]
    public async Task A_difference_from_etcd_is_reported_and_ends_with_a_new_base(string kind, string difference)
    {
        _world.Options = _world.Options with { SnapshotInterval = TimeSpan.FromMinutes(1) };
        Etcd.Put(kind == "lost put" ? "other" : "hidden", "old");
        var agent = await _world.StartAndCatchUpAsync();
        Etcd.UnreportedKey = "hidden";
        Etcd.Write(("seen", "v", 0), ("hidden", kind == "lost deletion" ? null : "new", 0));
        await _world.PassAsync(seconds: 1);
        Etcd.UnreportedKey = null;
        Etcd.Put(kind == "later update" ? "hidden" : "seen", "newer");
        await _world.PassAsync(seconds: 1);
        Etcd.Compact(Etcd.History.Revision);
        await _world.PassAsync(seconds: 70);
        await agent.StopAsync(kills: false);

        Assert.Equal((1, null), (agent.Status.Differences, agent.Status.Problem));
        Assert.True(_world.Log.Has(difference), _world.Log.All);
        Assert.Equal(Etcd.History.Describe(Etcd.History.Revision), _world.Restore(new PointInTime(), AgentWorld.Describe));
    }

    [Theory]
    [InlineData("etcd", "connection refused")]
    [InlineData("bucket", "The bucket does not respond")]
    [InlineData("disk", "--data-dir")]
    [InlineData("frozen", "last confirmed")]
    public async Task An_idle_backup_is_not_current_ten_seconds_after_a_fault(string fault, string reason)
    {
        WriteMany(3);
        var agent = await _world.StartAndCatchUpAsync();
        Assert.Equal(TimeSpan.Zero, agent.Status.Archive.Lag);

        Set(isOn: true);
        await _world.PassAsync(fault == "bucket" ? 20.5 : 10.5); // The bucket lacks nothing, and is checked less often.
        Assert.Contains(reason, agent.Status.Problem, StringComparison.Ordinal);
        WriteMany(3);
        await _world.PassAsync(seconds: 60);
        Assert.InRange(agent.Status.Archive.Lag!.Value.TotalSeconds, 70, 90);

        Set(isOn: false);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: false);
        Assert.Equal([1], _world.AssertExact());
        Assert.Equal(1, Etcd.Snapshots);

        void Set(bool isOn)
        {
            Etcd.IsDown = isOn && fault == "etcd";
            _world.IsBucketDown = isOn && fault == "bucket";
            agent.FreeDiskBytes = isOn && fault == "disk" ? 1 << 20 : 1L << 40;
            agent.IsFrozen = isOn && fault == "frozen";
        }
    }

    [Fact]
    public async Task Revisions_wait_on_disk_while_the_bucket_is_down_and_etcd_compacts()
    {
        var agent = await _world.StartAndCatchUpAsync();
        _world.IsBucketDown = true;
        for (var round = 0; round < 20; round++)
        {
            WriteMany(10);
            await _world.PassAsync(seconds: 3);
            Etcd.Compact(Etcd.History.Revision);
        }

        _world.IsBucketDown = false;
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Fact]
    public async Task No_snapshot_begins_without_room_and_failed_ones_become_rarer_across_restarts()
    {
        var agent = _world.Start();
        agent.FreeDiskBytes = 400 << 20;
        await _world.PassAsync(seconds: 30);
        Assert.Equal(0, Etcd.Snapshots);
        Assert.Contains("has 400 MiB free, and the agent needs 456 MiB", agent.Status.Problem, StringComparison.Ordinal);

        Etcd.BreaksSnapshots = true;
        for (var restart = 0; restart < 30; restart++)
        {
            await agent.StopAsync(kills: true);
            agent = _world.Start();
            await _world.PassAsync(seconds: 10);
        }

        await agent.StopAsync(kills: true);
        Assert.InRange(Etcd.Snapshots, 5, 8);
    }

    [Fact]
    public async Task Snapshots_that_find_no_difference_do_not_delay_the_next()
    {
        _world.Options = _world.Options with { SnapshotInterval = TimeSpan.FromSeconds(20) };
        var agent = await _world.StartAndCatchUpAsync();
        await _world.PassAsync(seconds: 220);
        await agent.StopAsync(kills: false);

        Assert.InRange(Etcd.Snapshots, 10, 12);
    }

    [Fact]
    public async Task A_second_agent_stands_by_and_takes_over_from_a_frozen_one()
    {
        WriteMany(3);
        var first = await _world.StartAndCatchUpAsync("first");
        var second = _world.Start("second");
        await _world.PassAsync(seconds: 60);
        Assert.Equal((null, "another agent writes the backup"), (first.Status.Problem, second.Status.Problem));
        Assert.Equal((true, false), (first.Status.Archive.IsWriter, second.Status.Archive.IsWriter));

        first.IsFrozen = true;
        WriteMany(3);
        await _world.CatchUpAsync(second);
        first.IsFrozen = false;
        WriteMany(3);
        await _world.PassAsync(seconds: 30);
        Assert.Equal(("another agent writes the backup", null), (first.Status.Problem, second.Status.Problem));

        await first.StopAsync(kills: false);
        await second.StopAsync(kills: false);
        Assert.Equal([1], _world.AssertExact());
    }

    [Theory]
    [InlineData("")]
    [InlineData("bases/")]
    [InlineData("agents/")]
    public async Task The_backup_begins_again_or_continues_after_a_deletion_of_objects(string prefix)
    {
        WriteMany(3);
        var agent = await _world.StartAndCatchUpAsync();
        _world.Objects.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).ToList()
            .ForEach(name => _world.Objects.Remove(name));
        WriteMany(3);
        await _world.PassAsync(seconds: 80);
        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
    }

    [Theory]
    [InlineData(0, 1)] // The watch repeats the lost revisions.
    [InlineData(3, 2)] // No restore gets past the hole, so a new chain begins.
    public async Task The_newest_point_can_be_restored_again_after_the_loss_of_a_segment(int laterWrites, int chains)
    {
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(3);
        await _world.CatchUpAsync(agent);
        _world.Objects.Remove(_world.Objects.Keys.Last(static name => name.StartsWith("log/", StringComparison.Ordinal)));
        WriteMany(laterWrites);
        await _world.PassAsync(seconds: 70);

        Assert.True(_world.Log.Has("was deleted"), _world.Log.All);
        Assert.Equal((null, chains), (agent.Status.Problem, Assert.Single(_world.ReadTimelines()).Count));
        Assert.Equal(Etcd.History.Describe(Etcd.History.Revision), _world.Restore(new PointInTime(), AgentWorld.Describe));
        await agent.StopAsync(kills: false);
    }

    [Fact]
    public async Task A_chain_with_a_damaged_base_is_not_continued()
    {
        await RunAndKillAsync();
        _world.Objects.First(static stored => stored.Key.StartsWith("parts/", StringComparison.Ordinal)).Value[50] ^= 1;
        WriteMany(3);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal(2, Assert.Single(_world.ReadTimelines()).Count);
        Assert.Equal(Etcd.History.Describe(Etcd.History.Revision), _world.Restore(new PointInTime(), AgentWorld.Describe));
    }

    [Fact]
    public async Task A_new_key_needs_the_old_one_on_the_second_line()
    {
        var (oldKey, newKey) = (new string('a', 64), new string('b', 64));
        var file = _world.PathOf("key");
        _world.Options = _world.Options with { Archive = _world.Options.Archive with { KeyFile = file } };
        await File.WriteAllTextAsync(file, oldKey);
        await RunAndKillAsync();

        File.WriteAllLines(file, [newKey]);
        var agent = _world.Start();
        await _world.PassAsync(seconds: 10);
        Assert.Contains("the old key on the second", agent.Status.Problem, StringComparison.Ordinal);
        await agent.StopAsync(kills: false);

        File.WriteAllLines(file, [newKey, oldKey]);
        WriteMany(3);
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);
        Assert.Equal([2], _world.AssertExact());
        Assert.Equal(1, Etcd.Snapshots);
    }

    [Fact]
    public async Task A_time_restores_exactly_unless_the_agent_has_missed_it()
    {
        var agent = await _world.StartAndCatchUpAsync();
        var watched = await WriteBetweenPausesAsync();
        await _world.PassAsync(seconds: 20);
        var idle = _world.Clock.GetUtcNow();
        await agent.StopAsync(kills: false);
        var missed = await WriteBetweenPausesAsync();
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);

        Assert.Equal([1, 2, 2], new[] { watched.AddSeconds(-1), watched.AddSeconds(1), idle }.Select(RevisionAt));
        Assert.Contains("cannot tell", Assert.Throws<ArchiveException>(() => RevisionAt(missed)).Message, StringComparison.Ordinal);

        long RevisionAt(DateTimeOffset time) => _world.Restore(new PointInTime { Time = time }, static store => store.CurrentRevision);

        async Task<DateTimeOffset> WriteBetweenPausesAsync()
        {
            await _world.PassAsync(seconds: 5);
            WriteMany(1);
            var time = _world.Clock.GetUtcNow();
            await _world.PassAsync(seconds: 5);
            return time;
        }
    }

    [Fact]
    public async Task The_two_times_that_a_refusal_names_restore_what_etcd_had_then()
    {
        await (await _world.StartAndCatchUpAsync()).StopAsync(kills: false);
        await _world.PassAsync(seconds: 5);
        WriteMany(30);
        var missed = _world.Clock.GetUtcNow();
        await _world.PassAsync(seconds: 15);
        Etcd.RevisionsPerResponse = 4;
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(1);
        await agent.StopAsync(kills: false);

        var words = Assert.Throws<ArchiveException>(() => RevisionAt(missed)).Message.Split("between ")[1].Split(' ');
        var times = new[] { words[0], words[2] }.Select(static text => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture));
        Assert.Equal([1, 31], times.Select(RevisionAt));

        long RevisionAt(DateTimeOffset time) => _world.Restore(new PointInTime { Time = time }, static store => store.CurrentRevision);
    }

    [Theory]
    [InlineData("3.6.4", "3.6.0")]
    [InlineData("3.7.1", "3.7.0")]
    [InlineData("3.7.1", "3.7.0", "3.8.0")] // One version newer than netcd knows.
    public async Task The_snapshot_of_a_newer_etcd_keeps_its_keys_users_and_storage_version(
        string release, string storageVersion, string? claimed = null)
    {
        using var fixture = EtcdFixture.Unpack($"etcd-{release}-v3");
        var path = $"{fixture.DataDirectories[0]}/member/snap/db";
        using var file = SavedSnapshot.Open(path, DataCopy.Files);
        var recorded = StoredBuckets.Load(file.Database.Buckets, MvccLoader.Buckets);
        var text = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(path));
        Assert.Contains($"storageVersion{storageVersion}", text, StringComparison.Ordinal);
        Etcd.RecordedDatabase = Encoding.Latin1.GetBytes(
            text.Replace($"Version{storageVersion}", $"Version{claimed ?? storageVersion}", StringComparison.Ordinal));
        WriteMany((int)recorded.CurrentRevision - 1);
        _world.Options = _world.Options with { SnapshotInterval = TimeSpan.FromSeconds(5) };
        var agent = await _world.StartAndCatchUpAsync();
        await agent.StopAsync(kills: false);

        Assert.True(_world.Log.Has("has the same keys as etcd"), _world.Log.All);
        var span = Assert.Single(Assert.Single(_world.ReadTimelines()));
        using var archive = ArchiveStore.Open(_world.Options.Archive, _world.Clock);
        using var replay = ArchiveReplay.Open(archive, span, new PointInTime(), _world.PathOf("scratch"), static _ => { });
        Assert.Equal(AgentWorld.Describe(recorded), AgentWorld.Describe(replay.V3Store));
        Assert.Equal(recorded.Auth.Digest, replay.V3Store.Auth.Digest);
        Assert.Equal(storageVersion, $"{replay.FreezeV3().StorageVersion}");
    }

    [Fact]
    public async Task The_agent_compacts_its_own_keys_while_it_writes_bases()
    {
        _world.Options = _world.Options with { Archive = _world.Options.Archive with { SegmentsPerBase = 3 } };
        var agent = await _world.StartAndCatchUpAsync();
        for (var round = 0; round < 30; round++)
        {
            for (var i = 0; i < 20; i++)
            {
                Etcd.Put($"key{i % 3}", $"{round}".PadRight(2000, (char)('a' + i)));
            }

            await _world.PassAsync(seconds: 2);
        }

        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        Assert.InRange(_world.Restore(new PointInTime(), static store => store.CurrentRevision - store.CompactedRevision), 16, 80);
    }

    [Fact]
    public async Task The_retention_deletes_old_bases_and_segments()
    {
        _world.Options = _world.Options with { Archive = _world.Options.Archive with { Retention = TimeSpan.FromSeconds(40) } };
        var agent = await _world.StartAndCatchUpAsync();
        for (var round = 0; round < 40; round++)
        {
            WriteMany(2);
            await _world.PassAsync(seconds: 5);
        }

        await agent.StopAsync(kills: false);

        Assert.Equal([1], _world.AssertExact());
        Assert.InRange((_world.Clock.GetUtcNow() - _world.ReadTimelines()[0][0].First.Time).TotalSeconds, 40, 100);
    }

    [Fact]
    public async Task An_agent_without_a_retention_keeps_the_one_that_another_was_given()
    {
        var archive = _world.Options.Archive;
        _world.Options = _world.Options with { Archive = archive with { Retention = TimeSpan.FromDays(90) } };
        var first = await _world.StartAndCatchUpAsync();
        await _world.PassAsync(seconds: 5);
        await first.StopAsync(kills: false);
        var start = _world.ReadTimelines()[0][0].First;

        _world.Options = _world.Options with { Archive = archive };
        var second = await _world.StartAndCatchUpAsync();
        for (var round = 0; round < 3; round++)
        {
            _world.Clock.Jump(TimeSpan.FromDays(10));
            WriteMany(2);
            await _world.PassAsync(seconds: 30);
        }

        await second.StopAsync(kills: false);

        Assert.Equal(start, _world.ReadTimelines()[0][0].First);
        Assert.True(_world.Log.Has("the backup keeps 90 days"), _world.Log.All);
    }

    private void WriteMany(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Etcd.Put($"key{i % 7}", $"value {i}");
        }
    }

    private async Task RunAndKillAsync()
    {
        WriteMany(5);
        var agent = await _world.StartAndCatchUpAsync();
        WriteMany(5);
        await _world.CatchUpAsync(agent);
        await agent.StopAsync(kills: true);
    }
}
