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
    /// <summary>With a shorter election timeout, the pause could start an election.</summary>
    public static readonly TimeSpan ElectionTimeoutMin = TimeSpan.FromSeconds(1);

    private const int TicksPerCheck = 50;

    /// <summary>The entries between two checks that are no load, such as expiries.</summary>
    private const long IdleEntriesMax = 20;

    private const long LoadEntriesMin = 10_000;

    /// <summary>Keeps the pause well below the election timeout.</summary>
    private const long LiveBytesMax = 32 * MemoryBudget.MiB;

    private const long FreeBytesMin = 16 * MemoryBudget.MiB;

    private int _ticks;
    private ulong? _lastApplied;
    private long _loadEntries;
    private HeapState? _beforeCount;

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

        var entries = (long)applied - (long)(_lastApplied ?? applied); // Negative if the member has lost its state.
        _lastApplied = applied;
        if (entries > IdleEntriesMax)
        {
            (_loadEntries, _beforeCount) = (_loadEntries + entries, null); // The writes outdate the count.
        }
        else if (_loadEntries >= LoadEntriesMin)
        {
            _loadEntries = 0;
            CountLiveObjects(readHeap());
        }
        else if (_beforeCount is { } before)
        {
            CompactOnceCounted(before, readHeap());
        }
    }

    private void CountLiveObjects(HeapState heap)
    {
        if (heap.LiveBytes <= 2 * LiveBytesMax) // Otherwise the heap is surely too large.
        {
            _beforeCount = heap;
            collect(CollectionKind.Background);
        }
    }

    private void CompactOnceCounted(HeapState before, HeapState heap)
    {
        if (heap.Collections == before.Collections)
        {
            return;
        }

        _beforeCount = null;
        var isQuiet = heap.AllocatedBytes - before.AllocatedBytes < TicksPerCheck * CollectionTrigger.QuietBytesPerTick;
        if (isQuiet && heap.LiveBytes <= LiveBytesMax && heap.FreeBytes >= FreeBytesMin)
        {
            collect(CollectionKind.Compacting);
        }
    }
}
