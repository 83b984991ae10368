namespace Netcd.Server.Memory;

/// <summary>Collects the youngest generation early during v2 writes, to keep the pauses short. Driver thread only.</summary>
/// <remarks>
/// A collection pauses for as long as it takes to move what survives: the writes since the last one, and the requests in flight. The
/// runtime's budget follows the processor's cache, and its pauses set the tail latency of writes. But a fixed small budget would move the
/// requests in flight again and again, and slow a client that has thousands of them.
/// </remarks>
/// <param name="readHeap">Reads the bytes allocated and the collections done since the process started.</param>
/// <param name="collect">Collects the youngest generation.</param>
internal sealed class YoungCollectionTrigger(Func<(long AllocatedBytes, int Collections)> readHeap, Action collect)
{
    private const long BudgetBytesMin = 4 * MemoryBudget.MiB;

    /// <summary>About sixteen times what a request in flight keeps alive.</summary>
    private const long BudgetBytesPerRequest = 64 * 1024;

    private (long AllocatedBytes, int Collections) _last;
    private int _inFlightMax;

    public static YoungCollectionTrigger ForThisProcess() =>
        new(static () => (GC.GetTotalAllocatedBytes(), GC.CollectionCount(generation: 0)), static () => GC.Collect(generation: 0));

    /// <summary>Call it after a batch with v2 entries is applied.</summary>
    /// <param name="inFlight">The requests that waited for their result before that.</param>
    public void OnBatch(int inFlight)
    {
        var heap = readHeap();
        if (heap.Collections != _last.Collections)
        {
            (_last, _inFlightMax) = (heap, 0);
        }

        _inFlightMax = Math.Max(_inFlightMax, inFlight);
        if (heap.AllocatedBytes - _last.AllocatedBytes >= Math.Max(BudgetBytesMin, _inFlightMax * BudgetBytesPerRequest))
        {
            collect();
        }
    }
}
