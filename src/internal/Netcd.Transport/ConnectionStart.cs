namespace Netcd.Transport;

/// <summary>When a peer became reachable.</summary>
/// <param name="Timestamp">By the monotonic clock, for durations and order.</param>
/// <param name="Time">By the system clock, only to be shown.</param>
public readonly record struct ConnectionStart(long Timestamp, DateTimeOffset Time)
{
    public static ConnectionStart Now(TimeProvider time) => new(time.GetTimestamp(), time.GetUtcNow());
}
