namespace Netcd.Server.Memory;

/// <summary>The heap of this process.</summary>
internal sealed class ProcessHeap : IManagedHeap
{
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    public long AllocatedBytes => GC.GetTotalAllocatedBytes();

    public FullCollection ReadLastCollection()
    {
        var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var smallBytes = 0L;
        foreach (var generation in last.GenerationInfo[..(GC.MaxGeneration + 1)])
        {
            smallBytes += generation.SizeAfterBytes - generation.FragmentationAfterBytes;
        }

        return new FullCollection(last.Index, last.HeapSizeBytes - last.FragmentedBytes, smallBytes, last.TotalCommittedBytes);
    }

    public void CollectInBackground() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);

    public void Compact() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
