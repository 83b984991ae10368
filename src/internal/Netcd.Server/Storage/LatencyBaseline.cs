namespace Netcd.Server.Storage;

/// <summary>Compares the slowest operation of each tick with what is usual without background work. Not thread-safe.</summary>
internal sealed class LatencyBaseline
{
    /// <summary>An operation is slow if it takes this much more than twice the usual time.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(10);

    private TimeSpan? _slowestInTick;

    /// <summary>It follows peaks, so that noise slows no work.</summary>
    public TimeSpan Usual { get; private set; }

    public TimeSpan SlowAfter => (2 * Usual) + Tolerance;

    public void Add(TimeSpan elapsed) => _slowestInTick = _slowestInTick > elapsed ? _slowestInTick : elapsed;

    /// <summary>Returns whether the tick had a slow operation.</summary>
    /// <param name="isUsual">Whether no background work can have slowed it.</param>
    public bool EndTick(bool isUsual)
    {
        if (_slowestInTick is not { } slowest)
        {
            return false;
        }

        _slowestInTick = null;
        if (isUsual)
        {
            Usual += (slowest - Usual) / (slowest > Usual ? 4 : 32);
        }

        return slowest > SlowAfter;
    }
}
