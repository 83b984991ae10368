namespace Netcd.Server.Memory;

/// <summary>Knows how much memory is free, and starts all garbage collections that the runtime does not start itself.</summary>
/// <remarks>
/// It collects for three reasons. Before anybody is refused, a collection must prove that the used memory is alive. Under writes, it keeps
/// the garbage and the pauses small. And after a load it returns the memory, since the runtime never collects in an idle process.
/// <para>An embedded member starts no collection, and goes by those of its host.</para>
/// </remarks>
/// <param name="heap">The heap.</param>
/// <param name="ownsProcess">Whether it may start collections.</param>
/// <param name="time">Spaces the measurements and collections.</param>
public sealed class HeapMonitor(IHeap heap, bool ownsProcess, TimeProvider time)
{
    private const long MiB = MemoryBudget.MiB;

    /// <summary>A shortage is checked again at this rate, which takes a few percent of a CPU.</summary>
    private const double CollectedBytesPerSecond = 32 * MiB;

    private const long YoungBytesMin = 4 * MiB;

    /// <summary>About sixteen times what a request in flight keeps alive.</summary>
    private const long YoungBytesPerRequest = 64 * 1024;

    /// <summary>A process that allocates more per tick is about to use its free memory again.</summary>
    private const long QuietBytesPerTick = MiB;
    private const int QuietTicksMin = 10;

    /// <summary>Less is not worth a collection.</summary>
    private const long SlackBytesMin = 24 * MiB;

    /// <summary>The garbage of a busy member, besides a share of the live objects. It includes the youngest generation.</summary>
    private const long BusyGarbageBytes = 64 * MiB;

    /// <summary>The runtime returns an empty region of small objects after 20 collections of any kind, at 160 MB a second.</summary>
    private const int YoungCollectionsMax = 25;

    /// <summary>For a region of large objects, it waits for five full collections.</summary>
    private const int FullCollectionsMax = 7;

    private const int TicksPerIdleCheck = 50;

    /// <summary>The entries between two such checks that are no load, such as expiries.</summary>
    private const long IdleEntriesMax = 20;
    private const long LoadEntriesMin = 10_000;

    /// <summary>Keeps the pause of a compacting collection well below the default election timeout.</summary>
    private const long CompactedLiveBytesMax = 32 * MiB;
    private const long CompactedFreeBytesMin = 16 * MiB;

    private static readonly TimeSpan ElectionTimeoutMin = TimeSpan.FromSeconds(1);

    /// <summary>Counting native memory walks the allocator's lists.</summary>
    private static readonly TimeSpan LimitAgeMax = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private (long Bytes, long At)? _limit;
    private (long Bytes, long LastCollection) _freed;

    // The series of measurements, which has one caller at a time.
    private long _collection;
    private long? _collectedAt;
    private long? _compactedAt;
    private bool _awaitsCollection;

    // The driver's.
    private (long AllocatedBytes, int Collections) _lastYoung;
    private int _inFlightMax;
    private long _storeBytes;
    private long _changedBytes;
    private long _allocatedBytes;
    private int _quietTicks;
    private (long LastFull, int Steps)? _returning; // The next step waits for a full collection after that one.
    private int _ticks;
    private ulong? _lastApplied;
    private long _loadEntries;
    private (long AllocatedBytes, long Collection)? _beforeCount;

    private long LimitBytes
    {
        get
        {
            using var scope = _lock.EnterScope();
            if (_limit is not { } limit || time.GetElapsedTime(limit.At) >= LimitAgeMax)
            {
                _limit = limit = (heap.MeasureLimit(), time.GetTimestamp());
            }

            return limit.Bytes;
        }
    }

    /// <summary>Garbage that nobody may collect must not count, or it would refuse clients until the host collects.</summary>
    private long UsedBytes => ownsProcess ? heap.UsedBytes : Math.Min(heap.UsedBytes, heap.LastFull.LiveBytes);

    public static HeapMonitor OfThisProcess(bool ownsProcess) => new(new ProcessHeap(), ownsProcess, TimeProvider.System);

    /// <summary>Returns what is surely free for requests. An eighth of the heap is kept for the member's other work. Thread-safe.</summary>
    public long MeasureFreeForRequests() => (LimitBytes / 8 * 7) - UsedBytes;

    /// <summary>Whether memory may be spent on what the member can do without, long before a client is refused. Thread-safe.</summary>
    public bool HasMemoryToSpare()
    {
        var (usedBytes, limitBytes) = (heap.UsedBytes, LimitBytes);
        if (usedBytes < limitBytes / 2)
        {
            return true;
        }

        var liveBytes = heap.LastFull.LiveBytes;
        if (usedBytes - liveBytes > limitBytes / 8)
        {
            Collect(CollectionKind.Background);
        }

        return liveBytes < limitBytes / 2;
    }

    /// <summary>Finds out in the background whether what looks used is garbage. Thread-safe.</summary>
    public void OnRequestDoesNotFit() => Collect(CollectionKind.Background);

    /// <summary>Notes that up to so many live bytes have become garbage, and collects them. Thread-safe.</summary>
    public void OnFreed(long bytes)
    {
        lock (_lock)
        {
            // A host may not collect for long, and clients would wait for it.
            _freed = ownsProcess ? (FreedSince(heap.LastFull.Number) + bytes, heap.Collections) : default;
        }

        Collect(CollectionKind.Background);
    }

    /// <summary>Takes off what was freed after the collection of a measurement had begun. Thread-safe.</summary>
    public MemoryUse WithoutFreed(MemoryUse use) => use with { LiveBytes = Math.Max(use.LiveBytes - FreedSince(use.Collection), 0) };

    /// <summary>Begins a series of measurements. An old collection proves nothing, so nothing counts as alive yet.</summary>
    /// <param name="reserveBytes">What a store may need faster than anything else can be freed.</param>
    public MemoryUse BeginMeasuring(long reserveBytes)
    {
        var use = Read(reserveBytes);
        (_awaitsCollection, _collection) = (false, use.Collection);
        return use with { LiveBytes = 0 };
    }

    /// <summary>Measures, and collects if the heap looks full.</summary>
    /// <param name="reserveBytes">What a store may need faster than anything else can be freed.</param>
    /// <param name="isAwaited">Whether a connection waits for the result. Otherwise only the danger of running out is urgent.</param>
    /// <param name="isDoubted">Whether someone was refused because of the last collection, which may be old.</param>
    public MemoryUse Measure(long reserveBytes, bool isAwaited, bool isDoubted)
    {
        var use = Read(reserveBytes);
        if (IsFragmented() && IsDueAgain(_compactedAt, use))
        {
            Collect(CollectionKind.Compacting);
            _compactedAt = time.GetTimestamp();
            use = Read(reserveBytes);
        }

        if (use.Collection != _collection)
        {
            (_awaitsCollection, _collection, _collectedAt) = (false, use.Collection, time.GetTimestamp());
            return use with { UsedBytes = use.LiveBytes };
        }

        var isDue = IsDueAgain(_collectedAt, use);
        var level = isDue || (isAwaited && !use.IsShort) ? use.ShortageLevel : use.DangerLevel;
        if (!_awaitsCollection && use.UsedBytes > level)
        {
            Collect(CollectionKind.Young);
            use = Read(reserveBytes);
            _awaitsCollection = use.UsedBytes > level && use.Collection == _collection;
        }

        if (_awaitsCollection || (isDoubted && isDue) || FreedSince(use.Collection) > 0)
        {
            Collect(CollectionKind.Background);
        }

        return use;
    }

    /// <summary>Collects the youngest generation early during v2 writes, to keep the pauses short. Driver thread only.</summary>
    /// <remarks>
    /// A pause lasts as long as it takes to move what survives: the writes since the last one, and the requests in flight. A fixed small
    /// budget would move those requests again and again, and slow a client that has thousands of them.
    /// </remarks>
    /// <param name="inFlight">The requests that waited for their result before the batch was applied.</param>
    internal void OnV2Batch(int inFlight)
    {
        if (!ownsProcess)
        {
            return;
        }

        if (heap.Collections != _lastYoung.Collections)
        {
            _lastYoung = (heap.AllocatedBytes, heap.Collections);
            _inFlightMax = 0;
        }

        _inFlightMax = Math.Max(_inFlightMax, inFlight);
        if (heap.AllocatedBytes - _lastYoung.AllocatedBytes >= Math.Max(YoungBytesMin, _inFlightMax * YoungBytesPerRequest))
        {
            Collect(CollectionKind.Youngest);
        }
    }

    /// <summary>Call it on each tick. Driver thread only.</summary>
    /// <param name="storeBytes">The size of the v3 store with its index.</param>
    /// <param name="applied">The index of the last applied entry.</param>
    /// <param name="electionTimeout">With a short one, a pause could start an election.</param>
    internal void Tick(long storeBytes, ulong applied, TimeSpan electionTimeout)
    {
        if (!ownsProcess)
        {
            return;
        }

        _changedBytes += Math.Abs(storeBytes - _storeBytes);
        _storeBytes = storeBytes;
        if (_changedBytes >= SlackBytesMin || _returning is not null)
        {
            LimitGarbage(heap.LastFull);
        }

        _ticks = (_ticks + 1) % TicksPerIdleCheck;
        if (_ticks == 0 && electionTimeout >= ElectionTimeoutMin)
        {
            CompactAfterLoad(entries: (long)applied - (long)(_lastApplied ?? applied)); // Negative if the member has lost its state.
            _lastApplied = applied;
        }
    }

    /// <summary>The runtime lets large objects, such as the index, grow to several times their live size.</summary>
    private void LimitGarbage(CollectionResult last)
    {
        _quietTicks = heap.AllocatedBytes - _allocatedBytes < QuietBytesPerTick ? _quietTicks + 1 : 0;
        _allocatedBytes = heap.AllocatedBytes;
        if (_quietTicks < QuietTicksMin)
        {
            // A collection costs in proportion to the small objects, so with many of them it must free more.
            if (heap.UsedBytes - last.LiveBytes > BusyGarbageBytes + (last.LiveBytes / 8) + (last.SmallObjectBytes / 2))
            {
                Collect(CollectionKind.Background);
            }

            return;
        }

        if (_changedBytes >= SlackBytesMin)
        {
            (_changedBytes, _returning) = (0, (last.Number, Steps: 0));
        }

        ReturnMemory(last);
    }

    /// <summary>
    /// One full collection turns the garbage into gaps, and only a second gives up the regions that are all gaps. The others just age the
    /// empty regions, so cheap ones go first.
    /// </summary>
    private void ReturnMemory(CollectionResult last)
    {
        var (lastFull, steps) = _returning!.Value;
        var slackBytes = SlackBytesMin + (last.SmallObjectBytes / 2);
        if (last.Number == lastFull)
        {
            Collect(CollectionKind.Background);
        }
        else if (steps == 0 && last.FreeBytes - heap.EmptyBytes > slackBytes)
        {
            _returning = (last.Number, Steps: 1);
            Collect(CollectionKind.Background);
        }
        else if (steps == YoungCollectionsMax + FullCollectionsMax || heap.EmptyBytes <= slackBytes)
        {
            _returning = null;
        }
        else
        {
            var isYoung = steps < YoungCollectionsMax;
            _returning = (isYoung ? lastFull : last.Number, steps + 1);
            Collect(isYoung ? CollectionKind.Youngest : CollectionKind.Background);
        }
    }

    /// <summary>
    /// A background collection moves nothing, so the few objects that outlive a load hold on to all its pages. A compacting one blocks, in
    /// proportion to the live objects. So a background collection counts them first.
    /// </summary>
    private void CompactAfterLoad(long entries)
    {
        if (entries > IdleEntriesMax)
        {
            _loadEntries += entries;
            _beforeCount = null; // The writes outdate the count.
        }
        else if (_loadEntries >= LoadEntriesMin)
        {
            _loadEntries = 0;
            if (heap.LastFull is { LiveBytes: <= 2 * CompactedLiveBytesMax } last) // Otherwise the heap is surely too large.
            {
                _beforeCount = (heap.AllocatedBytes, last.Number);
                Collect(CollectionKind.Background);
            }
        }
        else if (_beforeCount is { } before && heap.LastFull.Number != before.Collection)
        {
            _beforeCount = null;
            var isQuiet = heap.AllocatedBytes - before.AllocatedBytes < TicksPerIdleCheck * QuietBytesPerTick;
            if (isQuiet && heap.LastFull is { LiveBytes: <= CompactedLiveBytesMax, FreeBytes: >= CompactedFreeBytesMin })
            {
                Collect(CollectionKind.Compacting);
            }
        }
    }

    private long FreedSince(long collection)
    {
        using var scope = _lock.EnterScope();
        return collection <= _freed.LastCollection ? _freed.Bytes : 0;
    }

    private MemoryUse Read(long reserveBytes)
    {
        var (usedBytes, last) = (UsedBytes, heap.LastFull);
        return new MemoryUse(LimitBytes - reserveBytes, usedBytes, Math.Min(usedBytes, last.LiveBytes), last.Number);
    }

    /// <summary>Whether unused pages have brought the heap near its limit. A large array cannot use them, and would fail.</summary>
    private bool IsFragmented() => heap.CommittedBytes > LimitBytes / 8 * 7 && heap.CommittedBytes - heap.UsedBytes > LimitBytes / 8;

    private bool IsDueAgain(long? lastAt, MemoryUse use) =>
        lastAt is not { } at || time.GetElapsedTime(at).TotalSeconds > use.LiveBytes / CollectedBytesPerSecond;

    private void Collect(CollectionKind kind)
    {
        if (ownsProcess)
        {
            heap.Collect(kind);
        }
    }
}
