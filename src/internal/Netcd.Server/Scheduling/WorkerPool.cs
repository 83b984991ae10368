namespace Netcd.Server.Scheduling;

/// <summary>Dedicated threads behind a queue that is fair among clients. Thread-safe.</summary>
internal sealed class WorkerPool(IMemberThreads threads, int threadsMax)
{
    private readonly Lock _gate = new();
    private readonly ClientQueue<Waiter> _waiting = new();
    private int _canceledCount; // They are still in the queue.
    private int _threads;

    /// <summary>The pool of this thread, if any.</summary>
    [field: ThreadStatic]
    public static WorkerPool? Current { get; private set; }

    /// <summary>Whether this thread belongs to a pool, or is within <see cref="RunAsWorker"/>. No other work waits for it.</summary>
    [field: ThreadStatic]
    public static bool IsOnWorker { get => field || Current is not null; private set; }

    /// <summary>Runs work on this thread, which its caller has started for that work alone.</summary>
    public static void RunAsWorker(Action work)
    {
        IsOnWorker = true;
        try
        {
            work();
        }
        finally
        {
            IsOnWorker = false;
        }
    }

    /// <summary>Runs work, which must not throw. If it is canceled while it waits, it runs as short work, to end at once.</summary>
    public void Start(Action work, object? client, int connection, long cost, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_threads == threadsMax)
            {
                var waiter = new Waiter { Work = work };
                _waiting.Enqueue(client ?? this, connection, waiter, Math.Clamp(cost, 1, int.MaxValue));
                waiter.Registration = cancellationToken.UnsafeRegister(_ => Cancel(waiter), state: null);
                return;
            }

            _threads++;
        }

        var first = new Waiter { Work = work };
        threads.StartWorker(() => Run(first));
    }

    /// <summary>Ends the call at once. Behind a disk that hangs, each retry would otherwise keep its request.</summary>
    private void Cancel(Waiter waiter)
    {
        lock (_gate)
        {
            if (waiter.Take() is not { } work)
            {
                return;
            }

            threads.Post(static resume => ((Action)resume!)(), work);
            if (++_canceledCount > _waiting.Count / 2)
            {
                _waiting.RemoveAll(static queued => queued.Work is null);
                _canceledCount = 0;
            }
        }
    }

    private void Run(Waiter first)
    {
        Current = this;
        for (var next = first.Take(); next is not null; next = TakeNext())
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
                if (next.Take() is { } work)
                {
                    next.Registration.Unregister();
                    return work;
                }
            }

            _threads--;
            return null;
        }
    }

    private sealed class Waiter
    {
        /// <summary>Null once it is taken or canceled.</summary>
        public Action? Work { get; set; }

        public CancellationTokenRegistration Registration { get; set; }

        /// <summary>Forgets the work, so that a thread that lives on does not keep a finished call in memory.</summary>
        public Action? Take()
        {
            var work = Work;
            Work = null;
            return work;
        }
    }
}
