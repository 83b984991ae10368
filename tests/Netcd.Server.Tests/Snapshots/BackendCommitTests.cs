using System.Buffers;
using System.Text;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.State;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;
using Netcd.Wire;

namespace Netcd.Server.Tests.Snapshots;

/// <summary>How a member keeps <c>member/snap/db</c> current and small, and serves values from it.</summary>
public sealed class BackendCommitTests
{
    private const string Db = "/data/member/snap/db";
    private const int Keys = 100;
    private const int ValueBytes = 20_000;

    private static MemberOptions Options => new() { Name = "default", DataDirectory = "/data", ServesV3 = true };

    /// <summary>With a cache for a quarter of the values.</summary>
    private static MemberOptions Small => Options with { Memory = new MemoryBudget(8 * MemoryBudget.MiB) };

    private readonly MemoryFileSystem _files = new();

    [Fact]
    public async Task A_clean_stop_leaves_every_key_in_the_file()
    {
        await using (var running = await RunningMember.StartAsync(_files, Options))
        {
            await PutAsync(running, "a", "1");
            await PutAsync(running, "b", "2");
            Assert.Equal(0, CountRevisions());
        }

        Assert.Equal(2, CountRevisions());
    }

    [Fact]
    public async Task A_write_reaches_the_file_within_a_second()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");

        await PassAsync(running, seconds: 1);

        Assert.Equal(1, CountRevisions());
    }

    [Fact]
    public async Task More_values_than_the_memory_holds_are_served_from_the_file_also_after_a_power_failure()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var hash = running.Member.V3.Store.Hash(revision: 0, out _);

        await using var restarted = await RunningMember.StartAsync(_files.Crash(CrashKind.LoseUnsynced, seed: 1), Small);

        Assert.InRange(running.Member.V3.Store.ReadSize().MemoryBytes, 1, Keys * ValueBytes / 10);
        Assert.All([running, restarted], member => Assert.Equal(ValueOf('a', 0), Read(Find(member, 0))));
        Assert.Equal(hash, restarted.Member.V3.Store.Hash(revision: 0, out _));
    }

    [Fact]
    public async Task The_hash_of_a_compaction_reads_no_value()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var store = running.Member.V3.Store;
        var expected = store.Hash(revision: 0, out _);
        await CompactAsync(running);
        var reads = 0;
        _files.OnRead = (_, _, _) => reads++;

        Assert.Equal((expected?.Hash, 0), (((MvccStore)store).RecordCompactionHash(previous: -1).Compute(), reads));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hash_stops_when_its_caller_has_left(bool isOfWholeFile)
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var image = await running.Member.V3.FreezeBackendAsync();
        using var left = new CancellationTokenSource();
        var readBytes = 0;
        _files.OnRead = (_, _, bytes) =>
        {
            readBytes += bytes;
            left.Cancel();
        };

        Assert.Throws<OperationCanceledException>(
            () => isOfWholeFile ? image.Hash(left.Token) : running.Member.V3.Store.Hash(revision: 0, out _, left.Token)?.Hash);
        Assert.InRange(readBytes, 1, Keys * ValueBytes / 10);
    }

    [Fact]
    public async Task The_file_shrinks_after_a_compaction_but_not_before_its_readers_are_gone()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var (pin, old) = (running.Member.V3.Store.PinValues(), Find(running, 0));
        await FillAsync(running, 'b');
        await CompactAsync(running);

        await PassAsync(running, seconds: 3);
        Assert.Equal((2 * Keys, ValueOf('a', 0)), (CountRevisions(), Read(old)));

        pin.Dispose();
        await PassAsync(running, seconds: 3);
        Assert.Equal((Keys, ValueOf('b', 0)), (CountRevisions(), Read(Find(running, 0))));
        Assert.InRange(_files.ReadAll(Db).Length, Keys * ValueBytes, Keys * ValueBytes * 3 / 2);
        Assert.True(Assert.Throws<ValueUnavailableException>(() => Read(old)).IsCompacted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_that_writes_are_about_to_fill_again_shrinks_only_on_request(bool isRequested)
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await FillAsync(running, 'a');
        await FillAsync(running, 'b');
        await CompactAsync(running);
        var shrinking = isRequested ? running.Member.V3.WaitForShrinkAsync(CancellationToken.None) : Task.CompletedTask;

        for (var key = 0; key < 8; key++)
        {
            await PutAsync(running, $"key {key}", ValueOf('c', key));
            await PassAsync(running, seconds: 1);
        }

        Assert.Equal(isRequested, _files.ReadAll(Db).Length < Keys * ValueBytes * 3 / 2);
        await PassAsync(running, seconds: 7);
        Assert.InRange(_files.ReadAll(Db).Length, Keys * ValueBytes, Keys * ValueBytes * 3 / 2);
        await running.TickUntilAsync(() => Task.FromResult(shrinking.IsCompleted));
    }

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(20, 3, 6)] // Steps begin at 0.8 MiB, the lowest rate.
    public async Task A_compaction_starts_with_small_steps_beside_a_slow_WAL(int syncMs, int ticksMin, int ticksMax)
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        for (var i = 0; i < 4_000; i++)
        {
            await PutAsync(running, i % 2 == 0 ? $"key {i}" : "overwritten", new string('v', 1_000));
        }

        await PassAsync(running, seconds: 1);
        var pin = running.Member.V3.Store.PinValues();
        await CompactAsync(running);
        await TickWithSyncAsync(running, syncMs);
        await TickWithSyncAsync(running, syncMs);

        pin.Dispose();
        var ticks = 0;
        for (; CountRevisions() > 2_001 && ticks <= ticksMax; ticks++)
        {
            await TickWithSyncAsync(running, syncMs);
        }

        Assert.InRange(ticks, ticksMin, ticksMax);
    }

    [Fact]
    public async Task The_wait_for_a_removal_ends_when_the_file_has_lost_the_revisions()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PutAsync(running, "a", "2");
        await PassAsync(running, seconds: 1);
        var pin = running.Member.V3.Store.PinValues();
        await CompactAsync(running);
        var removal = running.Member.V3.WaitForRemovalAsync(compacted: 3, CancellationToken.None);

        await PassAsync(running, seconds: 1);
        Assert.Equal((2, false), (CountRevisions(), removal.IsCompleted));

        pin.Dispose();
        await PassAsync(running, seconds: 1);
        Assert.Equal(1, CountRevisions());
        Assert.True(running.Member.V3.WaitForRemovalAsync(compacted: 3, CancellationToken.None).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_reader_that_never_ends_is_overtaken()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        using var pin = running.Member.V3.Store.PinValues();
        await FillAsync(running, 'b');
        await CompactAsync(running);
        await PassAsync(running, seconds: 1);

        running.Clock.Advance(TimeSpan.FromMinutes(14.5));
        await PassAsync(running, seconds: 1);
        Assert.Equal(0, running.Member.Guards.CountOf(Guard.SlowReader));
        running.Clock.Advance(TimeSpan.FromMinutes(0.5));
        await PassAsync(running, seconds: 3);

        Assert.Equal(1, running.Member.Guards.CountOf(Guard.SlowReader));
        Assert.Equal((Keys, 1), (CountRevisions(), running.Log.Count("although a slow range")));
    }

    [Fact]
    public async Task A_download_that_waits_for_its_client_is_whole_after_a_compaction()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var v3 = running.Member.V3;
        var values = v3.Store.PinValues().Tighten();
        var image = await v3.FreezeBackendAsync();
        var expected = new ArrayBufferWriter<byte>();
        image.Write(expected);
        var download = v3.CreateDownload(CancellationToken.None);
        await FillAsync(running, 'b');
        await CompactAsync(running);
        await PassAsync(running, seconds: 1);
        running.Clock.Advance(TimeSpan.FromMinutes(15));
        await PassAsync(running, seconds: 1);
        Assert.Equal(2 * Keys, CountRevisions());

        var writing = download.RunAsync(image, values);
        await Poll.UntilAsync("the compaction has run", CompactedAsync, () => $"{CountRevisions()} revisions");

        Assert.False(writing.IsCompleted);
        var received = await download.Parts.ReadAllAsync().ToListAsync();
        await writing;
        Assert.True(expected.WrittenSpan.SequenceEqual([.. received.SelectMany(static part => part)]));
        Assert.Equal(0, running.Log.Count("although a slow range"));
        Assert.DoesNotContain(_files.List(Path.GetDirectoryName(Db)!), static name => name.Contains("backup", StringComparison.Ordinal));

        async Task<object?> CompactedAsync()
        {
            await PassAsync(running, seconds: 1);
            return CountRevisions() == Keys ? running : null;
        }
    }

    [Fact]
    public async Task Another_process_reads_the_file_while_a_compaction_waits_and_notices_when_it_has_run()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var pin = running.Member.V3.Store.PinValues();
        await FillAsync(running, 'b');
        await CompactAsync(running);
        await PassAsync(running, seconds: 2);
        using var stored = StoredV3Data.Open(_files, Db);
        await FillAsync(running, 'c');

        var (keys, count) = (stored.Buckets.Single(static bucket => bucket.Name == "key"), 0);
        keys.Read((_, _) => count++);
        Assert.Equal(2 * Keys, count);

        pin.Dispose();
        await PassAsync(running, seconds: 3);
        Assert.Throws<BackendChangedException>(() => keys.Read(static (_, _) => { }));
    }

    [Fact]
    public async Task A_flipped_bit_fails_the_reads_of_its_key_and_the_next_start_with_file_and_offset()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await FillAsync(running, 'a');
        var offset = _files.ReadAll(Db).AsSpan().IndexOf(Encoding.ASCII.GetBytes(ValueOf('a', 1)));
        using (var file = _files.Open(Db, FileOpenMode.Edit))
        {
            file.Write(offset + 100, "c"u8);
        }

        var failure = Assert.Throws<ValueUnavailableException>(() => Read(Find(running, 1)));
        var refused = await Assert.ThrowsAsync<DataDirectoryException>(
            () => RunningMember.StartAsync(_files.Crash(CrashKind.KillProcess, seed: 1), Small));

        Assert.Matches($"{Db}.* is damaged between byte [0-9]+ and byte {offset + ValueBytes}", failure.Message);
        Assert.Equal((1, ValueOf('a', 2)), (running.Log.Count("cannot read the value"), Read(Find(running, 2))));
        Assert.StartsWith("is damaged between byte", refused.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_is_deleted_and_compacted_between_two_commits_stays_deleted()
    {
        await using var running = await RunningMember.StartAsync(_files, Small);
        await PutAsync(running, "key 0", "1");
        await PassAsync(running, seconds: 1);
        using var pin = running.Member.V3.Store.PinValues(); // So the old value stays in the file.
        await ProposeAsync(running, EntryKind.DeleteRange, writer => writer.Bytes(1, "key 0"u8));
        for (var i = 0; i < 400; i++)
        {
            await PutAsync(running, new string('k', 900), ""); // Fills whole blocks, which a sweep can free.
        }

        await CompactAsync(running);
        await PassAsync(running, seconds: 1);
        await using var restarted = await RunningMember.StartAsync(_files.Crash(CrashKind.KillProcess, seed: 1), Small);

        Assert.Equal(0, ((V3Result.Found)restarted.Member.V3.Store.Range(new RangeRequest(KeyRange.Of("key 0"u8.ToArray())))).Count);
    }

    [Fact]
    public async Task Without_v3_writes_the_file_is_not_rewritten()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PassAsync(running, seconds: 2);
        var written = _files.ReadAll(Db);

        await running.PutAsync("/v2", "1");
        await PassAsync(running, seconds: 3);
        await running.RestartAsync();
        await PassAsync(running, seconds: 3);

        Assert.Equal(written, _files.ReadAll(Db));
    }

    [Fact]
    public async Task A_failed_commit_is_logged_and_retried()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        _files.IsFull = true;
        await PassAsync(running, seconds: 2);
        Assert.Equal((1, 0), (running.Log.Count($"could not update {Db}"), CountRevisions()));
        Assert.Equal(ProposalResult.NoSpace, running.Member.Disk.BackendRefusal);
        Assert.False(await running.Member.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));

        _files.IsFull = false;
        await PassAsync(running, seconds: 2);

        Assert.False(running.Member.Disk.RejectsWrites);
        Assert.Equal(1, CountRevisions());
    }

    [Fact]
    public async Task A_forced_start_after_a_power_failure_keeps_the_log_up_to_the_last_commit()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PassAsync(running, seconds: 2);

        await using var forced = await RunningMember.StartAsync(
            _files.Crash(CrashKind.LoseUnsynced, seed: 1), Options with { ForceNewCluster = true });
        await PutAsync(forced, "b", "2");

        Assert.Equal(3, forced.Member.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_file_that_is_ahead_of_the_log_is_refused()
    {
        var other = new MemoryFileSystem();
        await using (var busy = await RunningMember.StartAsync(other, Options))
        {
            for (var i = 0; i < 10; i++)
            {
                await PutAsync(busy, "a", "1");
            }
        }

        await (await RunningMember.StartAsync(_files, Options)).DisposeAsync();
        _files.WriteAll(Db, other.ReadAll(Db));

        var refused = await Assert.ThrowsAsync<DataDirectoryException>(() => RunningMember.StartAsync(_files, Options));

        Assert.Equal(Db, refused.Path);
        Assert.StartsWith("is ahead of the log", refused.Problem, StringComparison.Ordinal);
        Assert.Equal(other.ReadAll(Db), _files.ReadAll(Db));
    }

    [Fact]
    public async Task An_index_that_is_ahead_without_any_data_skips_no_write()
    {
        await (await RunningMember.StartAsync(_files, Options)).DisposeAsync();
        BackendCheckpoint.Write(_files, Db, buckets: [], consistentIndex: 1000);

        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");

        Assert.Equal(2, running.Member.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_physical_compaction_overtakes_a_slow_reader_and_returns_only_without_the_revisions()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PutAsync(running, "a", "2");
        await PassAsync(running, seconds: 1);
        using var pin = running.Member.V3.Store.PinValues();
        await CompactAsync(running);

        var removal = running.Member.V3.WaitForRemovalAsync(compacted: 3, CancellationToken.None);
        await PassAsync(running, seconds: 5);

        Assert.Equal((1, true), (CountRevisions(), removal.IsCompleted));
    }

    [Fact]
    public async Task A_physical_compaction_returns_beside_a_snapshot_and_the_revisions_leave_after_it()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PutAsync(running, "a", "2");
        await PassAsync(running, seconds: 1);
        var pin = running.Member.V3.Store.PinValues().Tighten();
        await CompactAsync(running);

        var removal = running.Member.V3.WaitForRemovalAsync(compacted: 3, CancellationToken.None);
        await PassAsync(running, seconds: 4);
        Assert.Equal((2, true, 1), (CountRevisions(), removal.IsCompleted, running.Log.Count("because a snapshot is being read")));

        pin.Dispose();
        await PassAsync(running, seconds: 1);
        Assert.Equal((1, true), (CountRevisions(), await removal));
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 2)]
    [InlineData(false, true, 2)]
    public async Task A_defragmentation_overtakes_only_watchers_that_have_stopped_reading(bool isReading, bool hasList, int revisions)
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PutAsync(running, "a", "2");
        var (store, sentBytes) = (running.Member.V3.Store, 0L);
        using var feed = new ChangeFeed(store, bytesMax: 0, static () => { }) { CountSentBytes = () => isReading ? sentBytes++ : 0 };
        using var watch = feed.PinValues();
        using var list = hasList ? store.PinValues() : default;
        await PassAsync(running, seconds: 1);
        await CompactAsync(running);
        await PassAsync(running, seconds: 3);
        Assert.Equal(2, CountRevisions());

        var shrinking = running.Member.V3.WaitForShrinkAsync(CancellationToken.None);
        await PassAsync(running, seconds: 4);

        Assert.Equal((true, revisions), (shrinking.IsCompleted, CountRevisions()));
        Assert.Equal(revisions - 1, running.Log.Count("db still has what the compaction"));
    }

    private static async Task PutAsync(RunningMember running, string key, string value) => Assert.IsType<ProposalResult.V3Applied>(
        await running.Member.Proposals.ProposeRequestAsync(
            EntryKind.Put, V3ReplicationTests.Put(key, value), Encoding.UTF8.GetByteCount(value) + 1000, CancellationToken.None));

    private static string ValueOf(char letter, int key) => $"{letter}{key} ".PadRight(ValueBytes, letter);

    private static string Read(KeyRecord record) => Encoding.ASCII.GetString(record.ReadFields().Value);

    private static KeyRecord Find(RunningMember running, int key) =>
        ((V3Result.Found)running.Member.V3.Store.Range(new RangeRequest(KeyRange.Of(Encoding.ASCII.GetBytes($"key {key}"))))).Keys[0];

    private static async Task FillAsync(RunningMember running, char letter)
    {
        for (var key = 0; key < Keys; key++)
        {
            await PutAsync(running, $"key {key}", ValueOf(letter, key));
        }

        await PassAsync(running, seconds: 2);
    }

    private static Task CompactAsync(RunningMember running) =>
        ProposeAsync(running, EntryKind.Compaction, writer => writer.Varint(1, (ulong)running.Member.V3.Store.CurrentRevision));

    private static async Task ProposeAsync(RunningMember running, EntryKind kind, Action<ProtoWriter> write)
    {
        var request = new ArrayBufferWriter<byte>();
        write(new ProtoWriter(request));
        Assert.IsType<ProposalResult.V3Applied>(
            await running.Member.Proposals.ProposeRequestAsync(kind, request.WrittenMemory, int.MaxValue, CancellationToken.None));
    }

    /// <summary>Advances the clock tick by tick, and waits for what each of them starts.</summary>
    private static async Task PassAsync(RunningMember running, int seconds)
    {
        for (var tick = 0; tick < 10 * seconds; tick++)
        {
            running.Clock.Advance(Options.HeartbeatInterval);
            await SettleAsync(running);
        }
    }

    private static async Task SettleAsync(RunningMember running)
    {
        await running.Member.DrainInboxAsync();
        do
        {
            await running.Member.DrainInboxAsync(); // The first call may have run in the same iteration as the tick.
        }
        while (running.Member.IsSavingSnapshot);
    }

    /// <summary>Passes a tick in which a v2 write waits so long for the WAL.</summary>
    private async Task TickWithSyncAsync(RunningMember running, int syncMs)
    {
        Task put;
        using (var stall = new SyncStall(_files, suffix: ".wal"))
        {
            put = running.PutAsync("/v2", "1");
            await stall.Begun;
            running.Clock.Advance(TimeSpan.FromMilliseconds(syncMs));
        }

        await put;
        running.Clock.Advance(Options.HeartbeatInterval - TimeSpan.FromMilliseconds(syncMs));
        await SettleAsync(running);
    }

    private int CountRevisions()
    {
        var count = 0;
        BackendCheckpoint.Read(_files, Db, ["key"], (_, _, _) => count++);
        return count;
    }
}
