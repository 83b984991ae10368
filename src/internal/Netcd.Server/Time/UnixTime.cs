namespace Netcd.Server.Time;

/// <summary>Converts between .NET times and the store's Unix nanoseconds.</summary>
public static class UnixTime
{
    private const long NanosecondsPerTick = 100;

    /// <summary>Converts nanoseconds since the Unix epoch to a date. Returns null if it is out of range.</summary>
    public static DateTimeOffset? FromNs(long timeNs)
    {
        var ticks = timeNs / NanosecondsPerTick;
        return ticks >= 0 && ticks <= (DateTimeOffset.MaxValue - DateTimeOffset.UnixEpoch).Ticks
            ? DateTimeOffset.UnixEpoch.AddTicks(ticks)
            : null;
    }

    /// <summary>Nanoseconds since the Unix epoch.</summary>
    public static long NowNs(this TimeProvider time) => time.GetUtcNow().ToUnixNs();

    public static long ToUnixNs(this DateTimeOffset time) => (time.UtcTicks - DateTime.UnixEpoch.Ticks) * NanosecondsPerTick;
}
