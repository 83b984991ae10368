using Netcd.SharedSource;

namespace Netcd.Http.Http2;

/// <summary>Passes the requests of clients to a backlogged thread pool one batch of connections at a time. Thread-safe.</summary>
/// <remarks>
/// The pool is first come, first served. After a pause, thousands of connections would put seconds of work before each step of a peer's
/// request. That would time out, and the clients, who wait for it, would send more. Here they wait instead, and their bytes add up to
/// fewer reads.
/// </remarks>
internal sealed class InputThrottle
{
    /// <summary>Counting the backlog takes a lock for each thread, so only one of this many reads does.</summary>
    public const int SampleReads = 32;

    /// <summary>A backlog of this many batches starts the throttling.</summary>
    public const int BacklogBatchesMax = 4;

    private readonly Lock _lock = new();
    private readonly Queue<TaskCompletionSource> _batches = [];
    private readonly int _batchSize;
    private readonly Func<long> _readBacklog;
    private readonly PoolWorkers _worker;
    private Task _newest = Task.CompletedTask;
    private int _roomInNewest;
    private uint _reads; // Lost updates do no harm.
    private volatile bool _isThrottling;

    /// <param name="batchSize">How many connections go on at once.</param>
    /// <param name="readBacklog">Returns the work items that wait in the pool.</param>
    /// <param name="schedule">Runs a work item behind those.</param>
    public InputThrottle(int batchSize, Func<long> readBacklog, Action<IThreadPoolWorkItem> schedule)
    {
        (_batchSize, _readBacklog) = (batchSize, readBacklog);
        _worker = new PoolWorkers(ReleaseOldest, () => _isThrottling, schedule);
    }

    public static InputThrottle OfThreadPool { get; } =
        new(64 * Environment.ProcessorCount, static () => ThreadPool.PendingWorkItemCount, PoolWorkers.ScheduleLast);

    /// <summary>Completes when a connection may handle the bytes that it has read.</summary>
    public Task WaitAsync() =>
        _isThrottling || (++_reads % SampleReads == 0 && _readBacklog() > BacklogBatchesMax * _batchSize) ? Enqueue() : Task.CompletedTask;

    /// <summary>The throttling ends only when the pool has done the work of the last batch.</summary>
    private void ReleaseOldest()
    {
        TaskCompletionSource? oldest;
        lock (_lock)
        {
            _isThrottling = _batches.TryDequeue(out oldest);
            _roomInNewest = _batches.Count > 0 ? _roomInNewest : 0;
        }

        oldest?.SetResult();
    }

    private Task Enqueue()
    {
        Task turn;
        lock (_lock)
        {
            if (_roomInNewest == 0)
            {
                var batch = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _batches.Enqueue(batch);
                (_newest, _roomInNewest) = (batch.Task, _batchSize);
            }

            _roomInNewest--;
            _isThrottling = true;
            turn = _newest;
        }

        _worker.Wake(workersWanted: 1);
        return turn;
    }
}
