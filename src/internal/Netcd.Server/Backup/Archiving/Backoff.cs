namespace Netcd.Server.Backup.Archiving;

/// <summary>Spaces costly work. The first time it is due at once, and the pause doubles until the work has been calm for a while.</summary>
internal sealed class Backoff(TimeProvider time, TimeSpan pauseMin, TimeSpan pauseMax, TimeSpan calmTime)
{
    private readonly Deadline _next = new(time);
    private readonly Deadline _calm = new(time);
    private TimeSpan _pause;

    public bool IsDue => _next.IsDue;

    public void OnDone()
    {
        _pause = _calm.IsDue ? pauseMin : TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, pauseMax.Ticks));
        _next.Set(_pause);
        _calm.Set(calmTime);
    }
}
