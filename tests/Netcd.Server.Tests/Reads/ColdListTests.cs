using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.TestKit.Files;
using static Netcd.Server.Tests.Repair.SingleMember;

namespace Netcd.Server.Tests.Reads;

/// <summary>Counts the operations that a list costs from an empty page cache.</summary>
public sealed class ColdListTests
{
    private const int KeyCount = 600;

    [Theory]
    [InlineData(100, 64, 120, "reading 3 MiB of db in order")]
    [InlineData(1, KeyCount - 20, KeyCount, "the page cache has room for 1 MiB")]
    [InlineData(100, 0, 0, null)] // All is cached, but the file system refuses reads that may not block.
    public async Task A_cold_list_reads_the_file_in_order_if_the_cache_has_room(long roomMiB, int readsMin, int readsMax, string? logged)
    {
        var files = new MemoryFileSystem { PageCacheBytes = roomMiB * MemoryBudget.MiB, RefusesCachedReads = logged is null };
        await using var running = await RunningMember.StartAsync(files, new MemberOptions
        {
            Name = "default",
            DataDirectory = "/data",
            ServesV3 = true,
            Memory = new MemoryBudget(1024 * MemoryBudget.MiB) { ValueCacheBytes = 0 },
        });
        await Task.WhenAll(
            Enumerable.Range(0, KeyCount).Select(key => PutAsync(running, $"k{key * 247 % KeyCount:000}", ValueOf(key).PadRight(3_900))));
        await running.RestartAsync();
        await PassAsync(running, seconds: 1);
        var cached = new HashSet<long>();
        var reads = 0;
        files.IsCached = (_, offset, bytes) => logged is null || PagesOf(offset, bytes).All(cached.Contains);
        files.OnRead = (path, offset, bytes) =>
        {
            if (path == Db && !files.IsCached(path, offset, bytes))
            {
                reads++;
                cached.UnionWith(PagesOf(offset, bytes));
            }
        };

        var all = (V3Result.Found)running.Member.V3.Store.Range(new RangeRequest(new KeyRange("k"u8.ToArray(), "l"u8.ToArray())));
        foreach (var page in all.Keys.Chunk(100))
        {
            Assert.All(page, static record => Assert.True(record.TryCopyForList(new byte[record.StoredBytes], mayBlock: true)));
            await PassAsync(running, seconds: 1);
        }

        Assert.InRange(reads, readsMin, readsMax);
        Assert.True(logged is null ? !running.Log.Has("lists wait for the disk") : running.Log.Has(logged), running.Log.All);
    }

    private static IEnumerable<long> PagesOf(long offset, int bytes)
    {
        for (var page = offset / PageBytes; page * PageBytes < offset + bytes; page++)
        {
            yield return page;
        }
    }
}
