namespace Netcd.Platform;

/// <summary>Feeds a queue to the thread pool in rounds. The queue's owner keeps its order. Thread-safe.</summary>
/// <remarks>
/// The pool is first come, first served. A worker runs one round and then goes to the end of the pool's queue, so other work waits for
/// one round, however long this queue is.
/// </remarks>
/// <param name="runRound">Takes one round from the queue, which may be empty, and runs it.</param>
/// <param name="hasWork">Whether the queue needs another round.</param>
/// <param name="schedule">Runs a round later.</param>
public sealed class PoolWorkers(Action runRound, Func<bool> hasWork, Action<IThreadPoolWorkItem> schedule) : IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private int _count;

    public int Count => Volatile.Read(ref _count);

    public static void ScheduleLast(IThreadPoolWorkItem round) => ThreadPool.UnsafeQueueUserWorkItem(round, preferLocal: false);

    /// <summary>Adds a worker, unless enough run. Call it after adding to the queue, and outside the queue's lock.</summary>
    public void Wake(long workersWanted)
    {
        lock (_lock)
        {
            if (_count >= workersWanted)
            {
                return;
            }

            _count++;
        }

        schedule(this);
    }

    public void Execute()
    {
        runRound();
        lock (_lock)
        {
            if (!hasWork())
            {
                _count--;
                return;
            }
        }

        schedule(this);
    }
}
