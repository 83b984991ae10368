using System.Text;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.State;
using Netcd.TestKit.Files;
using static Netcd.Server.Tests.Repair.SingleMember;

namespace Netcd.Server.Tests.Startup;

/// <summary>A start takes the keys from the saved index, which is only a cache.</summary>
public sealed class SavedIndexTests
{
    private const string Index = "/data/member/index";
    private const int KeyCount = 400;
    private const int FixedBytesMax = 64 * 1024;

    private static readonly MemberOptions Indexed = new()
    {
        Name = "default",
        DataDirectory = "/data",
        ServesV3 = true,
        Memory = new MemoryBudget(1024 * MemoryBudget.MiB) { ValueCacheBytes = 0, UnindexedBytesMax = 0 },
    };

    [Theory]
    [InlineData(3_500)]
    [InlineData(14_000)]
    public async Task A_start_after_a_power_cut_reads_no_value_even_for_the_initial_corruption_check(int valueBytes)
    {
        var (files, content) = await FillAsync(valueBytes);

        var (loaded, reads, bytes) = await StartAsync(files, Indexed with { CorruptionChecks = new() { ChecksAtStart = true } });

        Assert.Equal(content, loaded);
        Assert.InRange(reads, 1, 20); // The meta pages, the root and the small buckets.
        Assert.InRange(bytes, 1, FixedBytesMax);
        Assert.InRange(files.ReadAll(Index).Length, 1, 100 * KeyCount);
    }

    [Fact]
    public async Task An_index_from_before_writes_and_a_compaction_serves_the_leaves_that_have_not_changed()
    {
        var (files, _) = await FillAsync(valueBytes: 14_000);
        var stale = files.ReadAll(Index);
        string content;
        await using (var running = await RunningMember.StartAsync(files, Indexed))
        {
            for (var key = 0; key < KeyCount; key += 80) // In every branch.
            {
                await PutAsync(running, $"k{key}", ValueOf(-key));
            }

            await CompactAsync(running);
            await PassAsync(running, seconds: 2);
            content = Describe(running);
        }

        files.WriteAll(Index, stale);
        var (loaded, _, bytes) = await StartAsync(files, Indexed);

        Assert.Equal(content, loaded);
        Assert.InRange(bytes, 1, files.ReadAll(Db).Length / 8);
    }

    [Fact]
    public async Task An_index_that_is_damaged_missing_or_of_other_data_changes_nothing_and_is_rebuilt()
    {
        var (original, content) = await FillAsync(valueBytes: 3_500);
        var (other, _) = await FillAsync(valueBytes: 3_501);
        var length = original.ReadAll(Index).Length;
        Action<MemoryFileSystem>[] harms =
        [
            static files => files.DeleteFile(Index),
            static files => Write(files, Index, offset: 9, "?!"u8),
            static files => Flip(files, Index, "k123"),
            static files => files.BreakSector(Index, offset: 2048),
            files => files.WriteAll(Index, files.ReadAll(Index).AsSpan(0, length / 2)),
            files => files.WriteAll(Index, other.ReadAll(Index)),
        ];
        foreach (var harm in harms)
        {
            var files = original.Crash(CrashKind.KillProcess, seed: 0);
            harm(files);

            var first = await StartAsync(files, Indexed);
            var second = await StartAsync(files, Indexed);

            Assert.Equal((content, content), (first.Content, second.Content));
            Assert.InRange(second.Bytes, 1, Math.Min(first.Bytes - 1, FixedBytesMax));
        }
    }

    [Fact]
    public async Task A_damaged_value_that_the_start_has_skipped_is_found_in_the_background_and_never_served()
    {
        var (files, _) = await FillAsync(valueBytes: 3_500);
        Flip(files, Db, "<value 7>");
        await using var running = await RunningMember.StartAsync(files, Indexed);
        Assert.Empty(running.Member.Damage.List());

        await running.TickUntilAsync(() => Task.FromResult(!running.Member.Scrubber.HasUncheckedData));

        var damage = Assert.Single(running.Member.Damage.List());
        Assert.Equal((DamagedPart.Backend, "k7"), (damage.Part, Encoding.ASCII.GetString(Assert.Single(damage.Keys))));
        Assert.Throws<ValueUnavailableException>(() => Read(running, "k7"));
    }

    [Fact]
    public async Task Without_periodic_scrubs_a_start_reads_all_values_and_no_scrub_follows()
    {
        var (files, _) = await FillAsync(valueBytes: 3_500);
        var options = Indexed with { ScrubInterval = null };

        var (_, _, bytes) = await StartAsync(files, options);
        await using var running = await RunningMember.StartAsync(files, options);

        Assert.True(bytes > 3_500 * KeyCount / 2, $"The start read only {bytes} bytes.");
        Assert.False(running.Member.Scrubber.HasUncheckedData);
    }

    [Fact]
    public async Task The_index_shrinks_with_the_store_and_gives_way_on_a_nearly_full_disk()
    {
        var (files, _) = await FillAsync(valueBytes: 3_500);
        var length = files.ReadAll(Index).Length;
        await using var running = await RunningMember.StartAsync(files, Indexed);
        for (var key = 0; key < KeyCount; key++)
        {
            await PutAsync(running, $"k{key}", "short");
        }

        await PassAsync(running, seconds: 1);
        await CompactAsync(running);
        await PassAsync(running, seconds: 2);
        Assert.InRange(files.ReadAll(Index).Length, 1, 2.5 * length); // Twice its content, which now has the values.

        files.ReportedFreeBytes = 100 * MemoryBudget.MiB;
        await PutAsync(running, "last", "1");
        await PassAsync(running, seconds: 1);
        Assert.False(files.FileExists(Index));
        Assert.True(running.Log.Has("the disk has less than 256 MiB free"), running.Log.All);
    }

    [Fact]
    public async Task An_index_that_has_given_way_returns_only_when_the_disk_has_more_room_than_it_has_freed()
    {
        var (files, _) = await FillAsync(valueBytes: 3_500);
        var length = files.ReadAll(Index).Length;
        await using var running = await RunningMember.StartAsync(files, Indexed);
        files.ReportedFreeBytes = (256 * MemoryBudget.MiB) - 1;
        await PutAsync(running, "last", "1");
        await PassAsync(running, seconds: 2);
        Assert.False(files.FileExists(Index));

        files.ReportedFreeBytes += length;
        await PassAsync(running, seconds: 11);
        Assert.False(files.FileExists(Index));

        files.ReportedFreeBytes = long.MaxValue;
        await PassAsync(running, seconds: 11);
        Assert.True(files.FileExists(Index));
    }

    [Fact]
    public async Task A_store_whose_values_fit_in_memory_has_no_index()
    {
        var (files, content) = await FillAsync(valueBytes: 3_500);

        var (loaded, _, _) = await StartAsync(files, Indexed with { Memory = new MemoryBudget(1024 * MemoryBudget.MiB) });

        Assert.Equal(content, loaded);
        Assert.False(files.FileExists(Index));
    }

    /// <summary>Returns the files after a power cut.</summary>
    private static async Task<(MemoryFileSystem Files, string Content)> FillAsync(int valueBytes)
    {
        var files = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(files, Indexed);
        await Task.WhenAll(Enumerable.Range(0, KeyCount).Select(key => PutAsync(running, $"k{key}", ValueOf(key).PadRight(valueBytes))));
        await PutAsync(running, "k5", "short");
        await PassAsync(running, seconds: 2);
        return (files.Crash(CrashKind.LoseUnsynced, seed: 0), Describe(running));
    }

    /// <summary>Counts the different reads of <c>db</c> until the member serves, and then lets it run for a second.</summary>
    private static async Task<(string Content, int Reads, long Bytes)> StartAsync(MemoryFileSystem files, MemberOptions options)
    {
        var reads = new HashSet<(long Offset, int Bytes)>();
        files.OnRead = (path, offset, bytes) => reads.UnionWith(path == Db ? [(offset, bytes)] : []);
        await using var running = await RunningMember.StartAsync(files, options);
        files.OnRead = null;
        await PassAsync(running, seconds: 1);
        return (Describe(running), reads.Count, reads.Sum(static read => read.Bytes));
    }

    private static string Describe(RunningMember running)
    {
        var store = running.Member.V3.Store;
        var hash = store.Hash(revision: 0, out _);
        Assert.Equal(hash, store.HashChecksums(revision: 0, out _));
        var all = (V3Result.Found)store.Range(new RangeRequest(new KeyRange("k"u8.ToArray(), "l"u8.ToArray())));
        return $"{hash} {store.ReadSize().Bytes} {string.Concat(all.Keys.Select(static record => Convert.ToHexString(record.Inline)))}";
    }
}
