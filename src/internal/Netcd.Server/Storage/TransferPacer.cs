namespace Netcd.Server.Storage;

/// <summary>Sets the rate of one snapshot to a peer: none, unless clients feel the transfer (decision 94). Not thread-safe.</summary>
/// <remarks>
/// Once slow writes fill a twentieth of the time, the transfer pauses to test whether it is their cause. If they end, it continues at
/// half its rate, which then grows again. If not, it continues at full speed, and repeats the test later.
/// </remarks>
/// <param name="slowAfter">A write that takes longer is slow.</param>
/// <param name="time">The member's clock.</param>
internal sealed class TransferPacer(TimeSpan slowAfter, TimeProvider time)
{
    /// <summary>Clients feel so much time in slow writes within <see cref="Window"/>. One write counts for at most half of it.</summary>
    private static readonly TimeSpan SlowTimeMax = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Window = 20 * SlowTimeMax;

    /// <summary>What is queued at a disk or a link delays writes for at least so long after the transfer has slowed down.</summary>
    private static readonly TimeSpan DrainTimeMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TestTimeMin = TimeSpan.FromMilliseconds(300);

    /// <summary>For so long a pause that has helped spares further ones, unless the rate keeps sinking.</summary>
    private static readonly TimeSpan ProofTime = TimeSpan.FromSeconds(10);

    /// <summary>A volume that has spent its budget stays slow in a pause too. So the first test is repeated soon.</summary>
    private static readonly TimeSpan RetestDelayMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetestDelayMax = TimeSpan.FromSeconds(16);

    /// <summary>The transfer makes up for at most this much time at once.</summary>
    private static readonly TimeSpan BurstTime = TimeSpan.FromMilliseconds(10);

    private readonly long _startedAt = time.GetTimestamp();
    private double _rate = double.PositiveInfinity; // All rates are in bytes per second.
    private double _bestRate;
    private (double Bytes, double Seconds) _recent; // They fade within about a second.
    private (TimeSpan Since, TimeSpan Sum)? _slow;
    private (double Rate, TimeSpan Until) _proof;
    private TimeSpan _retestDelay = RetestDelayMin;
    private TimeSpan? _chargedAt;
    private TimeSpan _ignoredUntil;
    private TimeSpan _pausedUntil;
    private TimeSpan _dueAt;

    /// <summary>Whether it keeps half of its best rate, whatever clients feel.</summary>
    public bool Hurries { get; set; }

    private TimeSpan Now => time.GetElapsedTime(_startedAt);

    private double RecentRate => _recent.Seconds > 0 ? _recent.Bytes / _recent.Seconds : 0;

    /// <summary>Takes the time that a write has taken, or has taken so far. Returns whether the transfer now slows down.</summary>
    public bool OnWrite(TimeSpan elapsed)
    {
        var now = Now;
        if (elapsed <= slowAfter || now < _ignoredUntil || _recent.Seconds == 0 || AddSlowWrite(elapsed, now) is not { } onset)
        {
            return false;
        }

        if (now < _pausedUntil)
        {
            (_rate, _proof, _pausedUntil, _dueAt) = (double.PositiveInfinity, default, now, now);
            _ignoredUntil = now + _retestDelay;
            _retestDelay = Min(2 * _retestDelay, RetestDelayMax);
            return false;
        }

        var rate = Math.Min(_rate, RecentRate);
        _rate = Math.Max(Math.Max(rate, Hurries ? _bestRate : 0) / 2, BackgroundPacer.BytesPerSecondMin);
        _ignoredUntil = now + Min(Max(elapsed, DrainTimeMin), Window / 2);
        if (now >= _proof.Until || rate < _proof.Rate * 3 / 4)
        {
            _pausedUntil = _ignoredUntil + Min(Max(2 * onset, TestTimeMin), Window); // Another cause needs as long to show again.
            _proof = (rate, now + ProofTime);
        }

        return true;
    }

    /// <summary>Counts bytes that were sent, and returns how long the transfer must wait now.</summary>
    public TimeSpan Charge(long bytes)
    {
        var now = Now;
        var seconds = (now - Max(_chargedAt ?? now, Min(_pausedUntil, now))).TotalSeconds;
        var kept = Math.Exp(-seconds);
        _chargedAt = now;
        _recent = ((_recent.Bytes * kept) + bytes, (_recent.Seconds * kept) + seconds);
        _bestRate = _recent.Seconds < 0.4 ? RecentRate : Math.Max(_bestRate, RecentRate); // The first bytes only fill buffers.
        _rate *= Math.Exp(seconds / BackgroundPacer.GrowthTime.TotalSeconds);
        _dueAt = Max(_dueAt, now - BurstTime) + TimeSpan.FromSeconds(bytes / _rate);
        return Max(Max(_dueAt, _pausedUntil) - now, TimeSpan.Zero);
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    /// <returns>How long it has taken until clients have felt the slow writes; null if they have not.</returns>
    private TimeSpan? AddSlowWrite(TimeSpan elapsed, TimeSpan now)
    {
        var (since, sum) = _slow is { } slow && now - slow.Since <= Window ? slow : (now, TimeSpan.Zero);
        sum += Min(elapsed, SlowTimeMax / 2);
        _slow = sum < SlowTimeMax ? (since, sum) : null;
        return _slow is null ? now - since : null;
    }
}
