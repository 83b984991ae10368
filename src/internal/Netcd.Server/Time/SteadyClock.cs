namespace Netcd.Server.Time;

/// <summary>
/// A wall clock that slews instead of stepping. It starts from the system clock and advances with the monotonic clock. After the system
/// clock is set, it runs 1% faster or slower until both agree. While a leader sends its time, it follows that instead.
/// </summary>
/// <remarks>
/// Key expiry is computed and checked with this clock, so setting the system clock expires nothing early. Thread-safe.
/// Timers and timestamps come from the underlying provider.
/// </remarks>
public sealed class SteadyClock : TimeProvider
{
    /// <summary>A slew rate of 1%: a hundred times the drift of a poor clock, yet too small to matter for a TTL.</summary>
    private const long TicksPerCorrectedTick = 100;

    private static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest allowed gap between reading the two clocks. A thread that was delayed longer leaves the comparison to the next call.
    /// </summary>
    private static readonly TimeSpan MaxReadGap = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _system;
    private readonly Lock _gate = new();
    private long? _ttlBeganAt;
    private long _offsetNs;
    private Anchor _anchor;
    private long _steppedNs;
    private bool _hasClusterTime;

    /// <param name="system">The system clock.</param>
    /// <param name="offset">How far that is ahead of this one at first.</param>
    public SteadyClock(TimeProvider system, TimeSpan offset)
    {
        ArgumentNullException.ThrowIfNull(system);
        _system = system;
        _anchor = new Anchor(system.GetTimestamp(), (system.GetUtcNow() - offset).UtcTicks, BehindTicks: 0);
    }

    /// <summary>The sum of all forward and backward steps, in nanoseconds. Any thread.</summary>
    /// <remarks>To compare an earlier reading with the current time, shift it by the change in this value.</remarks>
    public long SteppedNs => Volatile.Read(ref _steppedNs);

    /// <summary>What to add to a time of this clock to show it in the system's, to within a second. Normally 0.</summary>
    public long OffsetNs
    {
        get => Volatile.Read(ref _offsetNs);
        internal set => Volatile.Write(ref _offsetNs, value);
    }

    public override long TimestampFrequency => _system.TimestampFrequency;

    public override DateTimeOffset GetUtcNow()
    {
        var anchor = Volatile.Read(ref _anchor);
        var timestamp = _system.GetTimestamp();
        var elapsed = _system.GetElapsedTime(anchor.Timestamp, timestamp);
        var now = anchor.At(elapsed);
        if (elapsed >= CompareInterval)
        {
            Compare(anchor, timestamp, now);
        }

        return new DateTimeOffset(now, TimeSpan.Zero);
    }

    /// <summary>
    /// Synchronizes with the leader's clock, so that all members share one time and a new leader continues from the previous leader's.
    /// One thread only.
    /// </summary>
    /// <param name="leaderTime">A recent reading of the leader's clock.</param>
    /// <remarks>
    /// The reading is a lower bound of the leader's time. If it is ahead, this clock steps to it. If it is behind, this clock only
    /// slews, because the message may have been delayed. The first reading is adopted as it is, unless this clock has led.
    /// </remarks>
    public void Follow(DateTimeOffset leaderTime)
    {
        var timestamp = _system.GetTimestamp();
        var anchor = Volatile.Read(ref _anchor);
        var now = anchor.At(_system.GetElapsedTime(anchor.Timestamp, timestamp));
        var behind = leaderTime.UtcTicks - now;
        var shouldStep = behind > 0 || !_hasClusterTime;
        _hasClusterTime = true;
        if (shouldStep)
        {
            StepTo(timestamp, leaderTime, now);
        }
        else
        {
            Volatile.Write(ref _anchor, new Anchor(timestamp, now, behind));
        }
    }

    /// <summary>Makes this clock the cluster's, so that no delayed message of a later leader sets it back. One thread only.</summary>
    public void Lead() => _hasClusterTime = true;

    /// <summary>Steps forward to a time that the leader's clock is known to have passed. One thread only.</summary>
    public void AdvanceTo(DateTimeOffset passed)
    {
        if (GetUtcNow() is var now && passed > now)
        {
            StepTo(_system.GetTimestamp(), passed, now.UtcTicks);
        }
    }

    /// <summary>Returns the time from which a new TTL counts. <see cref="ResetIfUnused"/> leaves its request time to arrive.</summary>
    public DateTimeOffset BeginTtl()
    {
        using var scope = _gate.EnterScope();
        _ttlBeganAt = GetTimestamp();
        return GetUtcNow();
    }

    public override long GetTimestamp() => _system.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _system.CreateTimer(callback, state, dueTime, period);

    /// <summary>Steps to the system clock. One thread only.</summary>
    internal void Reset() => StepTo(_system.GetTimestamp(), _system.GetUtcNow(), GetUtcNow().UtcTicks);

    /// <summary>The same, unless a TTL has begun within the given time.</summary>
    internal void ResetIfUnused(TimeSpan time)
    {
        using var scope = _gate.EnterScope();
        if (_ttlBeganAt is not { } beganAt || GetElapsedTime(beganAt) > time)
        {
            Reset();
        }
    }

    private void StepTo(long timestamp, DateTimeOffset to, long now)
    {
        Volatile.Write(ref _anchor, new Anchor(timestamp, to.UtcTicks, BehindTicks: 0));
        Volatile.Write(ref _steppedNs, _steppedNs + ((to.UtcTicks - now) * TimeSpan.NanosecondsPerTick));
    }

    private void Compare(Anchor anchor, long timestamp, long now)
    {
        var behind = _system.GetUtcNow().UtcTicks - now;
        if (_system.GetElapsedTime(timestamp) < MaxReadGap)
        {
            // The first thread wins. The others would have set nearly the same anchor.
            Interlocked.CompareExchange(ref _anchor, new Anchor(timestamp, now, behind), anchor);
        }
    }

    /// <summary>The point at which this clock was last compared with the system clock.</summary>
    private sealed record Anchor(long Timestamp, long UtcTicks, long BehindTicks)
    {
        public long At(TimeSpan elapsed)
        {
            // Clamp, so that the correction never overshoots, however long the clock goes unread.
            var correctionMax = Math.Max(elapsed.Ticks, 0) / TicksPerCorrectedTick;
            return UtcTicks + elapsed.Ticks + Math.Clamp(BehindTicks, -correctionMax, correctionMax);
        }
    }
}
