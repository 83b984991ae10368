namespace Netcd.Server.Memory;

/// <summary>One measurement of the heap, with the levels at which clients are refused (decision 30).</summary>
/// <remarks>The limit also covers the collector's tables and its working memory, so allocations fail well below it.</remarks>
/// <param name="LimitBytes">What the heap may hold.</param>
/// <param name="UsedBytes">What may be alive now.</param>
/// <param name="LiveBytes">What the last full collection left, and is still there.</param>
/// <param name="Collection">The number of that collection.</param>
public readonly record struct MemoryUse(long LimitBytes, long UsedBytes, long LiveBytes, long Collection)
{
    /// <summary>New connections may fill the heap so far.</summary>
    public long ConnectionsLevel => LimitBytes / 3 * 2;

    /// <summary>A little lower, so that each collection ends in a shortage, or in free memory that was worth it.</summary>
    public long ShortageLevel => ConnectionsLevel - (LimitBytes / 64);

    /// <summary>The streams and watches of open connections may fill it so far.</summary>
    public long StreamsLevel => LimitBytes / 24 * 17;

    /// <summary>Live objects must not stay above this.</summary>
    public long DangerLevel => LimitBytes / 4 * 3;

    /// <summary>They must not pass this even for a moment.</summary>
    public long CriticalLevel => LimitBytes / 16 * 13;

    /// <summary>What is surely free for connections. If nothing is, and memory is not short, a collection will decide.</summary>
    public long FreeBytes => ConnectionsLevel - UsedBytes;

    public bool IsShort => LiveBytes > ShortageLevel;
}
