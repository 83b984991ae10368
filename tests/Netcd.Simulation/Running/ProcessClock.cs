namespace Netcd.Simulation.Running;

/// <summary>A host's clock as seen by one process. Timers fire in that process, and never after it has died.</summary>
internal sealed class ProcessClock(Timeline timeline, HostClock host, SimulatedProcess process) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => host.UtcNow;

    public override long GetTimestamp() => host.Timestamp;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(ProcessClock clock, TimerCallback callback, object? state) : ITimer
    {
        private TimeSpan _period;
        private int _generation; // A change invalidates the callbacks scheduled before it.

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            _generation++;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                Arm(dueTime);
            }

            return true;
        }

        public void Dispose() => _generation++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Arm(TimeSpan delay)
        {
            var generation = _generation;
            clock.Schedule(delay, () =>
            {
                if (generation != _generation)
                {
                    return;
                }

                if (_period > TimeSpan.Zero)
                {
                    Arm(_period);
                }

                callback(state);
            });
        }
    }

    private void Schedule(TimeSpan delay, Action action) =>
        timeline.After(host.TrueTime(delay), () => process.Execute(action));
}
