using Netcd.Platform;

namespace Netcd.Server.Memory;

/// <summary>The heap of this process.</summary>
internal sealed class ProcessHeap : IHeap
{
    /// <summary>Code, stacks and the collector's tables.</summary>
    private const long ProgramBytes = 16 * MemoryBudget.MiB;

    public long AllocatedBytes => GC.GetTotalAllocatedBytes();

    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    public long CommittedBytes => GC.GetGCMemoryInfo().TotalCommittedBytes;

    public long EmptyBytes
    {
        get
        {
            var last = GC.GetGCMemoryInfo();
            return last.TotalCommittedBytes - last.HeapSizeBytes;
        }
    }

    public int Collections => GC.CollectionCount(generation: 0);

    public CollectionResult LastFull
    {
        get
        {
            var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
            var last = background.Index > blocking.Index ? background : blocking;
            var small = last.GenerationInfo[GC.MaxGeneration];
            var liveBytes = last.HeapSizeBytes - last.FragmentedBytes;
            return new(last.Index, liveBytes, last.TotalCommittedBytes - liveBytes, small.SizeAfterBytes - small.FragmentationAfterBytes);
        }
    }

    /// <remarks>The runtime's threshold is nine tenths of the container or machine. The rest is for the kernel's sockets.</remarks>
    public long MeasureLimit()
    {
        var limits = GC.GetGCMemoryInfo();
        var leftBytes = limits.HighMemoryLoadThresholdBytes - ProgramBytes - SystemProcess.Current.CountNativeBytes();
        return Math.Min(limits.TotalAvailableMemoryBytes, leftBytes);
    }

    public void Collect(CollectionKind kind) => GC.Collect(
        kind switch { CollectionKind.Youngest => 0, CollectionKind.Young => 1, _ => GC.MaxGeneration },
        kind == CollectionKind.Compacting ? GCCollectionMode.Aggressive : GCCollectionMode.Forced,
        blocking: kind != CollectionKind.Background, compacting: kind == CollectionKind.Compacting);
}
