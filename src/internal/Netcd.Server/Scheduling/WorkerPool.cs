namespace Netcd.Server.Scheduling;

/// <summary>Dedicated threads behind a queue that is fair among clients. A thread ends when no work waits. Thread-safe.</summary>
internal sealed class WorkerPool(string threadName, int threadsMax)
{
    private readonly Lock _gate = new();
    private ClientQueue<Waiter> _waiting = new();
    private int _canceledCount; // They are still in the queue.
    private int _threads;

    /// <summary>The pool of this thread, if any.</summary>
    [field: ThreadStatic]
    public static WorkerPool? Current { get; private set; }

    /// <summary>Runs work, which must not throw. If it is canceled while it waits, it runs on the thread pool, to end at once.</summary>
    public void Start(Action work, object? client, int connection, long cost, CancellationToken cancellationToken)
    {
        if (SynchronizationContext.Current is IMemberThreads simulator)
        {
            _ = simulator.Run(() => Run(work, takeNext: static () => null));
            return;
        }

        lock (_gate)
        {
            if (_threads == threadsMax)
            {
                var waiter = new Waiter(client ?? this, connection, Math.Clamp(cost, 1, int.MaxValue)) { Work = work };
                Enqueue(waiter);
                waiter.Registration = cancellationToken.UnsafeRegister(_ => Cancel(waiter), state: null);
                return;
            }

            _threads++;
        }

        try
        {
            new Thread(() => Run(work, TakeNext)) { IsBackground = true, Name = threadName }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            _ = Task.Run(() => Run(work, TakeNext), CancellationToken.None); // The process cannot start more threads.
        }
    }

    private void Enqueue(Waiter waiter) => _waiting.Enqueue(waiter.Client, waiter.Connection, waiter, waiter.Cost);

    /// <summary>Ends the call at once. Behind a disk that hangs, each retry would otherwise keep its request.</summary>
    private void Cancel(Waiter waiter)
    {
        lock (_gate)
        {
            if (waiter.Work is not { } work)
            {
                return;
            }

            waiter.Work = null;
            ThreadPool.UnsafeQueueUserWorkItem(static resume => resume(), work, preferLocal: false);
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
            if (waiter.Work is not null)
            {
                Enqueue(waiter);
            }
        }
    }

    private void Run(Action first, Func<Action?> takeNext)
    {
        Current = this;
        for (var next = first; next is not null; next = takeNext())
        {
            next();
        }

        Current = null;
    }

    private Action? TakeNext()
    {
        lock (_gate)
        {
            for (; _waiting.TryDequeue(out var next); _canceledCount--)
            {
                if (next.Work is { } work)
                {
                    next.Work = null;
                    next.Registration.Unregister();
                    return work;
                }
            }

            _threads--;
            return null;
        }
    }

    private sealed record Waiter(object Client, int Connection, long Cost)
    {
        /// <summary>Null once it is taken or canceled.</summary>
        public Action? Work { get; set; }

        public CancellationTokenRegistration Registration { get; set; }
    }
}
