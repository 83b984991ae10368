using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class IdleCollectorTests
{
    private const long MiB = MemoryBudget.MiB;

    private readonly IdleCollector _collector;
    private HeapState _heap = new(AllocatedBytes: 0, Collections: 0, FreeBytes: 200 * MiB, SmallObjectBytes: 0);
    private long _freedPerCollection = 50 * MiB;

    public IdleCollectorTests() => _collector = new IdleCollector(
        () => _heap, () => _heap = _heap with { Collections = _heap.Collections + 1, FreeBytes = _heap.FreeBytes - _freedPerCollection });

    [Fact]
    public void A_small_store_starts_no_collection() => Assert.Equal(0, Pass(storeBytes: 20 * MiB));

    [Fact]
    public void A_busy_member_is_left_to_the_runtime() => Assert.Equal(0, Pass(storeBytes: 500 * MiB, allocatedPerTick: 2 * MiB));

    [Fact]
    public void It_collects_until_the_memory_is_returned_and_again_after_a_compaction()
    {
        Assert.Equal(4, Pass(storeBytes: 500 * MiB));

        _heap = _heap with { FreeBytes = 100 * MiB };
        Assert.Equal(4, Pass(storeBytes: 500 * MiB));
        Assert.Equal(6, Pass(storeBytes: MiB));
    }

    [Fact]
    public void It_gives_up_on_memory_that_the_runtime_keeps()
    {
        _freedPerCollection = 0;

        Assert.Equal(30, Pass(storeBytes: 500 * MiB));
    }

    private long Pass(long storeBytes, long allocatedPerTick = 0)
    {
        for (var tick = 0; tick < 100; tick++)
        {
            _heap = _heap with { AllocatedBytes = _heap.AllocatedBytes + allocatedPerTick };
            _collector.Tick(storeBytes);
        }

        return _heap.Collections;
    }
}
