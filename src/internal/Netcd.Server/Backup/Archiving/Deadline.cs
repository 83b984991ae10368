namespace Netcd.Server.Backup.Archiving;

/// <summary>When something may be done again, on the monotonic clock. At first it is due.</summary>
internal sealed class Deadline(TimeProvider time)
{
    private long _setAt = time.GetTimestamp();
    private TimeSpan _delay;

    public bool IsDue => time.GetElapsedTime(_setAt) >= _delay;

    public void Set(TimeSpan delay) => (_setAt, _delay) = (time.GetTimestamp(), delay);
}
