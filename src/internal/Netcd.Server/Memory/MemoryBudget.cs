using System.Globalization;

namespace Netcd.Server.Memory;

/// <summary>Divides the memory that the process may use among the v3 store, the log and everything else.</summary>
/// <param name="LimitBytes">The heap limit.</param>
public readonly record struct MemoryBudget(long LimitBytes)
{
    public const long MiB = 1024 * 1024;

    private const long BaseBytes = 32 * MiB;

    private const long StoreBytesMin = 4 * MiB;

    private const long SmallPutBytesMax = 16 * 1024;

    /// <summary>v2 keys and log entries take this many times their size in a file.</summary>
    private const long LoadFactor = 3;

    public static MemoryBudget OfThisProcess => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Whether the member is the only one, and so never receives a snapshot.</summary>
    public bool IsAlone { get; init; }

    /// <summary>What the v2 keys and the v3 store share.</summary>
    public long StoreBytesMax => Math.Max((LimitBytes - BaseBytes) / 5 * 4, StoreBytesMin);

    /// <summary>The memory for the newest v3 values.</summary>
    public long ValueCacheBytes { get; init; } = Math.Min(LimitBytes / 16, 128 * MiB);

    /// <summary>The index is saved once more than this was written to <c>db</c>. A start reads the rest from there.</summary>
    public long UnindexedBytesMax { get; init; } = 4 * MiB;

    /// <summary>Puts wait while more than this is not in <c>db</c>.</summary>
    public long UnsavedBytesMax => Math.Min(LimitBytes / 16, 64 * MiB);

    /// <summary>This much is saved without a delay.</summary>
    public long CommitBytes => UnsavedBytesMax / 8;

    /// <summary>The limit for log entries in memory, and between two small snapshots.</summary>
    public long LogBytesMax => LimitBytes / 32;

    /// <summary>The limit for log entries between two large snapshots. A start holds them all in memory.</summary>
    public long ReplayBytesMax => LimitBytes / 8;

    /// <summary>The limit for the v2 event history.</summary>
    public long V2HistoryBytesMax => LimitBytes / 8;

    /// <summary>What large v3 requests may always take while they are received, decoded and executed.</summary>
    public long RequestBytesMax => LimitBytes / 4;

    /// <summary>The limit for what one HTTP/2 connection has received and no handler has read yet.</summary>
    public long ReceiveWindowBytes => LimitBytes / 64;

    /// <summary>What the v2 keys may take however much v3 takes.</summary>
    private long V2BytesMin => LimitBytes / 16;

    /// <summary>What two bytes of v2 keys need. Installing a snapshot takes two trees; a start, one with its history and the log.</summary>
    private long V2NeedPerTwoBytes => IsAlone ? 3 : 4;

    /// <summary>Returns how much may be unsaved for a put of some size.</summary>
    /// <remarks>A bulk load stops at the limit until a whole commit has ended. Small puts have a little more, and so pass it.</remarks>
    public long UnsavedBytesMaxFor(long putBytes) => UnsavedBytesMax + (putBytes <= SmallPutBytesMax ? CommitBytes : 0);

    /// <summary>Returns the limit for v2 keys: what fits into the share that v3 leaves.</summary>
    /// <param name="storeBytes">The <see cref="Mvcc.MvccSize.MemoryBytes"/> of the v3 store.</param>
    public long V2BytesMax(long storeBytes) => Math.Max((StoreBytesMax - storeBytes) / V2NeedPerTwoBytes * 2, V2BytesMin);

    /// <summary>Returns the limit for <see cref="Mvcc.MvccSize.MemoryBytes"/>, whatever the quota.</summary>
    /// <param name="v2Bytes">The size of the v2 keys.</param>
    /// <remarks>
    /// An eighth of the heap does not count. So v2 keys that grow to their limit leave v3 some memory, and raise no alarm.
    /// </remarks>
    public long V3BytesMax(long v2Bytes) =>
        Math.Max(StoreBytesMax - Math.Max((v2Bytes * V2NeedPerTwoBytes / 2) - (2 * V2BytesMin), 0), StoreBytesMin);

    /// <summary>Returns the heap that a member needs.</summary>
    /// <param name="storeBytes">The <see cref="Mvcc.MvccSize.MemoryBytes"/> of its v3 store.</param>
    /// <param name="loadedBytes">The size of its v2 snapshot and of the log after it.</param>
    public static long NeedOf(long storeBytes, long loadedBytes) => BaseBytes + (storeBytes / 4 * 5) + (LoadFactor * loadedBytes);

    public static long ToMiB(long bytes) => (bytes / MiB) + (bytes % MiB == 0 ? 0 : 1);

    /// <summary>Explains an <see cref="OutOfMemoryException"/>. The limit has proved too low, whatever the estimate says.</summary>
    /// <param name="loadedBytes">The size of the v2 snapshot and of the log after it.</param>
    /// <param name="backendBytes">The size of <c>db</c>.</param>
    public string DescribeShortage(long loadedBytes, long backendBytes) =>
        $"not enough memory for {ToMiB(loadedBytes + backendBytes)} MiB of data (nothing that was acknowledged is lost): "
        + Describe(Math.Max(NeedOf(storeBytes: 0, loadedBytes), LimitBytes / 2 * 3));

    /// <summary>Says how to provide a heap. The runtime limits it to three quarters of a container's memory.</summary>
    public string Describe(long neededBytes)
    {
        var needed = ToMiB(neededBytes);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"that needs about {needed} MiB, and this process may use {ToMiB(LimitBytes)} MiB. Give its machine or container "
            + $"{((needed * 4) + 2) / 3} MiB or, if you limit the heap, set DOTNET_GCHeapHardLimit={needed * MiB:X}");
    }
}
