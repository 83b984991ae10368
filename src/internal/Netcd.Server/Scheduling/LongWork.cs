using System.Runtime.CompilerServices;
using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>
/// Awaiting it moves a CPU-heavy call to a dedicated thread until its next await, so its response is also built and encoded there. The
/// pool and socket threads are few, and they carry the heartbeats between members.
/// </summary>
/// <remarks>Work queues only behind work of the same cost class, so a page of a list does not wait for whole lists.</remarks>
public readonly record struct LongWork : INotifyCompletion
{
    private const long NsPerMs = 1_000_000;
    private const int Inline = 0;
    private const int Disk = 4;

    /// <summary>Threads that wait for the disk need no processor, and a disk serves many reads at once.</summary>
    private const int DiskThreadsMax = 32;

    /// <summary>
    /// The thread limit per cost class. More would not finish sooner, and would hold more responses in memory. With only one, a hash
    /// would block all large ranges.
    /// </summary>
    public static readonly int ThreadsPerClassMax = Math.Max(2, Environment.ProcessorCount);

    /// <summary>One for each cost class but <see cref="Inline"/>.</summary>
    private static readonly WorkerPool[] Pools = Array.ConvertAll(
        [ThreadsPerClassMax, ThreadsPerClassMax, ThreadsPerClassMax, DiskThreadsMax], static max => new WorkerPool("netcd long call", max));

    /// <param name="estimateNs">The estimated duration. The order of magnitude is enough.</param>
    public LongWork(long estimateNs) => (EstimateNs, CostClass) = (estimateNs, estimateNs switch
    {
        <= 2 * NsPerMs => Inline,
        <= 20 * NsPerMs => 1,
        <= 200 * NsPerMs => 2,
        _ => 3,
    });

    /// <summary>For work that waits for the disk.</summary>
    public static LongWork ForDisk => new() { CostClass = Disk };

    /// <summary>For bcrypt.</summary>
    public static LongWork ForPasswordHash => new(estimateNs: 100 * NsPerMs);

    private static int ThreadCostClass => Array.IndexOf(Pools, WorkerPool.Current) + 1;

    private int CostClass { get; init; }

    private long EstimateNs { get; }

    private object? Client { get; init; }

    private int Connection { get; init; }

    private CancellationToken Cancellation { get; init; }

    /// <summary>Work that needs no thread of its own may still be too long for a socket thread.</summary>
    private RunQueue.Awaiter Leaving => RunQueue.LeaveAsync(when: EstimateNs > NsPerMs / 5);

    public bool IsCompleted =>
        CostClass == Inline ? Leaving.IsCompleted : ThreadCostClass == Disk ? CostClass == Disk : CostClass <= ThreadCostClass;

    /// <summary>
    /// Estimates the work to build and encode a message with this many keys, events or leases, and this many bytes in total.
    /// </summary>
    public static LongWork ForResponse(long items, long bytes) => new((items * 2000) + (bytes * 3));

    /// <summary>Names whose work it is. Clients, and the connections of each, share the threads equally.</summary>
    public LongWork For(object? client, int connection) => this with { Client = client, Connection = connection };

    /// <summary>Makes the await throw if the caller leaves before the work has a thread. Short work never waits, and ignores it.</summary>
    public LongWork Unless(CancellationToken cancellationToken) =>
        CostClass == Inline ? this : this with { Cancellation = cancellationToken };

    public LongWork GetAwaiter() => this;

    public void OnCompleted(Action continuation)
    {
        if (CostClass == Inline)
        {
            Leaving.OnCompleted(continuation);
        }
        else
        {
            Pools[CostClass - 1].Start(continuation, Client, Connection, EstimateNs, Cancellation);
        }
    }

    public void GetResult() => Cancellation.ThrowIfCancellationRequested();
}
