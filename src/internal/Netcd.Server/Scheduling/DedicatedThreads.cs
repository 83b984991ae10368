using System.Diagnostics;
using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>The real threads, which all members of a process share: dedicated ones for what blocks, and the pool for the rest.</summary>
public sealed class DedicatedThreads : IMemberThreads
{
    public static readonly IMemberThreads Instance = new DedicatedThreads();

    /// <summary>A worker waits so long for more work before it ends. Otherwise a restore would start a thread for each object.</summary>
    private const int WorkerIdleMs = 100;

    private readonly WorkerPool[] _pools;
    private readonly Queue<Action> _forIdleWorkers = new(); // Also the lock. It never has more items than there are idle workers.
    private int _idleWorkers;

    private DedicatedThreads() => _pools = LongWork.CreatePools(this, Environment.ProcessorCount);

    WorkerPool[] IMemberThreads.Pools => _pools;

    TaskCreationOptions IMemberThreads.WaiterOptions => TaskCreationOptions.RunContinuationsAsynchronously;

    void IMemberThreads.Start(IDriverLoop driver) => DriverThreads.Start(driver);

    /// <summary>The driver's timed wait is cheaper than a timer, but follows only the system clock. A host may bring its own.</summary>
    ITimer? IMemberThreads.StartTicks(IDriverLoop driver, TimeSpan interval, TimeProvider time)
    {
        var isSystemTime = time.TimestampFrequency == Stopwatch.Frequency
            && time.GetElapsedTime(Stopwatch.GetTimestamp()).Duration() < TimeSpan.FromSeconds(1);
        if (!isSystemTime)
        {
            return driver.TickByTimer(interval, time);
        }

        driver.TickByPolling(interval);
        return null;
    }

    void IMemberThreads.Post(Action<object?> work, object? state) => RunQueue.Post(work, state);

    void IMemberThreads.PostLast(IThreadPoolWorkItem work) =>
        RunQueue.Share(static item => PoolWorkers.ScheduleLast((IThreadPoolWorkItem)item!), work);

    /// <summary>Avoids the thread pool, which has one thread per processor: requests would lose one of them for seconds.</summary>
    Task IMemberThreads.Run(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    void IMemberThreads.StartWorker(Action work)
    {
        lock (_forIdleWorkers)
        {
            if (_forIdleWorkers.Count < _idleWorkers)
            {
                _forIdleWorkers.Enqueue(work);
                Monitor.Pulse(_forIdleWorkers);
                return;
            }
        }

        try
        {
            new Thread(() => Work(work)) { IsBackground = true, Name = "netcd worker" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            _ = Task.Run(work, CancellationToken.None); // The process cannot start more threads.
        }
    }

    private void Work(Action first)
    {
        for (var next = first; next is not null; next = WaitForWork())
        {
            next();
        }
    }

    private Action? WaitForWork()
    {
        lock (_forIdleWorkers)
        {
            _idleWorkers++;
            Monitor.Wait(_forIdleWorkers, WorkerIdleMs);
            _idleWorkers--;
            return _forIdleWorkers.TryDequeue(out var work) ? work : null;
        }
    }
}
