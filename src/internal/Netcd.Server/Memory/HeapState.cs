namespace Netcd.Server.Memory;

/// <summary>The garbage-collected heap.</summary>
/// <param name="AllocatedBytes">All objects that were ever allocated.</param>
/// <param name="UsedBytes">The objects that are on it now, live or not.</param>
/// <param name="Collections">The number of the last full collection. The next values are what that found.</param>
/// <param name="LiveBytes">The objects that were left.</param>
/// <param name="FreeBytes">The memory that the heap holds and does not use.</param>
/// <param name="SmallObjectBytes">The live small objects, which determine how long a collection takes.</param>
internal readonly record struct HeapState(
    long AllocatedBytes, long UsedBytes, long Collections, long LiveBytes, long FreeBytes, long SmallObjectBytes)
{
    public static HeapState OfThisProcess()
    {
        var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var (small, liveBytes) = (last.GenerationInfo[GC.MaxGeneration], last.HeapSizeBytes - last.FragmentedBytes);
        return new HeapState(
            GC.GetTotalAllocatedBytes(), GC.GetTotalMemory(forceFullCollection: false), last.Index, liveBytes,
            last.TotalCommittedBytes - liveBytes, small.SizeAfterBytes - small.FragmentationAfterBytes);
    }
}
