namespace Netcd.Server.Scheduling;

/// <summary>Counts what requests have reserved, and queues those that do not fit yet. Its owner has the limit. Thread-safe.</summary>
/// <remarks>Unlike a <see cref="SemaphoreSlim"/>, it needs no thread pool, so the simulator can run it.</remarks>
public sealed class Budget(TimeProvider time, IMemberThreads threads)
{
    /// <summary>Space is also freed without a release: from a compaction, a commit or the garbage collector.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _waiters = [];
    private long _reserved;

    /// <summary>Waits until a request is admitted or refused. Only the first waiter polls, and each is asked at least once.</summary>
    /// <returns>False after the timeout. Those ahead time out first, so the turn comes in time.</returns>
    public async Task<bool> WaitAsync(Func<bool> tryDecide, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var place = new LinkedListNode<TaskCompletionSource>(threads.CreateWaiter());
        try
        {
            await EnterAsync(place).WaitAsync(cancellationToken);
            while (!tryDecide())
            {
                if (time.GetElapsedTime(startedAt) >= timeout)
                {
                    return false;
                }

                await Task.Delay(PollInterval, time, cancellationToken);
            }

            return true;
        }
        finally
        {
            Leave(place)?.SetResult();
        }
    }

    internal long Add(long amount) => Interlocked.Add(ref _reserved, amount);

    private Task EnterAsync(LinkedListNode<TaskCompletionSource> place)
    {
        using var scope = _gate.EnterScope();
        _waiters.AddLast(place);
        return _waiters.Count == 1 ? Task.CompletedTask : place.Value.Task;
    }

    /// <summary>Returns the waiter whose turn begins.</summary>
    private TaskCompletionSource? Leave(LinkedListNode<TaskCompletionSource> place)
    {
        using var scope = _gate.EnterScope();
        var next = place == _waiters.First ? place.Next?.Value : null;
        _waiters.Remove(place);
        return next;
    }
}
