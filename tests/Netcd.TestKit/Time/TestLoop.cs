namespace Netcd.TestKit.Time;

/// <summary>Runs a test and all that it awaits, one item at a time and in a fixed order. So the machine's load changes nothing.</summary>
public class TestLoop : SynchronizationContext
{
    [ThreadStatic]
    private static TestLoop? _ofThread;

    private readonly Queue<Action> _ready = []; // Also the lock.
    private readonly Queue<Action> _whenIdle = [];

    /// <summary>How much work has come from other threads. The loop cannot tell when such work is still under way.</summary>
    public int ForeignPosts { get; private set; }

    /// <summary>The loop that this thread runs, if any.</summary>
    protected static TestLoop? OfThread => _ofThread;

    /// <summary>Blocks the caller, as a disk would. Another thread runs its loop, until the caller resumes.</summary>
    public static void Block(Task until)
    {
        if (_ofThread is not { } loop || until.IsCompleted)
        {
            Task.WaitAny(until);
            return;
        }

        var resumed = new TaskCompletionSource();
        until.GetAwaiter().OnCompleted(() => loop.Post(() => Leave(resumed.SetResult)));
        loop.StartThread();
        resumed.Task.Wait();
    }

    /// <summary>Runs the loop until the work has ended.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            var running = work();
            running.GetAwaiter().OnCompleted(() => Post(() => Leave(() => done.SetFromTask(running))));
        });
        StartThread();
        return done.Task;
    }

    /// <summary>Completes when all else waits: for the clock, for the test, or in <see cref="Block"/>.</summary>
    public Task WhenIdleAsync()
    {
        var idle = new TaskCompletionSource();
        Add(_whenIdle, idle.SetResult);
        return idle.Task;
    }

    public void Post(Action work) => Add(_ready, work);

    public override void Post(SendOrPostCallback d, object? state) => Post(() => d(state));

    private static void Leave(Action then)
    {
        _ofThread = null;
        then();
    }

    private void Add(Queue<Action> queue, Action work)
    {
        lock (_ready)
        {
            ForeignPosts += _ofThread == this ? 0 : 1;
            queue.Enqueue(work);
            Monitor.Pulse(_ready);
        }
    }

    private void StartThread() => new Thread(Run) { IsBackground = true, Name = "event loop" }.UnsafeStart();

    private void Run()
    {
        for (_ofThread = this; _ofThread is not null;)
        {
            Action? next;
            lock (_ready)
            {
                // The framework sends a few continuations through the pool, such as those of CancelAsync.
                while (!_ready.TryDequeue(out next) && (ThreadPool.PendingWorkItemCount > 0 || !_whenIdle.TryDequeue(out next)))
                {
                    Monitor.Wait(_ready, _whenIdle.Count > 0 ? 1 : Timeout.Infinite);
                }
            }

            SetSynchronizationContext(this);
            next();
        }
    }
}
