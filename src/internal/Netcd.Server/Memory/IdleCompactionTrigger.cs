namespace Netcd.Server.Memory;

/// <summary>Compacts a small heap once the member is idle after a load. Driver thread only.</summary>
/// <remarks>
/// A background collection moves nothing, so the few objects that outlive a load hold on to all its pages. A compaction blocks, in
/// proportion to the live objects. So a background collection counts them first.
/// </remarks>
/// <param name="readHeap">Reads the state of the heap.</param>
/// <param name="collect">Starts a collection.</param>
internal sealed class IdleCompactionTrigger(Func<HeapState> readHeap, Action<CollectionKind> collect)
{
    private const int TicksPerCheck = 50;

    /// <summary>What scrapes, probes and a few requests allocate between two checks.</summary>
    private const long IdleBytesMax = 2 * MemoryBudget.MiB;

    /// <summary>The allocations between two compactions. They take an idle member ten minutes at least.</summary>
    private const long LoadBytesMin = 256 * MemoryBudget.MiB;

    /// <summary>Keeps the pause to about a heartbeat interval.</summary>
    private const long LiveBytesMax = 32 * MemoryBudget.MiB;

    private const long FreeBytesMin = 16 * MemoryBudget.MiB;

    private int _ticks;
    private long _allocatedAtCheck;
    private long _allocatedAtCount;
    private long? _collectionBeforeCount;

    public static IdleCompactionTrigger ForThisProcess() => new(HeapState.OfThisProcess, MemoryGauge.CollectThisProcess);

    /// <summary>Call it on each tick.</summary>
    public void Tick()
    {
        _ticks = (_ticks + 1) % TicksPerCheck;
        if (_ticks != 0)
        {
            return;
        }

        var heap = readHeap();
        var isIdle = heap.AllocatedBytes - _allocatedAtCheck < IdleBytesMax;
        _allocatedAtCheck = heap.AllocatedBytes;
        if (!isIdle)
        {
            return;
        }

        // A heap that was far too large at the last full collection is not worth counting.
        if (heap.AllocatedBytes - _allocatedAtCount >= LoadBytesMin && heap.LiveBytes <= 2 * LiveBytesMax)
        {
            (_allocatedAtCount, _collectionBeforeCount) = (heap.AllocatedBytes, heap.Collections);
            collect(CollectionKind.Background);
        }
        else if (heap.Collections > _collectionBeforeCount)
        {
            _collectionBeforeCount = null;
            if (heap.UsedBytes <= LiveBytesMax && heap.FreeBytes >= FreeBytesMin)
            {
                collect(CollectionKind.Compacting);
            }
        }
    }
}
