namespace Netcd.Hosting;

/// <summary>The system clock with its own timers: a single thread that sleeps until the next timer is due.</summary>
/// <remarks>
/// .NET's timers wake three threads, three times a second and for each processor, to check for due timers. That is a third of an idle
/// member's work. Callbacks run on the thread pool, like .NET's. Thread-safe.
/// </remarks>
internal sealed class LowWakeupTimeProvider : TimeProvider, IDisposable
{
    private readonly object _gate = new();
    private readonly TimerQueue _queue = new();
    private long _wakeMs = TimerQueue.Never;
    private bool _isStopped;

    public LowWakeupTimeProvider() => new Thread(Run) { Name = "netcd timers", IsBackground = true }.Start();

    /// <summary>The number of queued timers.</summary>
    public int TimerCount
    {
        get
        {
            lock (_gate)
            {
                return _queue.Count;
            }
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new QueuedTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Stops the timer thread. No timer fires afterwards.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.Pulse(_gate);
        }
    }

    private static long NowMs() => (long)System.GetElapsedTime(startingTimestamp: 0).TotalMilliseconds;

    private void Run()
    {
        lock (_gate)
        {
            while (!_isStopped)
            {
                var nowMs = NowMs();
                _queue.Fire(nowMs);
                _wakeMs = _queue.NextMs;
                Monitor.Wait(_gate, _wakeMs == TimerQueue.Never ? Timeout.Infinite : (int)Math.Min(_wakeMs - nowMs, int.MaxValue));
            }
        }
    }

    /// <summary>The caller holds the lock.</summary>
    private void Set(TimerQueue.Entry entry, TimeSpan dueTime, TimeSpan period)
    {
        var dueMs = dueTime < TimeSpan.Zero ? TimerQueue.Never : NowMs() + Milliseconds(dueTime);
        _queue.Set(entry, dueMs, period <= TimeSpan.Zero ? TimerQueue.Never : Milliseconds(period));
        if (dueMs < _wakeMs)
        {
            _wakeMs = dueMs;
            Monitor.Pulse(_gate);
        }
    }

    private static long Milliseconds(TimeSpan time) => (long)Math.Ceiling(time.TotalMilliseconds);

    private sealed class QueuedTimer(LowWakeupTimeProvider owner, TimerCallback callback, object? state) : ITimer
    {
        private readonly TimerQueue.Entry _entry = new(
            () => ThreadPool.UnsafeQueueUserWorkItem(callback.Invoke, state, preferLocal: false));

        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (owner._gate)
            {
                if (!_isDisposed)
                {
                    owner.Set(_entry, dueTime, period);
                }

                return !_isDisposed;
            }
        }

        public void Dispose()
        {
            lock (owner._gate)
            {
                _isDisposed = true;
                owner._queue.Remove(_entry);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
