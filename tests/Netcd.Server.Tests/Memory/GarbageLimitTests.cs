using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class GarbageLimitTests
{
    private const long MiB = MemoryBudget.MiB;

    private readonly FakeHeap _heap = new() { EmptyBytes = 200 * MiB };
    private readonly HeapMonitor _monitor;
    private long _freedPerCollection = 50 * MiB;

    public GarbageLimitTests()
    {
        _monitor = new HeapMonitor(_heap, ownsProcess: true, TimeProvider.System);
        _heap.OnFullCollection = () => _heap.EmptyBytes -= _freedPerCollection;
    }

    [Fact]
    public void An_embedded_member_starts_no_collection_and_counts_no_garbage_of_its_host()
    {
        var heap = new FakeHeap { LimitBytes = 800 * MiB, CommittedBytes = 800 * MiB, UsedBytes = 650 * MiB };
        heap.LastFull = new() { LiveBytes = 30 * MiB, FreeBytes = 100 * MiB };
        var monitor = new HeapMonitor(heap, ownsProcess: false, TimeProvider.System);

        for (var tick = 0; tick < 1000; tick++)
        {
            heap.AllocatedBytes += tick < 500 ? 10 * MiB : 0;
            monitor.Tick(heap.AllocatedBytes, (ulong)heap.AllocatedBytes, TimeSpan.FromSeconds(1));
            monitor.OnV2Batch(inFlight: 1);
            monitor.OnRequestDoesNotFit();
            Assert.True(monitor.Measure(reserveBytes: 0, isAwaited: true, isDoubted: true).FreeBytes > 0);
        }

        Assert.Empty(heap.Started);
        Assert.Equal(670 * MiB, monitor.MeasureFreeForRequests());
    }

    [Theory]
    [InlineData(49, true)]
    [InlineData(50, false)]
    public void Only_live_objects_stop_the_backlog_of_a_watch(long liveMiB, bool mayGrow)
    {
        var heap = new FakeHeap { LimitBytes = 100 * MiB, UsedBytes = 90 * MiB };
        heap.OnFullCollection = () => heap.LastFull = new() { LiveBytes = liveMiB * MiB };
        var monitor = new HeapMonitor(heap, ownsProcess: true, TimeProvider.System);

        Assert.True(monitor.HasMemoryToSpare());
        Assert.Equal(mayGrow, monitor.HasMemoryToSpare());
    }

    [Fact]
    public void A_small_store_starts_no_collection() => Assert.Equal(0, Pass(storeBytes: 20 * MiB));

    [Theory]
    [InlineData(150, 0, false)]
    [InlineData(200, 0, true)]
    [InlineData(200, 100, false)] // Small objects make it expensive.
    public void A_busy_member_collects_only_much_garbage(long garbageMiB, long smallObjectMiB, bool isCollected)
    {
        _heap.UsedBytes = (800 + garbageMiB) * MiB;
        _heap.LastFull = _heap.LastFull with { LiveBytes = 800 * MiB, SmallObjectBytes = smallObjectMiB * MiB };

        Assert.Equal(isCollected, Pass(storeBytes: 500 * MiB, allocatedPerTick: 2 * MiB) > 0);
    }

    [Fact]
    public void It_collects_until_the_memory_is_returned_and_again_after_a_compaction()
    {
        Assert.Equal(4, Pass(storeBytes: 500 * MiB));

        _heap.EmptyBytes = 100 * MiB;
        Assert.Equal(4, Pass(storeBytes: 500 * MiB));
        Assert.Equal(6, Pass(storeBytes: MiB));
    }

    [Fact]
    public void It_gives_up_on_memory_that_the_runtime_keeps()
    {
        _freedPerCollection = 0;

        Assert.Equal(8, Pass(storeBytes: 500 * MiB));
    }

    [Fact]
    public void Gaps_between_live_objects_get_two_collections_since_no_further_one_could_return_them()
    {
        (_heap.EmptyBytes, _heap.LastFull, _freedPerCollection) = (0, new() { FreeBytes = 200 * MiB }, 0);

        Pass(storeBytes: 500 * MiB);

        Assert.Equal([CollectionKind.Background, CollectionKind.Background], _heap.Started);
    }

    [Fact]
    public void Regions_that_only_the_second_full_collection_finds_empty_are_returned()
    {
        (_heap.EmptyBytes, _heap.LastFull) = (0, new() { FreeBytes = 200 * MiB });
        _heap.OnFullCollection = () => _heap.EmptyBytes = _heap.Collections == 2 ? 200 * MiB : 0;
        _heap.OnYoungCollection = () => _heap.EmptyBytes = 0;

        Pass(storeBytes: 500 * MiB);

        Assert.Equal([CollectionKind.Background, CollectionKind.Background, CollectionKind.Youngest], _heap.Started);
    }

    [Fact]
    public void Regions_that_young_collections_return_need_no_second_full_one()
    {
        _heap.OnYoungCollection = () => _heap.EmptyBytes = _heap.Collections > 20 ? 0 : _heap.EmptyBytes;

        Assert.Equal(1, Pass(storeBytes: 500 * MiB));
        Assert.Equal(0, _heap.EmptyBytes);
    }

    /// <returns>The full collections so far.</returns>
    private int Pass(long storeBytes, long allocatedPerTick = 0)
    {
        for (var tick = 0; tick < 100; tick++)
        {
            _heap.AllocatedBytes += allocatedPerTick;
            _monitor.Tick(storeBytes, applied: 0, TimeSpan.FromSeconds(1));
        }

        return _heap.Started.Count(static kind => kind == CollectionKind.Background);
    }
}
