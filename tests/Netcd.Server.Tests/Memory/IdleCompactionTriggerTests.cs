using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class IdleCompactionTriggerTests
{
    private const long MiB = MemoryBudget.MiB;
    private const long BusyBytesPerTick = MiB / 4;

    private readonly IdleCompactionTrigger _trigger;
    private readonly List<CollectionKind> _started = [];
    private HeapState _heap = new() { UsedBytes = 50 * MiB };
    private (long LiveMiB, long FreeMiB)? _found = (20, 40);

    public IdleCompactionTriggerTests() => _trigger = new IdleCompactionTrigger(() => _heap, Collect);

    [Fact]
    public void A_member_that_never_had_a_load_starts_no_collection() => Assert.Empty(Pass(allocatedPerTick: 1024));

    [Fact]
    public void A_busy_member_starts_no_collection() => Assert.Empty(Pass(BusyBytesPerTick));

    [Fact]
    public void It_compacts_once_after_each_load()
    {
        for (var load = 0; load < 2; load++)
        {
            Pass(BusyBytesPerTick);

            Assert.Equal([CollectionKind.Background, CollectionKind.Compacting], Pass(allocatedPerTick: 1024));
        }
    }

    [Theory]
    [InlineData(40, 40)] // The pause would be long.
    [InlineData(20, 10)] // There is little to return.
    public void It_compacts_only_few_objects_among_much_free_memory(long liveMiB, long freeMiB)
    {
        _found = (liveMiB, freeMiB);
        Pass(BusyBytesPerTick);

        Assert.Equal([CollectionKind.Background], Pass(allocatedPerTick: 0));
    }

    [Fact]
    public void It_waits_for_the_background_collection()
    {
        (_heap, _found) = (new HeapState { UsedBytes = 20 * MiB, FreeBytes = 40 * MiB }, null);
        Pass(BusyBytesPerTick);

        Assert.Equal([CollectionKind.Background], Pass(allocatedPerTick: 0));
    }

    [Fact]
    public void A_large_heap_is_not_counted()
    {
        _heap = _heap with { LiveBytes = 100 * MiB };
        Pass(BusyBytesPerTick);

        Assert.Empty(Pass(allocatedPerTick: 0));
    }

    private void Collect(CollectionKind kind)
    {
        _started.Add(kind);
        if (_found is var (live, free))
        {
            _heap = new HeapState(_heap.AllocatedBytes, live * MiB, _heap.Collections + 1, live * MiB, free * MiB, SmallObjectBytes: 0);
        }
    }

    private List<CollectionKind> Pass(long allocatedPerTick)
    {
        _started.Clear();
        for (var tick = 0; tick < 2000; tick++)
        {
            _heap = _heap with { AllocatedBytes = _heap.AllocatedBytes + allocatedPerTick };
            _trigger.Tick();
        }

        return _started;
    }
}
