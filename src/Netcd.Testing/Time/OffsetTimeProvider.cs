using System.Diagnostics;

namespace Netcd.Testing.Time;

/// <summary>The system clock plus an offset that a test can advance. Timers that become due fire. Thread-safe.</summary>
internal sealed class OffsetTimeProvider : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly HashSet<OffsetTimer> _timers = [];
    private long _offsetTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private TimeSpan Offset => TimeSpan.FromTicks(Volatile.Read(ref _offsetTicks));

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;

    public override long GetTimestamp() => (Stopwatch.GetElapsedTime(startingTimestamp: 0) + Offset).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new OffsetTimer(this, () => callback(state));
        lock (_gate)
        {
            _timers.Add(timer);
        }

        timer.Change(dueTime, period); // Start it after registration, so that no Advance misses it.
        return timer;
    }

    public void Advance(TimeSpan time)
    {
        Interlocked.Add(ref _offsetTicks, time.Ticks);
        OffsetTimer[] timers;
        lock (_gate)
        {
            timers = [.. _timers];
        }

        Array.ForEach(timers, static timer => timer.Arm());
    }

    public void Unregister(OffsetTimer timer)
    {
        lock (_gate)
        {
            _timers.Remove(timer);
        }
    }
}
