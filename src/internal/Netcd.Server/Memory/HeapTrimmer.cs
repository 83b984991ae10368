namespace Netcd.Server.Memory;

/// <summary>Keeps the heap close to the size of the v3 store, and returns what a compaction has freed. Driver thread only.</summary>
/// <remarks>
/// The runtime lets garbage grow in proportion to the live heap, and never collects in an idle process. Blocks of records cost a
/// collection next to nothing, so they should not earn any garbage. Until the store has a size that matters, this does nothing.
/// </remarks>
/// <param name="heap">The heap.</param>
/// <param name="pauseMax">The longest that a compaction of the heap may stop the process, by its estimate.</param>
internal sealed class HeapTrimmer(IManagedHeap heap, TimeSpan pauseMax)
{
    /// <summary>Less garbage or free memory than this is not worth a collection.</summary>
    private const long SlackBytesMin = 24 * MemoryBudget.MiB;

    /// <summary>The slack grows by one part in this many of the blocks.</summary>
    private const long BlockShare = 32;

    /// <summary>A process that allocates more per tick is about to use its free memory again.</summary>
    private const long QuietBytesPerTick = MemoryBudget.MiB;

    /// <summary>The runtime returns free memory after up to 20 collections in which it was not needed.</summary>
    private const int FruitlessCollectionsMax = 25;

    /// <summary>Background collections return about 160 MB per second, so more than this would take too long.</summary>
    private const long GradualBytesMax = 768 * MemoryBudget.MiB;

    /// <summary>
    /// Objects become garbage unnoticed: released blocks when their last reader leaves, and the replayed log after a start. Collections
    /// look for them after 1, 2, 4 and up to this many ticks.
    /// </summary>
    private const int RecheckTicksMax = 1024;

    private FullCollection _last;
    private bool _isActive;
    private long _otherLiveBytes; // What the last collection found besides the blocks.
    private long _allocatedBytes;
    private long _releasedBytes;
    private int _ticksSinceRelease;
    private bool _wasReleasedWhileBusy;
    private long _keptFreeBytes; // Free memory that could not be returned, because it lies between live objects.
    private bool _collectsSurplus; // Whether the next collection to finish was started to return free memory.
    private long _lowestCommittedBytes = long.MaxValue; // After those collections. Only a new low counts as progress.
    private int _fruitlessCollections;

    /// <summary>Call it on each tick.</summary>
    /// <param name="blockBytes">The memory of the store's blocks.</param>
    /// <param name="releasedBytes">The memory of all blocks that the store has let go so far.</param>
    /// <param name="isBusy">Whether more blocks may soon become garbage: the store compacts, or a snapshot of it is being written.</param>
    public void Tick(long blockBytes, long releasedBytes, bool isBusy)
    {
        _isActive |= blockBytes + releasedBytes > SlackBytesMin;
        if (!_isActive)
        {
            return;
        }

        Observe(heap.ReadLastCollection(), blockBytes);
        var isQuiet = heap.AllocatedBytes - _allocatedBytes < QuietBytesPerTick;
        _allocatedBytes = heap.AllocatedBytes;

        // With many small objects a collection takes long, so it must free more.
        var slackBytes = SlackBytesMin + (blockBytes / BlockShare) + (_last.SmallObjectBytes / 2);
        var hasGarbage = IsRecheckDue(releasedBytes, slackBytes, isBusy) || heap.UsedBytes - blockBytes - _otherLiveBytes > slackBytes;
        var hasFreeMemory = _last.FreeBytes - _keptFreeBytes > slackBytes;
        var hasSurplus = hasFreeMemory && (isQuiet || _last.FreeBytes > GradualBytesMax);
        var isStuck = _fruitlessCollections >= FruitlessCollectionsMax;
        if (hasSurplus && (isStuck || _last.FreeBytes > GradualBytesMax) && !isBusy && IsCompactionCheap())
        {
            heap.Compact();
            Settle(heap.ReadLastCollection());
        }
        else if (hasSurplus && isStuck)
        {
            Settle(_last);
        }
        else if (hasSurplus || hasGarbage)
        {
            _collectsSurplus |= hasSurplus;
            heap.CollectInBackground();
        }

        if (!hasFreeMemory) // Not after a mere burst of allocation, or regular bursts would keep the collections going.
        {
            ResetProgress();
        }
    }

    private void Observe(FullCollection collection, long blockBytes)
    {
        if (collection.Number != _last.Number)
        {
            if (_collectsSurplus)
            {
                var isNewLow = collection.CommittedBytes < _lowestCommittedBytes - MemoryBudget.MiB;
                _fruitlessCollections = isNewLow ? 0 : _fruitlessCollections + 1;
                (_lowestCommittedBytes, _collectsSurplus) = (Math.Min(_lowestCommittedBytes, collection.CommittedBytes), false);
            }

            _keptFreeBytes = Math.Min(_keptFreeBytes, collection.FreeBytes);
            _otherLiveBytes = Math.Max(collection.LiveBytes - blockBytes, 0);
            _last = collection;
        }
    }

    private bool IsRecheckDue(long releasedBytes, long slackBytes, bool isBusy)
    {
        if (releasedBytes - _releasedBytes > slackBytes)
        {
            (_releasedBytes, _ticksSinceRelease, _wasReleasedWhileBusy) = (releasedBytes, 0, isBusy);
            ResetProgress();
        }
        else if (_wasReleasedWhileBusy && !isBusy)
        {
            (_ticksSinceRelease, _wasReleasedWhileBusy) = (0, false);
            ResetProgress();
        }

        return _ticksSinceRelease < RecheckTicksMax && int.IsPow2(++_ticksSinceRelease);
    }

    /// <summary>Whether most of the heap is free, and the time to mark, move and unmap is within the limit.</summary>
    private bool IsCompactionCheap() => _last.FreeBytes > 2 * _last.LiveBytes
        && (_last.SmallObjectBytes * 2) + (_last.LiveBytes / 2) + (_last.FreeBytes / 12) <= pauseMax.TotalNanoseconds;

    private void Settle(FullCollection collection)
    {
        _keptFreeBytes = collection.FreeBytes;
        ResetProgress();
    }

    private void ResetProgress() => (_lowestCommittedBytes, _fruitlessCollections) = (long.MaxValue, 0);
}
