using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class CollectionTriggerTests
{
    private const long MiB = MemoryBudget.MiB;

    private readonly CollectionTrigger _collector;
    private HeapState _heap = new() { FreeBytes = 200 * MiB };
    private long _freedPerCollection = 50 * MiB;

    public CollectionTriggerTests() => _collector = new CollectionTrigger(
        () => _heap, () => _heap = _heap with { Collections = _heap.Collections + 1, FreeBytes = _heap.FreeBytes - _freedPerCollection });

    [Fact]
    public void A_small_store_starts_no_collection() => Assert.Equal(0, Pass(storeBytes: 20 * MiB));

    [Theory]
    [InlineData(150, 0, false)]
    [InlineData(200, 0, true)]
    [InlineData(200, 100, false)] // Small objects make it expensive.
    public void A_busy_member_collects_only_much_garbage(long garbageMiB, long smallObjectMiB, bool isCollected)
    {
        _heap = _heap with { LiveBytes = 800 * MiB, UsedBytes = (800 + garbageMiB) * MiB, SmallObjectBytes = smallObjectMiB * MiB };

        Assert.Equal(isCollected, Pass(storeBytes: 500 * MiB, allocatedPerTick: 2 * MiB) > 0);
    }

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
