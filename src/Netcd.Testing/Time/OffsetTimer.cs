namespace Netcd.Testing.Time;

/// <summary>A timer of <see cref="OffsetTimeProvider"/>: a system timer that is rearmed whenever the clock is advanced.</summary>
internal sealed class OffsetTimer : ITimer
{
    private const long Never = long.MaxValue;

    private readonly OffsetTimeProvider _time;
    private readonly Action _callback;
    private readonly Lock _gate = new();
    private readonly ITimer _timer;
    private long _dueAt = Never;
    private TimeSpan _period;

    public OffsetTimer(OffsetTimeProvider time, Action callback)
    {
        (_time, _callback) = (time, callback);
        _timer = TimeProvider.System.CreateTimer(
            static timer => ((OffsetTimer)timer!).Fire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        lock (_gate)
        {
            _dueAt = dueTime == Timeout.InfiniteTimeSpan ? Never : _time.GetTimestamp() + dueTime.Ticks;
            _period = period;
            return Arm();
        }
    }

    /// <summary>Sets the system timer to the remaining time, which may have shrunk.</summary>
    public bool Arm()
    {
        lock (_gate)
        {
            return _timer.Change(_dueAt == Never ? Timeout.InfiniteTimeSpan : TimeLeft(), Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose()
    {
        _time.Unregister(this);
        _timer.Dispose();
    }

    public ValueTask DisposeAsync()
    {
        _time.Unregister(this);
        return _timer.DisposeAsync();
    }

    /// <summary>Rounds up to whole milliseconds, because system timers truncate.</summary>
    private TimeSpan TimeLeft() =>
        TimeSpan.FromMilliseconds(Math.Ceiling(TimeSpan.FromTicks(Math.Max(_dueAt - _time.GetTimestamp(), 0)).TotalMilliseconds));

    private void Fire()
    {
        lock (_gate)
        {
            if (_dueAt > _time.GetTimestamp())
            {
                Arm(); // The timer was just changed, or the system timer fired early.
                return;
            }

            _dueAt = _period > TimeSpan.Zero ? _time.GetTimestamp() + _period.Ticks : Never;
            Arm();
        }

        _callback();
    }
}
