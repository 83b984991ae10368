using Netcd.Platform;

namespace Netcd.Server.Memory;

/// <summary>What the heap holds, and may hold.</summary>
/// <param name="LimitBytes">The heap limit, or what native memory leaves of the container or machine if that is less.</param>
/// <param name="UsedBytes">The objects that are on it now, live or not.</param>
/// <param name="LiveBytes">What the last full collection left.</param>
/// <param name="Collection">The number of that collection.</param>
public readonly record struct MemoryUse(long LimitBytes, long UsedBytes, long LiveBytes, long Collection)
{
    /// <summary>Whether unused pages have brought the heap near its limit. A large array cannot use them, and would fail.</summary>
    public bool IsFragmented { get; init; }
}

public enum CollectionKind
{
    Young,

    /// <summary>Does nothing while one runs.</summary>
    Background,

    /// <summary>Blocks, and returns all unused pages.</summary>
    Compacting,
}

/// <summary>The result of a measurement.</summary>
/// <param name="RoomBytes">What is free below two thirds of the limit.</param>
/// <param name="IsShort">Whether live objects fill those. Without room and without this, a collection will decide.</param>
/// <param name="ExcessBytes">What must be freed, because a new collection has found three quarters alive.</param>
public readonly record struct MemoryRoom(long RoomBytes, bool IsShort, long ExcessBytes);

/// <summary>Measures how much memory is really free. It collects before it reports a shortage. Not thread-safe.</summary>
/// <remarks>The limit also covers the collector's tables and its room to work, so allocations fail well below it.</remarks>
/// <param name="read">Reads the state of the heap.</param>
/// <param name="collect">Starts a collection.</param>
/// <param name="time">Spaces the collections during a shortage.</param>
public sealed class MemoryGauge(Func<MemoryUse> read, Action<CollectionKind> collect, TimeProvider time)
{
    /// <summary>Code, stacks and the collector's tables.</summary>
    private const long ProgramBytes = 16 * MemoryBudget.MiB;

    /// <summary>A shortage is checked again at this rate, which takes a few percent of a CPU.</summary>
    private const double CollectedBytesPerSecond = 32 * MemoryBudget.MiB;

    private long _collection;
    private long _collectedAt;
    private long? _compactedAt;
    private bool _awaitsCollection;

    /// <param name="reserveBytes">Returns what a store may need faster than anything else can be freed.</param>
    public static MemoryGauge OfThisProcess(Func<long> reserveBytes) =>
        new(() => ReadThisProcess(reserveBytes()), CollectThisProcess, TimeProvider.System);

    /// <summary>Begins a series of measurements. Returns what is surely free, without a collection.</summary>
    public MemoryRoom Begin()
    {
        var use = read();
        (_awaitsCollection, _collection) = (false, use.Collection);
        return new MemoryRoom((use.LimitBytes / 3 * 2) - use.UsedBytes, IsShort: false, ExcessBytes: 0);
    }

    /// <param name="wantsRoom">Whether someone needs room. If not, only the danger of running out is worth a collection.</param>
    public MemoryRoom Measure(bool wantsRoom)
    {
        var use = read();
        if (use.IsFragmented && (_compactedAt is not { } compactedAt || IsDueAgain(compactedAt, use)))
        {
            collect(CollectionKind.Compacting);
            _compactedAt = time.GetTimestamp();
            use = read();
        }

        var (fullBytes, dangerBytes) = (use.LimitBytes / 3 * 2, use.LimitBytes / 4 * 3);
        var shortBytes = fullBytes - (use.LimitBytes / 64); // So that each collection ends in a shortage, or in room that was worth it.
        var isShort = Math.Min(use.UsedBytes, use.LiveBytes) > shortBytes;
        if (use.Collection != _collection)
        {
            (_awaitsCollection, _collection, _collectedAt) = (false, use.Collection, time.GetTimestamp());
            var liveBytes = Math.Min(use.UsedBytes, use.LiveBytes);
            return new MemoryRoom(fullBytes - liveBytes, isShort, liveBytes > dangerBytes ? liveBytes - fullBytes : 0);
        }

        var isDue = !isShort || IsDueAgain(_collectedAt, use);
        var worthBytes = wantsRoom && isDue ? shortBytes : dangerBytes;
        if (!_awaitsCollection && use.UsedBytes > worthBytes)
        {
            collect(CollectionKind.Young);
            use = read();
            _awaitsCollection = use.UsedBytes > worthBytes && use.Collection == _collection;
        }

        if (_awaitsCollection)
        {
            collect(CollectionKind.Background);
        }

        return new MemoryRoom(fullBytes - use.UsedBytes, isShort && use.UsedBytes > shortBytes, ExcessBytes: 0);
    }

    private bool IsDueAgain(long lastAt, MemoryUse use) =>
        time.GetElapsedTime(lastAt).TotalSeconds > use.LiveBytes / CollectedBytesPerSecond;

    internal static void CollectThisProcess(CollectionKind kind) => GC.Collect(
        kind == CollectionKind.Young ? 1 : GC.MaxGeneration,
        kind == CollectionKind.Compacting ? GCCollectionMode.Aggressive : GCCollectionMode.Forced,
        blocking: kind != CollectionKind.Background, compacting: kind == CollectionKind.Compacting);

    /// <summary>The runtime's threshold is nine tenths of the container or machine. The rest is for the kernel's sockets.</summary>
    private static MemoryUse ReadThisProcess(long reserveBytes)
    {
        var (limits, heap) = (GC.GetGCMemoryInfo(), HeapState.OfThisProcess());
        var leftBytes = limits.HighMemoryLoadThresholdBytes - ProgramBytes - SystemProcess.Current.CountNativeBytes();
        var limitBytes = Math.Min(limits.TotalAvailableMemoryBytes, leftBytes);
        var committedBytes = limits.TotalCommittedBytes;
        return new MemoryUse(limitBytes - reserveBytes, heap.UsedBytes, heap.LiveBytes, heap.Collections)
        {
            IsFragmented = committedBytes > limitBytes / 8 * 7 && committedBytes - heap.UsedBytes > limitBytes / 8,
        };
    }
}
