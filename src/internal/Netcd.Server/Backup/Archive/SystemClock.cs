namespace Netcd.Server.Backup.Archive;

/// <summary>The system clock, with an ID that changes whenever somebody sets the clock. Thread-safe.</summary>
internal sealed class SystemClock(TimeProvider time, uint firstId)
{
    private readonly Lock _gate = new();
    private long _lastAt = time.GetTimestamp();
    private ClockReading _last = new(time.GetUtcNow().ToUnixTimeMilliseconds(), firstId);

    public ClockReading Read()
    {
        using var scope = _gate.EnterScope();
        var now = time.GetTimestamp();
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var wasSet = Math.Abs(nowMs - _last.Ms - time.GetElapsedTime(_lastAt, now).TotalMilliseconds) > ClockRun.ToleranceMs;
        _lastAt = now;
        return _last = new ClockReading(nowMs, wasSet ? _last.Clock + 1 : _last.Clock);
    }
}

/// <summary>A Unix time, and the <see cref="ClockRun.Clock"/> that gave it.</summary>
internal readonly record struct ClockReading(long Ms, uint Clock);
