namespace Netcd.SharedSource;

/// <summary>
/// A point in time on both the monotonic clock and the wall clock. The monotonic clock may stop while the machine sleeps. The wall
/// clock keeps running then, but can be adjusted.
/// </summary>
internal sealed record DualTimestamp(long Timestamp, DateTimeOffset Time)
{
    public static DualTimestamp Now(TimeProvider clock) => new(clock.GetTimestamp(), clock.GetUtcNow());

    /// <summary>Returns the elapsed time, as the larger of the two clocks' measurements.</summary>
    public TimeSpan Elapsed(TimeProvider clock)
    {
        var (monotonic, wall) = (clock.GetElapsedTime(Timestamp), clock.GetUtcNow() - Time);
        return monotonic > wall ? monotonic : wall;
    }
}
