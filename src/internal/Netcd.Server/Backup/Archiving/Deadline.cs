namespace Netcd.Server.Backup.Archiving;

/// <summary>When something may be done again, on the monotonic clock. At first it is due.</summary>
internal sealed class Deadline(TimeProvider time)
{
    private long _setAt = time.GetTimestamp();
    private TimeSpan _delay;

    public bool IsDue => time.GetElapsedTime(_setAt) >= _delay;

    public TimeSpan Left => TimeSpan.FromTicks(Math.Max(0, (_delay - time.GetElapsedTime(_setAt)).Ticks));

    public void Set(TimeSpan delay) => (_setAt, _delay) = (time.GetTimestamp(), delay);
}
