using System.Collections.Concurrent;
using System.Text;
using System.Threading.Channels;
using Netcd.Mvcc.Commands;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Reading;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup;

/// <summary>Tests the continuous backup with an object store that is damaged, slow, full or shared.</summary>
public sealed class BackupFaultTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private ArchiveOptions Archive => new(_directory.Child("backup"));

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_damaged_newest_segment_costs_only_its_own_moments()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await PutAndWaitAsync(run, "kept");
        var (kept, lastKept) = (await run.DescribeAsync(), run.Store.Objects.List("log/", after: "")[^1]);
        await PutAndWaitAsync(run, "lost");
        await run.Cluster.StopAsync("a");
        var damaged = run.Store.Objects.List("log/", lastKept).ToList();
        damaged.ForEach(Damage);

        var faults = new List<string>();
        var history = ArchiveSpan.Read(run.Store, run.Store.ListBases(), faults.Add);
        Assert.Contains($"{damaged[0]} is damaged", Assert.Single(faults), StringComparison.Ordinal);
        Assert.Equal(kept, run.Restore(new() { Revision = 2 }, history));
        Assert.Equal(kept, run.Restore(new() { Time = history[0].Last.Time }, history));
        Assert.All(
            [new(), new PointInTime { Time = history[0].Last.Time.AddSeconds(1) }],
            later => Assert.Contains(
                faults[0], Assert.Throws<ArchiveException>(() => run.Restore(later, history)).Message, StringComparison.Ordinal));

        await run.Cluster.RestartAsync("a");
        await run.Cluster.PublishedAsync();
        await PutAndWaitAsync(run, "later");
        history = run.ReadSpans();
        Assert.Equal((2, history[0].Chain.History), (history.Count, history[1].Chain.History));
        Assert.Equal((kept, await run.DescribeAsync()), (run.Restore(new() { Revision = 2 }, history), run.Restore(new(), history)));
    }

    [Fact]
    public async Task A_damaged_older_segment_names_a_moment_that_restores()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await PutAndWaitAsync(run, "kept");
        var (kept, last, lastKept) = (await run.DescribeAsync(), run.ReadSpans()[0].Last, run.Store.Objects.List("log/", after: "")[^1]);
        run.Cluster.Clock.Jump(TimeSpan.FromSeconds(1));
        await PutAndWaitAsync(run, "lost");
        await PutAndWaitAsync(run, "later");
        Damage(run.Store.Objects.List("log/", lastKept)[0]);

        var refusal = Assert.Throws<ArchiveException>(() => run.Restore(new(), run.ReadSpans()));

        Assert.EndsWith($"is {last}: --at {last.TimeText} restores it.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(kept, run.Restore(new() { Time = last.Time }, run.ReadSpans()));
        Assert.Throws<ArchiveException>(() => run.Restore(new() { Time = last.Time.AddMilliseconds(1) }, run.ReadSpans()));
    }

    [Fact]
    public async Task Writes_leave_memory_only_once_the_backup_has_them_and_the_next_writer_leaves_no_gap()
    {
        string[] names = ["a", "b", "c"];
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, names);
        var writer = await run.Cluster.LeaderAsync();
        run.IsDown = true;
        AnnounceProgress();
        await run.OverflowAsync();
        await run.UntilAsync("all keep the writes", () => run.Cluster.Members.All(static one => one.ArchiveStatus!.TailBytes > 5 << 20));

        run.IsDown = false;
        await run.UntilAsync("all free the writes", () =>
        {
            AnnounceProgress();
            return run.Cluster.Members.All(static one => one.ArchiveStatus!.TailBytes <= 4 << 20);
        });

        await run.Cluster.StopAsync(names.Single(name => run.Cluster[name] == writer));
        await PutAndWaitAsync(run, "later");
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), [Assert.Single(run.ReadSpans())]));

        void AnnounceProgress() => run.Cluster.Network.Status = Encoding.UTF8.GetBytes($$"""
            {"v3Revision":1,"historyId":"0-0","answeredBy":"{{writer.Id}}","backup":"{{writer.BackupAnnouncement}}",
             "backupIndex":{{writer.BackupIndex}}}
            """);
    }

    [Fact]
    public async Task A_member_that_starts_on_a_chain_with_a_lost_segment_saves_a_new_base()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await PutAndWaitAsync(run, "lost");
        var lost = run.Store.Objects.List("log/", after: "")[^1];
        await PutAndWaitAsync(run, "later");
        await run.Cluster.StopAsync("a");
        run.Store.Objects.Delete(lost);

        await run.Cluster.RestartAsync("a");
        await run.Cluster.PublishedAsync();
        await run.UntilAsync("it has healed", () => run.Cluster["a"].ArchiveStatus is { Losses: 1, NeedsBase: false, Damage: null }
            && run.ReadSpans() is [{ Bases.Count: 2 }]);
        await PutAndWaitAsync(run, "last");

        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), run.ReadSpans()));
        Assert.Equal(1, run.Log.Count("the backup needs a new base"));
    }

    [Fact]
    public async Task A_member_reads_a_base_after_a_day_and_replaces_it_if_it_is_damaged()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await run.Cluster.StopAsync("a");
        run.Cluster.Clock.Jump(TimeSpan.FromDays(1));
        run.BeforeCreate = name =>
        {
            if (name.StartsWith("bases/", StringComparison.Ordinal) && run.Store.ListBases() is [_])
            {
                Damage(BaseName.Parse(name)!.Value.PartName(0)); // That of the new day.
            }
        };

        await run.Cluster.RestartAsync("a");
        await run.UntilAsync("it has healed", () => run.Store.ListBases().Count == 3
            && run.Cluster["a"].ArchiveStatus is { LastReadingMs: > 0, NeedsBase: false, Damage: not null });

        Assert.Contains("checksum does not match", run.Cluster["a"].ArchiveStatus!.Damage, StringComparison.Ordinal);
        await PutAndWaitAsync(run, "last");
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), [run.ReadSpans()[0] with { Bases = [run.Store.ListBases()[2]] }]));
    }

    [Fact]
    public async Task An_emptied_store_gets_a_new_base()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");

        await PutAndWaitAsync(run, "a");
        Directory.Move(Archive.Url, _directory.Child("gone"));

        await run.PutAsync("b", "1");
        await run.WaitForArchiveAsync();

        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), run.ReadSpans()));
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(1)]
    public async Task The_forced_member_of_a_clone_does_not_continue_the_history_of_the_original(ulong snapshotCount)
    {
        // After a snapshot, the restarted writer has the original's last entry only in its WAL.
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { BridgeTimeout = TimeSpan.Zero },
            options => options with { SnapshotCount = snapshotCount }, "a");
        var cluster = run.Cluster;
        await PutAndWaitAsync(run, "original");
        await cluster.StopAsync("a");
        var (original, state) = (run.ReadSpans()[0].Chain, run.Restore(new(), run.ReadSpans()));

        run.IsDown = true;
        await cluster.StartAsync("a", static options => options with { ForceNewCluster = true });
        await run.PutAsync("clone", "1");
        await cluster.StopAsync("a");
        await cluster.StartAsync("a", static options => options with { ForceNewCluster = false });
        await run.PutAsync("clone", "2");

        run.IsDown = false;
        await run.WaitForArchiveAsync();

        var timelines = run.ReadSpans().ToLookup(span => span.Chain.History == original.History);
        Assert.Equal(state, run.Restore(new(), [.. timelines[true]]));
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), [.. timelines[false]]));
    }

    [Fact]
    public async Task A_time_that_has_expired_in_a_history_is_not_taken_from_an_older_one()
    {
        DateTimeOffset early;
        await using (var first = await ArchivedCluster.StartAsync(Archive, static options => options, "a"))
        {
            // With the test's clock, two clusters have the same request IDs. The second has fewer entries in this term.
            await first.PutAsync("first", "1");
            await PutAndWaitAsync(first, "first");
            early = first.Cluster.Clock.GetUtcNow();
        }

        await using var run = await ArchivedCluster.StartAsync(
            Archive with { Retention = TimeSpan.FromHours(1) }, ArchivedCluster.WithShortTail, isDown: true, "a");
        run.Cluster.Clock.Jump(TimeSpan.FromMinutes(1));
        await run.PutAsync("second", "1");
        await run.Cluster.StopAsync("a"); // The next search has the new time.
        run.IsDown = false;
        await run.Cluster.RestartAsync("a");
        await PutAndWaitAsync(run, "second");
        var (older, oldest, expired) = (run.Store.ListBases()[0], run.Store.ListBases()[^1], run.Cluster.Clock.GetUtcNow());

        // After a gap, the retention deletes the whole first chain.
        run.IsDown = true;
        run.Cluster.Clock.Jump(TimeSpan.FromMinutes(1));
        await run.OverflowAsync();
        run.IsDown = false;
        await run.WaitForArchiveAsync();
        await ExpireAsync(run, oldest);

        Assert.Equal(older.Chain, Find(new() { Time = early }).Chain);
        Assert.Contains(
            "does not go back to", Assert.Throws<ArchiveException>(() => Find(new() { Time = expired })).Message, StringComparison.Ordinal);

        ArchiveSpan Find(PointInTime moment) => moment.FindIn(new TimelineList(run.Store).Read(new TimelineChoice.AtThatTime(moment)));
    }

    [Fact]
    public async Task Of_two_histories_that_were_written_at_the_same_time_none_is_chosen_until_one_is_dismissed()
    {
        await using var original = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await PutAndWaitAsync(original, "original");
        var own = original.Store.ListBases()[0].Chain;
        await using (var drill = await ArchivedCluster.StartAsync(Archive, static options => options, isDown: true, "b"))
        {
            await drill.Cluster.StopAsync("b");
            drill.Cluster.Clock.Jump(TimeSpan.FromMinutes(10));
            drill.IsDown = false;
            await drill.Cluster.RestartAsync("b");
            await drill.PutAsync("drill", "1");
            await PutAndWaitAsync(drill, "drill");
        }

        var duringDrill = original.ReadSpans()[^1].Last.Time;
        Assert.NotEqual(own, Choose(new()));

        new LeftTimelines(original.Store).Dismiss(own.TimelineId); // The copy does not need it, but it keeps running.
        original.Cluster.Clock.Jump(TimeSpan.FromHours(1));
        await PutAndWaitAsync(original, "later");

        Assert.Contains("archive dismiss", Assert.Throws<ArchiveException>(() => Choose(new())).Message, StringComparison.Ordinal);
        Assert.Throws<ArchiveException>(() => Choose(new() { Time = duringDrill }));
        Assert.Equal(own, Choose(new() { Time = duringDrill - TimeSpan.FromMinutes(5) }));

        new LeftTimelines(original.Store).Dismiss(original.Store.ListBases().First(name => name.Chain != own).Chain.TimelineId);

        Assert.Equal(own, Choose(new()));
        Assert.Equal(own, Choose(new() { Time = duringDrill }));

        ChainName Choose(PointInTime moment) => new TimelineList(original.Store).Read(new TimelineChoice.AtThatTime(moment))[0].Chain;
    }

    [Fact]
    public async Task A_new_key_keeps_the_history_and_what_the_old_one_sealed_expires()
    {
        var (oldKey, newKey) = (new string('a', 64), new string('b', 64));
        var archive = Archive with { KeyFile = KeyFile("old", oldKey), Retention = TimeSpan.FromHours(1) };
        await using var run = await ArchivedCluster.StartAsync(archive, static options => options, "a");
        await PutAndWaitAsync(run, "old");
        var (state, old) = (await run.DescribeAsync(), run.Store.ListBases()[0]);
        await run.Cluster.StopAsync("a");
        KeyFile("old", newKey);
        await run.Cluster.RestartAsync("a");
        await run.PutAsync("new", "1");
        await run.PutAsync("new", "2");
        using var current = ArchiveStore.Open(archive, run.Cluster.Clock);
        await run.UntilAsync("the new key has the last write", () =>
            current.ListBases().Count > 1 && ArchiveSpan.Read(current, current.ListBases())[^1].Last.Revision == 4);

        var span = Assert.Single(ArchiveSpan.Read(current, current.ListBases(), Assert.Fail));
        Assert.Equal(old.Chain.History, span.Chain.History);
        Assert.Contains(
            "add it to --backup-key-file", Assert.Throws<ArchiveException>(() => new PointInTime { Revision = 1 }.FindIn([span])).Message,
            StringComparison.Ordinal);

        // The old key alone must not pass its last point in time off as the latest.
        Assert.Equal(state, run.Restore(new() { Time = run.ReadSpans()[0].Last.Time }, run.ReadSpans()));
        Assert.Throws<ArchiveException>(() => run.Restore(new(), run.ReadSpans()));
        using var both = ArchiveStore.Open(archive with { KeyFile = KeyFile("both", $"{newKey}\r\n{oldKey}\r\n") }, run.Cluster.Clock);
        Assert.Equal(2, ArchiveSpan.Read(both, both.ListBases(), Assert.Fail).Count);

        await ExpireAsync(run, old);
        await run.UntilAsync("the old segments are gone", () => current.Objects.List(LogSegmentName.FolderOf(old.Chain), after: "") is []);

        string KeyFile(string name, string text)
        {
            File.WriteAllText(_directory.Child(name), text);
            return _directory.Child(name);
        }
    }

    [Fact]
    public async Task A_damaged_base_is_replaced_by_an_earlier_one()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive with { SegmentsPerBase = 1 }, static options => options, "a");
        await PutAndWaitForBaseAsync(run);
        var (state, newest) = (await run.DescribeAsync(), run.Store.ListBases()[^1]);

        Assert.All([newest.PartName(1), newest.ManifestName], name =>
        {
            Damage(name);
            Assert.Equal(state, run.Restore(new(), run.ReadSpans()));
        });
    }

    [Fact]
    public async Task A_cluster_that_cannot_disprove_the_history_of_one_with_its_id_leaves_it_alone()
    {
        IReadOnlyList<string> others;
        await using (var first = await ArchivedCluster.StartAsync(Archive, static options => options, "a"))
        {
            var chain = first.ReadSpans()[0].Chain;
            var unfinished = new BaseName(chain with { History = ~chain.History }, Index: 1, TakenMs: 1);
            first.Store.Objects.TryCreate(unfinished.PartName(0), new byte[1]);
            others = first.Store.Objects.List("", after: "");
        }

        await using var run = await ArchivedCluster.StartAsync(
            Archive with { SegmentsPerBase = 1, Retention = TimeSpan.FromHours(1) }, ArchivedCluster.WithShortTail, isDown: true, "a");
        await run.OverflowAsync();
        run.IsDown = false;
        await run.WaitForArchiveAsync();
        var oldest = run.Store.ListBases().MaxBy(static name => name.Index);
        await PutAndWaitForBaseAsync(run);
        await ExpireAsync(run, oldest);

        Assert.All(others, name => Assert.NotNull(run.Store.Objects.Read(name)));
        Assert.True(run.Log.Has("may be another cluster's"), run.Log.All);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_retention_runs_while_every_base_fails(bool isAfterGap)
    {
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { SegmentsPerBase = 1, Retention = TimeSpan.FromHours(1) }, ArchivedCluster.WithShortTail, "a");
        var (oldest, refusals) = (run.Store.ListBases()[0], 0);
        await PutAndWaitForBaseAsync(run);
        run.BeforeCreate = name =>
        {
            if (isAfterGap || IsPart(name))
            {
                Interlocked.Add(ref refusals, IsSegment(name) ? 0 : 1);
                throw new IOException("The store is full.");
            }
        };
        await (isAfterGap ? run.OverflowAsync() : run.PutAsync("a", "later"));
        await run.UntilAsync("a base or its claim fails", () => Volatile.Read(ref refusals) > 0);

        await ExpireAsync(run, oldest);

        Assert.NotEmpty(run.Store.ListBases());
    }

    [Fact]
    public async Task A_slow_base_outlasts_a_compaction_and_a_failed_part()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive with { SegmentsPerBase = 1 }, static options => options, "a");
        await PutAndWaitForBaseAsync(run);
        using var parts = new PartGate(run);
        await run.PutAsync("large", new string('a', 100_000));
        var name = await parts.WaitForAsync(attempts: 1);
        var state = await run.DescribeAsync();
        run.Cluster.Clock.Jump(TimeSpan.FromMinutes(2));
        parts.Pass(fails: false);
        await parts.WaitForAsync(attempts: 2);

        await run.PutAsync("large", "small");
        await run.ProposeAsync(EntryEnvelope.Decode(V3CommandCodec.EncodeCompaction(requestId: 0, revision: 4)));
        await run.Cluster.TickAsync(30);
        run.Cluster.Clock.Jump(TimeSpan.FromHours(1));
        await run.Cluster.TickAsync(30);
        Assert.Single(SpoolsOf(run));
        parts.Pass(fails: true);
        await parts.WaitForAsync(attempts: 3);
        parts.Dispose();

        await run.UntilAsync("the base is complete", () => run.Store.ListBases().Contains(name) && SpoolsOf(run) is []);
        Assert.False(run.Log.Has("a slow range, watch or snapshot"), run.Log.All);
        Assert.Equal(state, run.Restore(new() { Revision = 3 }, ArchiveSpan.Read(run.Store, [name])));

        static string[] SpoolsOf(ArchivedCluster run) =>
            [.. run.Cluster.DiskOf("a").List("/data/member/snap").Where(static file => file.Contains("backup", StringComparison.Ordinal))];
    }

    [Fact]
    public async Task A_first_base_is_finished_although_the_writes_after_it_are_dropped()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, ArchivedCluster.WithShortTail, isDown: true, "a");
        using var parts = new PartGate(run) { RefusesSegments = true };
        run.IsDown = false;
        var name = await parts.WaitForAsync(attempts: 1);
        await run.OverflowAsync();
        await run.OverflowAsync();
        parts.Dispose();

        await run.WaitForArchiveAsync();

        Assert.Contains(name, run.Store.ListBases());
    }

    [Fact]
    public async Task A_leader_that_has_just_received_a_snapshot_leaves_no_gap()
    {
        string[] names = ["a", "b", "c"];
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { BridgeTimeout = TimeSpan.FromHours(1) },
            static options => options with { SnapshotCount = 5, SnapshotCatchUpEntries = 1 }, names);
        var (cluster, leader) = (run.Cluster, await run.Cluster.LeaderAsync());
        var next = names.First(name => cluster[name] != leader);
        run.IsDown = true;
        await cluster.StopAsync(next);
        for (var i = 0; i < 30; i++)
        {
            await run.PutAsync("a", $"{i}");
            await cluster.TickAsync(1);
        }

        await cluster.RestartAsync(next);
        await cluster.PublishedAsync();
        await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(cluster[next].Id));
        await cluster.TickUntilAsync(() => cluster.FindLeader() == cluster[next], "the new leader");
        await run.PutAsync("a", "last");
        run.IsDown = false;
        await run.WaitForArchiveAsync();

        Assert.Single(run.ReadSpans());
        Assert.InRange(run.Verify(), 31, int.MaxValue);
    }

    [Fact]
    public async Task A_member_that_does_not_see_the_writers_objects_says_so()
    {
        await using var run = await ArchivedCluster.StartAsync(
            Archive,
            options => options.Name != "c" ? options : options with
            {
                Archive = options.Archive! with { Url = _directory.Child("local") },
                AvoidsLeadership = true,
            },
            "a", "b", "c");
        var writer = await run.Cluster.LeaderAsync();
        run.Cluster.Network.Status = Encoding.UTF8.GetBytes(
            $$"""{"v3Revision":1,"historyId":"0-0","answeredBy":"{{writer.Id}}","backup":"{{writer.BackupAnnouncement}}"}""");

        await run.UntilAsync("c warns", () => run.Cluster["c"].ArchiveStatus!.IsApart);

        Assert.Equal(1, run.Log.Count("is not at this member's --backup-url"));
    }

    [Fact]
    public async Task A_follower_that_cannot_reach_the_store_says_so_until_it_can()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a", "b");
        var leader = await run.Cluster.LeaderAsync();
        var follower = run.Cluster.Members.Single(member => member != leader);

        run.IsDown = true;
        await run.UntilAsync("it notices", () => follower.ArchiveStatus!.IsUnreachable);
        run.IsDown = false;
        await run.UntilAsync("it works again", () => !follower.ArchiveStatus!.IsUnreachable);

        Assert.Equal(1, run.Log.Count("so the backup would stop if it became the leader: The store is down."));
    }

    [Fact]
    public async Task A_follower_that_may_only_read_says_so_until_it_may_write_and_leaves_no_object()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, isDown: false);
        var refusals = 0;
        run.BeforeCreate = name =>
        {
            if (name.StartsWith(ArchiveStore.ProbeFolder, StringComparison.Ordinal))
            {
                Interlocked.Increment(ref refusals);
                throw new IOException("403 AccessDenied");
            }
        };
        string[] names = ["a", "b"];
        foreach (var name in names)
        {
            await run.Cluster.StartAsync(
                name, options => options with { InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] });
        }

        await run.UntilAsync(
            "it notices, and tries again",
            () => Volatile.Read(ref refusals) > 1 && run.Cluster.Members.Any(static member => member.ArchiveStatus!.IsUnreachable));
        run.BeforeCreate = null;
        await run.UntilAsync("it works again", () => run.Cluster.Members.All(static member => !member.ArchiveStatus!.IsUnreachable));

        Assert.Empty(run.Store.Objects.List(ArchiveStore.ProbeFolder, after: ""));
    }

    [Fact]
    public async Task A_writer_whose_assertion_fails_says_so_and_begins_anew()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        var continued = run.Log.Count("Information 3950");
        run.BeforeCreate = name =>
        {
            run.BeforeCreate = null;
            throw new InvariantViolatedException(name);
        };

        await PutAndWaitAsync(run, "a");

        Assert.Equal(1, run.Log.Count("has met a bug"));
        Assert.True(run.Log.Count("Information 3950") > continued, run.Log.All);
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), run.ReadSpans()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_console_names_the_command_that_reads_deleted_objects(bool keepsDeleted)
    {
        using var versions = ArchiveStore.Open(new ArchiveOptions($"{Archive.Url}-versions"));
        if (keepsDeleted)
        {
            versions.Objects.TryCreate($"{ArchiveStore.PartFolder}deleted", new byte[1]);
        }

        await using var run = await ArchivedCluster.StartAsync(Archive, WithVersions, "a");

        var failure = await Assert.ThrowsAsync<ArchiveException>(
            () => run.Cluster["a"].V3.Archived!.ReadAsync(DateTimeOffset.UnixEpoch, [0], [0], CancellationToken.None));

        Assert.Equal(keepsDeleted, failure.Message.Contains("netcdctl undo --include-deleted", StringComparison.Ordinal));

        MemberOptions WithVersions(MemberOptions options) => options with
        {
            Archive = options.Archive! with
            {
                OpenBucket = url => url.IncludesDeleted ? versions.Objects : options.Archive.OpenBucket(url),
            },
        };
    }

    [Fact]
    public async Task The_backup_goes_on_when_all_that_it_has_is_in_an_archive_tier()
    {
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        await PutAndWaitAsync(run, "old");
        await run.Cluster.StopAsync("a");
        var old = run.Store.Objects.List("", after: "");
        run.IsCold = name => old.Contains(name) || WriterClaim.Parse(name) is not null;

        await run.Cluster.RestartAsync("a");
        await PutAndWaitAsync(run, "new");

        Assert.Equal(2, run.ReadSpans().Count);
        Assert.Equal(await run.DescribeAsync(), run.Restore(new(), run.ReadSpans()));

        using var tiered = ArchiveStore.Open(run.Cluster.OptionsOf("a").Archive!, run.Cluster.Clock);
        var refusal = Assert.ThrowsAny<IOException>(() => RestoreOldest());
        Assert.Contains("move it to an online tier", refusal.Message, StringComparison.Ordinal);
        run.IsCold = null;
        Assert.Equal(2, RestoreOldest());

        long RestoreOldest()
        {
            using var replay = ArchiveReplay.Open(tiered, run.ReadSpans()[0], new(), _directory.Path, static _ => { });
            return replay.V3Store.CurrentRevision;
        }
    }

    [Fact]
    public async Task An_idle_cluster_needs_no_object_for_ever()
    {
        await using var run = await ArchivedCluster.StartAsync(
            Archive with { Retention = TimeSpan.FromHours(1) }, static options => options, "a");
        await PutAndWaitAsync(run, "a");
        string[] folders = [ArchiveStore.PartFolder, ArchiveStore.LogFolder];
        var old = folders.SelectMany(folder => run.Store.Objects.List(folder, after: "")).ToList();

        await run.UntilAsync("all old parts and segments are gone", () =>
        {
            run.Cluster.Clock.Jump(TimeSpan.FromMinutes(20));
            return !old.Exists(name => File.Exists(Path.Combine(Archive.Url, name)));
        });
        var state = await run.DescribeAsync();
        await run.Cluster.StopAsync("a");

        Assert.Equal(state, run.Restore(new(), run.ReadSpans()));
        run.Verify();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_clean_stop_during_a_trial_uploads_the_last_write_or_warns(bool isDown)
    {
        const string Warning = "the backup lacks its last writes";
        await using var run = await ArchivedCluster.StartAsync(Archive, static options => options, "a");
        run.IsDown = true; // So it cannot release its claim, as in a crash.
        await run.Cluster.StopAsync("a");
        run.IsDown = isDown;
        var warnings = run.Log.Count(Warning);
        await run.Cluster.StartAsync(
            "a", static options => options with { Archive = options.Archive! with { UploadInterval = TimeSpan.FromSeconds(2) } });
        await run.Cluster.PublishedAsync();
        await run.PutAsync("last", "1");
        var state = await run.DescribeAsync();

        await run.Cluster.StopAsync("a");

        Assert.Equal((isDown, isDown), (run.Restore(new(), run.ReadSpans()) != state, run.Log.Count(Warning) > warnings));
        Assert.Equal(isDown ? 0 : 1, run.Log.Count("to upload the last writes to the backup"));
    }

    private static bool IsPart(string name) => name.StartsWith(ArchiveStore.PartFolder, StringComparison.Ordinal);

    private static bool IsSegment(string name) => LogSegmentName.Parse(name) is not null;

    private static async Task PutAndWaitAsync(ArchivedCluster run, string key)
    {
        await run.PutAsync(key, "1");
        await run.WaitForArchiveAsync();
    }

    private static async Task PutAndWaitForBaseAsync(ArchivedCluster run)
    {
        await PutAndWaitAsync(run, "a");
        var revision = run.Cluster["a"].V3.Store.CurrentRevision;
        await run.UntilAsync(
            "a base has the write", () => run.Store.ListBases().Any(name => run.Store.ReadManifest(name).Point.Revision == revision));
    }

    private static Task ExpireAsync(ArchivedCluster run, BaseName name)
    {
        run.Cluster.Clock.Jump(TimeSpan.FromHours(2));
        return run.UntilAsync("the old base is gone", () => run.Store.Objects.List(name.PartFolder, after: "") is []);
    }

    private void Damage(string name) => File.AppendAllText(Path.Combine(Archive.Url, name), "x");

    /// <summary>From the next base on, holds back each upload of a part until the test lets it pass or disposes of the gate.</summary>
    private sealed class PartGate : IDisposable
    {
        private readonly ArchivedCluster _run;
        private readonly Channel<bool> _passes = Channel.CreateUnbounded<bool>(new() { AllowSynchronousContinuations = true });
        private readonly ConcurrentQueue<string> _attempts = [];

        public PartGate(ArchivedCluster run)
        {
            _run = run;
            run.BeforeCreate = name =>
            {
                var isHeld = IsPart(name) && (!_attempts.IsEmpty || name.EndsWith("/00000000", StringComparison.Ordinal));
                if (isHeld)
                {
                    _attempts.Enqueue(name);
                    TestLoop.Block(_passes.Reader.WaitToReadAsync().AsTask());
                }

                if (isHeld ? _passes.Reader.TryRead(out var fails) && fails : RefusesSegments && IsSegment(name))
                {
                    throw new IOException("The link is down.");
                }
            };
        }

        public bool RefusesSegments { get; init; }

        public async Task<BaseName> WaitForAsync(int attempts)
        {
            await _run.UntilAsync($"upload {attempts} of a part", () => _attempts.Count >= attempts);
            return BaseName.Parse(_attempts.First())!.Value;
        }

        public void Pass(bool fails) => _passes.Writer.TryWrite(fails);

        public void Dispose()
        {
            _run.BeforeCreate = null;
            _passes.Writer.TryComplete();
        }
    }
}
