using System.Globalization;

namespace Netcd.Server.Memory;

/// <summary>Divides the memory that the process may use among the v3 store, the log and everything else.</summary>
/// <param name="LimitBytes">The heap limit.</param>
public readonly record struct MemoryBudget(long LimitBytes)
{
    public const long MiB = 1024 * 1024;

    private const long BaseBytes = 32 * MiB;
    private const long Shares = 3;

    public static MemoryBudget OfThisProcess => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The largest quota that leaves room to receive a snapshot, to delete and to compact.</summary>
    public long QuotaBytesMax => Math.Max((LimitBytes - BaseBytes) / Shares, 2 * MiB);

    /// <summary>The limit for <see cref="Mvcc.MvccSize.MemoryBytes"/>, whatever the quota.</summary>
    public long StoreBytesMax => 2 * QuotaBytesMax;

    /// <summary>The limit for log entries in memory, and between two snapshots.</summary>
    public long LogBytesMax => LimitBytes / 32;

    /// <summary>How much more log skipped snapshots may leave. A start reads all of it into memory.</summary>
    public long ReplayBytesMax => LimitBytes / 8;

    /// <summary>Describes how much memory this much data needs, and how to provide it.</summary>
    public string DescribeNeed(long dataBytes) => Describe(NeedOf(dataBytes));

    /// <summary>Returns the heap that this much data needs.</summary>
    public static long NeedOf(long dataBytes) => BaseBytes + (Shares * Math.Min(dataBytes, long.MaxValue / 8));

    /// <summary>Explains an <see cref="OutOfMemoryException"/>. The limit has proved too low, whatever the estimate says.</summary>
    public string DescribeShortage(long dataBytes) =>
        $"not enough memory for {ToMiB(dataBytes)} MiB of data (nothing that was acknowledged is lost): "
        + Describe(Math.Max(BaseBytes + (Shares * dataBytes), LimitBytes / 2 * 3));

    public static long ToMiB(long bytes) => (bytes / MiB) + (bytes % MiB == 0 ? 0 : 1);

    /// <summary>The runtime limits the heap to three quarters of a container's memory.</summary>
    private string Describe(long neededBytes)
    {
        var needed = ToMiB(neededBytes);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"that needs about {needed} MiB, and this process may use {ToMiB(LimitBytes)} MiB. Give its machine or container "
            + $"{((needed * 4) + 2) / 3} MiB or, if you limit the heap, set DOTNET_GCHeapHardLimit={needed * MiB:X}");
    }
}
