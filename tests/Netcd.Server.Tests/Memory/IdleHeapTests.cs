using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class IdleHeapTests
{
    private const long MiB = MemoryBudget.MiB;
    private const ulong Load = 20_000;

    private readonly FakeHeap _heap = new();
    private readonly HeapMonitor _monitor;
    private ulong _applied = 1_000_000;
    private (long LiveMiB, long FreeMiB) _found = (20, 40);

    public IdleHeapTests()
    {
        _monitor = new HeapMonitor(_heap, ownsProcess: true, TimeProvider.System);
        _heap.OnFullCollection = () =>
            _heap.LastFull = _heap.LastFull with { LiveBytes = _found.LiveMiB * MiB, FreeBytes = _found.FreeMiB * MiB };
    }

    [Fact]
    public void A_steady_trickle_of_writes_is_no_load() => Assert.Empty(Pass(entries: Load, ticks: 100_000));

    [Fact]
    public void A_busy_member_starts_no_collection() => Assert.Empty(Pass(Load));

    [Fact]
    public void It_compacts_once_after_each_load()
    {
        for (var load = 0; load < 2; load++)
        {
            Pass(Load);

            Assert.Equal([CollectionKind.Background, CollectionKind.Compacting], Pass(entries: 400));
        }
    }

    [Theory]
    [InlineData(40, 40)] // The pause would be long.
    [InlineData(20, 10)] // There is little to return.
    public void It_compacts_only_few_objects_among_much_free_memory(long liveMiB, long freeMiB)
    {
        _found = (liveMiB, freeMiB);
        Pass(Load);

        Assert.Equal([CollectionKind.Background], Pass(entries: 0));
    }

    [Fact]
    public void It_waits_for_the_background_collection()
    {
        _heap.LastFull = new() { LiveBytes = 20 * MiB, FreeBytes = 40 * MiB };
        _heap.OnFullCollection = null;
        Pass(Load);

        Assert.Equal([CollectionKind.Background], Pass(entries: 0));
    }

    [Fact]
    public void New_writes_call_off_the_compaction()
    {
        Pass(Load);
        Assert.Equal([CollectionKind.Background], Pass(entries: 0, ticks: 50));
        Pass(entries: 1000, ticks: 50);

        Assert.Empty(Pass(entries: 0));
    }

    [Fact]
    public void A_member_that_is_busy_with_reads_does_not_pause()
    {
        Pass(Load);
        Assert.Equal([CollectionKind.Background], Pass(entries: 0, ticks: 50));
        _heap.AllocatedBytes = 100 * MiB;

        Assert.Empty(Pass(entries: 0));
    }

    [Fact]
    public void A_lost_state_is_no_load()
    {
        Pass(entries: 0);
        _applied = 0;

        Assert.Empty(Pass(entries: 0));
    }

    [Fact]
    public void A_large_heap_is_not_counted()
    {
        _heap.LastFull = _heap.LastFull with { LiveBytes = 100 * MiB };
        Pass(Load);

        Assert.Empty(Pass(entries: 0));
    }

    private List<CollectionKind> Pass(ulong entries, ulong ticks = 2000)
    {
        _heap.Started.Clear();
        for (var tick = 1UL; tick <= ticks; tick++)
        {
            _monitor.Tick(storeBytes: 0, _applied + (entries * tick / ticks), TimeSpan.FromSeconds(1));
        }

        _applied += entries;
        return _heap.Started;
    }
}
