using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class IdleCompactionTriggerTests
{
    private const long MiB = MemoryBudget.MiB;
    private const ulong Load = 20_000;

    private readonly IdleCompactionTrigger _trigger;
    private readonly List<CollectionKind> _started = [];
    private HeapState _heap;
    private ulong _applied = 1_000_000;
    private (long LiveMiB, long FreeMiB)? _found = (20, 40);

    public IdleCompactionTriggerTests() => _trigger = new IdleCompactionTrigger(() => _heap, Collect);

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
        (_heap, _found) = (new HeapState { LiveBytes = 20 * MiB, FreeBytes = 40 * MiB }, null);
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
        _heap = _heap with { AllocatedBytes = 100 * MiB };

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
        _heap = _heap with { LiveBytes = 100 * MiB };
        Pass(Load);

        Assert.Empty(Pass(entries: 0));
    }

    private void Collect(CollectionKind kind)
    {
        _started.Add(kind);
        if (_found is var (live, free))
        {
            _heap = new HeapState { Collections = _heap.Collections + 1, LiveBytes = live * MiB, FreeBytes = free * MiB };
        }
    }

    private List<CollectionKind> Pass(ulong entries, ulong ticks = 2000)
    {
        _started.Clear();
        for (var tick = 1UL; tick <= ticks; tick++)
        {
            _trigger.Tick(_applied + (entries * tick / ticks));
        }

        _applied += entries;
        return _started;
    }
}
