using System.Runtime.CompilerServices;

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

    private static readonly Lane[] Lanes =
        [new(1, ThreadsPerClassMax), new(2, ThreadsPerClassMax), new(3, ThreadsPerClassMax), new(Disk, DiskThreadsMax)];

    [ThreadStatic]
    private static int _threadCostClass;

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

    private CancellationToken Cancellation { get; init; }

    public bool IsCompleted => CostClass == Inline || (_threadCostClass == Disk ? CostClass == Disk : CostClass <= _threadCostClass);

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

    public void OnCompleted(Action continuation) => Lanes[CostClass - 1].Start(this, continuation);

    public void GetResult() => Cancellation.ThrowIfCancellationRequested();

    /// <summary>The threads of one cost class, and the work that waits for them.</summary>
    private sealed class Lane(int costClass, int threadsMax)
    {
        private readonly Lock _gate = new();
        private ClientQueue<Waiter> _waiting = new();
        private int _canceledCount; // They are still in the queue.
        private int _threads;

        public void Start(LongWork work, Action continuation)
        {
            lock (_gate)
            {
                if (_threads == threadsMax)
                {
                    var waiter = new Waiter(work) { Continuation = continuation };
                    Enqueue(waiter);
                    waiter.Registration = work.Cancellation.UnsafeRegister(_ => Cancel(waiter), state: null);
                    return;
                }

                _threads++;
            }

            try
            {
                new Thread(() => Run(continuation)) { IsBackground = true, Name = "netcd long call" }.UnsafeStart();
            }
            catch (OutOfMemoryException)
            {
                _ = Task.Run(() => Run(continuation)); // The process cannot start more threads.
            }
        }

        private void Enqueue(Waiter waiter) => _waiting.Enqueue(
            waiter.Work.Client ?? this, waiter.Work.Connection, waiter, Math.Clamp(waiter.Work.EstimateNs, 1, int.MaxValue));

        /// <summary>Ends the call at once. Behind a disk that hangs, each retry would otherwise keep its request.</summary>
        private void Cancel(Waiter waiter)
        {
            lock (_gate)
            {
                if (waiter.Continuation is not { } continuation)
                {
                    return;
                }

                waiter.Continuation = null;
                ThreadPool.UnsafeQueueUserWorkItem(static resume => resume(), continuation, preferLocal: false);
                if (++_canceledCount > _waiting.Count / 2)
                {
                    RemoveCanceled();
                }
            }
        }

        private void RemoveCanceled()
        {
            var all = _waiting;
            _waiting = new();
            _canceledCount = 0;
            while (all.TryDequeue(out var waiter))
            {
                if (waiter.Continuation is not null)
                {
                    Enqueue(waiter);
                }
            }
        }

        private void Run(Action first)
        {
            _threadCostClass = costClass;
            for (var next = first; next is not null; next = TakeNext())
            {
                next(); // The continuation of an async method, which stores any exception in its task.
            }

            _threadCostClass = Inline;
        }

        private Action? TakeNext()
        {
            lock (_gate)
            {
                for (; _waiting.TryDequeue(out var next); _canceledCount--)
                {
                    if (next.Continuation is { } continuation)
                    {
                        next.Continuation = null;
                        next.Registration.Unregister();
                        return continuation;
                    }
                }

                _threads--;
                return null;
            }
        }
    }

    private sealed class Waiter(LongWork work)
    {
        public LongWork Work => work;

        /// <summary>Null once it is taken or canceled.</summary>
        public Action? Continuation { get; set; }

        public CancellationTokenRegistration Registration { get; set; }
    }
}
