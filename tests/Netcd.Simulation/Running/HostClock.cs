namespace Netcd.Simulation.Running;

/// <summary>The clock of one host. It has a skew and a drift, and can be stepped.</summary>
internal sealed class HostClock(Timeline timeline, TimeSpan skew, int driftPpm)
{
    private const int Million = 1_000_000;
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TimeSpan _step;
    private TimeSpan _jump;

    /// <summary>The host's monotonic time. Steps do not affect it.</summary>
    public long Timestamp => TimestampAt(timeline.Now);

    public DateTimeOffset UtcNow => UtcAt(timeline.Now);

    /// <summary>The time that it would have without any step.</summary>
    public DateTimeOffset UnsteppedNow => UtcNow - _step;

    public DateTimeOffset UtcAt(TimeSpan trueTime) => Start + TimeSpan.FromTicks(TimestampAt(trueTime)) + skew + _step;

    /// <summary>Converts a duration on this clock to true time.</summary>
    public TimeSpan TrueTime(TimeSpan counted) => TimeSpan.FromTicks(counted.Ticks - (counted.Ticks * driftPpm / Million));

    /// <summary>Steps the wall clock.</summary>
    public void Step(TimeSpan step) => _step += step;

    /// <summary>Undoes all steps, like a machine that sets its clock at boot.</summary>
    public void ResetSteps() => _step = TimeSpan.Zero;

    /// <summary>Makes even the monotonic time jump, which no real clock does. For planted bugs.</summary>
    public void Jump(TimeSpan jump) => _jump += jump;

    public long TimestampAt(TimeSpan trueTime) => trueTime.Ticks + (trueTime.Ticks * driftPpm / Million) + _jump.Ticks;
}
