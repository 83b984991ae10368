using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Time;

/// <summary>A clock that advances only when a test moves it. Its timers fire on the thread that moves it.</summary>
public sealed class TestClock(DateTimeOffset start) : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly List<TestTimer> _timers = [];
    private DateTimeOffset _now = start;
    private long _timestamp;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The time until each timer that is set fires.</summary>
    public TimeSpan[] ListDueTimes()
    {
        lock (_gate)
        {
            return [.. _timers.Where(static timer => timer.DueAt != long.MaxValue).Select(timer => new TimeSpan(timer.DueAt - _timestamp))];
        }
    }

    /// <summary>Waits until other threads have set their timers. A clock that moved sooner would leave them behind.</summary>
    public Task WaitForTimersAsync(TimeSpan duration, int count = 1) => Poll.UntilAsync($"{count} timers are set to {duration}", () =>
    {
        lock (_gate)
        {
            return _timers.Count(timer => timer.DueAt != long.MaxValue && timer.Duration == duration) == count;
        }
    });

    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            return _now;
        }
    }

    public override long GetTimestamp()
    {
        lock (_gate)
        {
            return _timestamp;
        }
    }

    /// <summary>Advances the time and fires every timer that becomes due, in order of due time.</summary>
    public void Advance(TimeSpan time)
    {
        var until = GetTimestamp() + time.Ticks;
        while (TakeNextDue(until) is { } timer)
        {
            timer.Fire();
        }

        MoveTo(until);
    }

    /// <summary>Advances the time at once, so that a periodic timer fires only once. A burst of ticks could start an election.</summary>
    public void Jump(TimeSpan time)
    {
        MoveTo(GetTimestamp() + time.Ticks);
        Advance(TimeSpan.Zero);
    }

    /// <summary>Steps the wall clock, as an administrator might. Timers are not affected.</summary>
    public void StepWallClock(TimeSpan step)
    {
        lock (_gate)
        {
            _now += step;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new TestTimer(this, callback, state);
        timer.Change(dueTime, period);
        lock (_gate)
        {
            _timers.Add(timer);
        }

        return timer;
    }

    /// <summary>Rearms the timer under the lock, so that no concurrent change of it is lost.</summary>
    private TestTimer? TakeNextDue(long until)
    {
        lock (_gate)
        {
            var next = _timers.Where(timer => timer.DueAt <= until).MinBy(timer => timer.DueAt);
            if (next is not null)
            {
                MoveTo(next.DueAt);
                next.Rearm();
            }

            return next;
        }
    }

    private void MoveTo(long timestamp)
    {
        lock (_gate)
        {
            var passed = Math.Max(timestamp - _timestamp, 0);
            _timestamp += passed;
            _now += TimeSpan.FromTicks(passed);
        }
    }

    private sealed class TestTimer(TestClock clock, TimerCallback callback, object? state) : ITimer
    {
        private long _periodTicks;

        public long DueAt { get; private set; } = long.MaxValue;

        public TimeSpan Duration { get; private set; }

        public void Rearm() => DueAt = _periodTicks > 0 ? clock._timestamp + _periodTicks : long.MaxValue;

        public void Fire() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._gate)
            {
                DueAt = dueTime == Timeout.InfiniteTimeSpan ? long.MaxValue : clock._timestamp + dueTime.Ticks;
                Duration = dueTime;
                _periodTicks = period == Timeout.InfiniteTimeSpan ? 0 : period.Ticks;
                return true;
            }
        }

        public void Dispose()
        {
            lock (clock._gate)
            {
                clock._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
