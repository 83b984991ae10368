using System.Runtime.CompilerServices;
using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>
/// Describes work for <see cref="IMemberThreads.SwitchFor"/>. A CPU-heavy call moves to a dedicated thread until its next await, so its
/// response is also built and encoded there. The pool and socket threads are few, and they carry the heartbeats between members.
/// </summary>
/// <remarks>Work queues only behind work of the same cost class, so a page of a list does not wait for whole lists.</remarks>
public readonly record struct LongWork
{
    private const long NsPerMs = 1_000_000;
    private const int Inline = 0;
    private const int Disk = 4;

    /// <summary>Threads that wait for the disk need no processor, and a disk serves many reads at once.</summary>
    private const int DiskThreadsMax = 32;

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

    private int CostClass { get; init; }

    private long EstimateNs { get; }

    private object? Client { get; init; }

    private int Connection { get; init; }

    /// <summary>
    /// Estimates the work to build and encode a message with this many keys, events or leases, and this many bytes in total.
    /// </summary>
    public static LongWork ForResponse(long items, long bytes) => new((items * 2000) + (bytes * 3));

    /// <summary>Names whose work it is. Clients, and the connections of each, share the threads equally.</summary>
    public LongWork For(object? client, int connection) => this with { Client = client, Connection = connection };

    /// <summary>
    /// The thread limit per cost class. More would not finish sooner, and would hold more responses in memory. With only one, a hash
    /// would block all large ranges.
    /// </summary>
    internal static int ThreadsPerClassMax(int processors) => Math.Max(2, processors);

    /// <summary>Creates a pool for each cost class but <see cref="Inline"/>.</summary>
    internal static WorkerPool[] CreatePools(IMemberThreads threads, int processors)
    {
        var threadsMax = ThreadsPerClassMax(processors);
        return [new(threads, threadsMax), new(threads, threadsMax), new(threads, threadsMax), new(threads, DiskThreadsMax)];
    }

    /// <summary>Completes at once if this thread already suits the work.</summary>
    public readonly record struct Awaiter : INotifyCompletion
    {
        private readonly LongWork _work;
        private readonly WorkerPool[] _pools;
        private readonly CancellationToken _cancellation;

        internal Awaiter(LongWork work, WorkerPool[] pools, CancellationToken cancellationToken)
        {
            _work = work;
            _pools = pools;
            _cancellation = work.CostClass == Inline ? CancellationToken.None : cancellationToken; // Short work never waits.
        }

        public bool IsCompleted => _work.CostClass == Inline
            ? Leaving.IsCompleted
            : IMemberThreads.MayBlock && (ThreadCostClass == Disk ? _work.CostClass == Disk : _work.CostClass <= ThreadCostClass);

        private int ThreadCostClass => Array.IndexOf(_pools, WorkerPool.Current) + 1;

        /// <summary>Work that needs no thread of its own may still be too long for a socket thread.</summary>
        private RunQueue.Awaiter Leaving => RunQueue.LeaveAsync(when: _work.EstimateNs > NsPerMs / 5);

        public Awaiter GetAwaiter() => this;

        public void OnCompleted(Action continuation)
        {
            if (_work.CostClass == Inline)
            {
                Leaving.OnCompleted(continuation);
            }
            else
            {
                _pools[_work.CostClass - 1].Start(continuation, _work.Client, _work.Connection, _work.EstimateNs, _cancellation);
            }
        }

        public void GetResult() => _cancellation.ThrowIfCancellationRequested();
    }
}
