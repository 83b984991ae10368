namespace Netcd.Server.Memory;

/// <summary>The garbage-collected heap.</summary>
/// <param name="AllocatedBytes">All objects that were ever allocated.</param>
/// <param name="Collections">The number of the last full collection. The other values are what that found.</param>
/// <param name="FreeBytes">The memory that the heap holds and does not use.</param>
/// <param name="SmallObjectBytes">The live small objects, which determine how long a collection takes.</param>
internal readonly record struct HeapState(long AllocatedBytes, long Collections, long FreeBytes, long SmallObjectBytes)
{
    public static HeapState OfThisProcess()
    {
        var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var small = last.GenerationInfo[GC.MaxGeneration];
        return new HeapState(
            GC.GetTotalAllocatedBytes(), last.Index, last.TotalCommittedBytes - last.HeapSizeBytes + last.FragmentedBytes,
            small.SizeAfterBytes - small.FragmentationAfterBytes);
    }
}
