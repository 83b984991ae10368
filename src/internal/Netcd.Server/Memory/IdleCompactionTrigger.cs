namespace Netcd.Server.Memory;

/// <summary>Compacts a small heap once a write load has ended. Driver thread only.</summary>
/// <remarks>
/// A background collection moves nothing, so the few objects that outlive a load hold on to all its pages. A compaction blocks, in
/// proportion to the live objects. So a background collection counts them first.
/// </remarks>
/// <param name="readHeap">Reads the state of the heap.</param>
/// <param name="collect">Starts a collection.</param>
internal sealed class IdleCompactionTrigger(Func<HeapState> readHeap, Action<CollectionKind> collect)
{
    private const int TicksPerCheck = 50;

    /// <summary>The entries between two checks that are no load, such as expiries.</summary>
    private const ulong IdleEntriesMax = 20;

    private const ulong LoadEntriesMin = 10_000;

    /// <summary>Keeps the pause to about a heartbeat interval.</summary>
    private const long LiveBytesMax = 32 * MemoryBudget.MiB;

    private const long FreeBytesMin = 16 * MemoryBudget.MiB;

    private int _ticks;
    private ulong? _lastApplied;
    private ulong _loadEntries;
    private long? _collectionBeforeCount;

    public static IdleCompactionTrigger ForThisProcess() => new(HeapState.OfThisProcess, MemoryGauge.CollectThisProcess);

    /// <summary>Call it on each tick.</summary>
    /// <param name="applied">The index of the last applied entry.</param>
    public void Tick(ulong applied)
    {
        _ticks = (_ticks + 1) % TicksPerCheck;
        if (_ticks != 0)
        {
            return;
        }

        var entries = applied - (_lastApplied ?? applied);
        _lastApplied = applied;
        if (entries > IdleEntriesMax)
        {
            (_loadEntries, _collectionBeforeCount) = (_loadEntries + entries, null); // The writes outdate the count.
        }
        else if (_loadEntries >= LoadEntriesMin)
        {
            _loadEntries = 0;
            CountLiveObjects(readHeap());
        }
        else if (_collectionBeforeCount is not null)
        {
            CompactOnceCounted(readHeap());
        }
    }

    private void CountLiveObjects(HeapState heap)
    {
        if (heap.LiveBytes <= 2 * LiveBytesMax) // Otherwise the heap is surely too large.
        {
            _collectionBeforeCount = heap.Collections;
            collect(CollectionKind.Background);
        }
    }

    private void CompactOnceCounted(HeapState heap)
    {
        if (heap.Collections == _collectionBeforeCount)
        {
            return;
        }

        _collectionBeforeCount = null;
        if (heap.LiveBytes <= LiveBytesMax && heap.FreeBytes >= FreeBytesMin)
        {
            collect(CollectionKind.Compacting);
        }
    }
}
