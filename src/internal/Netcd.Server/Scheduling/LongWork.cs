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

    private static readonly SemaphoreSlim[] Slots =
        [new(ThreadsPerClassMax), new(ThreadsPerClassMax), new(ThreadsPerClassMax), new(DiskThreadsMax)];

    [ThreadStatic]
    private static int _threadCostClass;

    /// <param name="estimateNs">The estimated duration. The order of magnitude is enough.</param>
    public LongWork(long estimateNs) => CostClass = estimateNs switch
    {
        <= 2 * NsPerMs => Inline,
        <= 20 * NsPerMs => 1,
        <= 200 * NsPerMs => 2,
        _ => 3,
    };

    /// <summary>For work that waits for the disk.</summary>
    public static LongWork ForDisk => new() { CostClass = Disk };

    private int CostClass { get; init; }

    public bool IsCompleted => CostClass == Inline || (_threadCostClass == Disk ? CostClass == Disk : CostClass <= _threadCostClass);

    /// <summary>
    /// Estimates the work to build and encode a message with this many keys, events or leases, and this many bytes in total.
    /// </summary>
    public static LongWork ForResponse(long items, long bytes) => new((items * 2000) + (bytes * 3));

    public LongWork GetAwaiter() => this;

    public void OnCompleted(Action continuation) => _ = RunAsync(CostClass, continuation);

    public void GetResult()
    {
    }

    private static async Task RunAsync(int costClass, Action continuation)
    {
        var slots = Slots[costClass - 1];
        await slots.WaitAsync();
        try
        {
            new Thread(Run) { IsBackground = true, Name = "netcd long call" }.Start();
        }
        catch (OutOfMemoryException)
        {
            slots.Release(); // The process cannot start more threads. Run the call on the pool instead.
            await Task.Run(continuation);
        }

        void Run()
        {
            _threadCostClass = costClass;
            continuation(); // The continuation of an async method, which stores any exception in its task.
            slots.Release();
        }
    }
}
