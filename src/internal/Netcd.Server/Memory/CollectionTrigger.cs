namespace Netcd.Server.Memory;

/// <summary>Limits the garbage of v3 writes and compactions, and returns it once the member is quiet. Driver thread only.</summary>
/// <remarks>
/// The runtime lets large objects, such as the index, grow to several times their live size, and never collects in an idle process. All
/// collections here run in the background, so nothing waits for them.
/// </remarks>
/// <param name="readHeap">Reads the state of the heap.</param>
/// <param name="collect">Starts a background collection, unless one runs.</param>
internal sealed class CollectionTrigger(Func<HeapState> readHeap, Action collect)
{
    /// <summary>A process that allocates more per tick is about to use its free memory again.</summary>
    public const long QuietBytesPerTick = MemoryBudget.MiB;

    /// <summary>Less is not worth a collection.</summary>
    private const long SlackBytesMin = 24 * MemoryBudget.MiB;

    /// <summary>The garbage of a busy member, besides a share of the live objects. It includes the youngest generation.</summary>
    private const long BusyGarbageBytes = 64 * MemoryBudget.MiB;

    private const int QuietTicksMin = 10;

    /// <summary>The runtime returns free memory after up to 20 collections in which it was not needed.</summary>
    private const int CollectionsMax = 30;

    private long _changedBytes;
    private long _storeBytes;
    private long _allocatedBytes;
    private int _quietTicks;
    private long? _firstCollection;

    public static CollectionTrigger ForThisProcess() =>
        new(HeapState.OfThisProcess, static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false));

    /// <summary>Call it on each tick.</summary>
    /// <param name="storeBytes">The size of the v3 store with its index.</param>
    public void Tick(long storeBytes)
    {
        (_changedBytes, _storeBytes) = (_changedBytes + Math.Abs(storeBytes - _storeBytes), storeBytes);
        if (_changedBytes < SlackBytesMin && _firstCollection is null)
        {
            return;
        }

        var heap = readHeap();
        _quietTicks = heap.AllocatedBytes - _allocatedBytes < QuietBytesPerTick ? _quietTicks + 1 : 0;
        _allocatedBytes = heap.AllocatedBytes;
        if (_quietTicks < QuietTicksMin)
        {
            // A collection costs in proportion to the small objects, so with many of them it must free more.
            if (heap.UsedBytes - heap.LiveBytes > BusyGarbageBytes + (heap.LiveBytes / 8) + (heap.SmallObjectBytes / 2))
            {
                collect();
            }

            return;
        }

        if (_changedBytes >= SlackBytesMin)
        {
            (_changedBytes, _firstCollection) = (0, heap.Collections);
        }

        var done = heap.Collections - _firstCollection;
        if (done == 0 || (done < CollectionsMax && heap.FreeBytes > SlackBytesMin + (heap.SmallObjectBytes / 2)))
        {
            collect();
        }
        else
        {
            _firstCollection = null;
        }
    }
}
