namespace Netcd.Ctl.Output.Progress;

/// <summary>Counts work from any thread, and measures its rate.</summary>
internal sealed class ProgressMeter(ProgressUnit unit, TimeProvider clock)
{
    /// <summary>The rate is that of this last period, because it drops as soon as a file is no longer in the page cache.</summary>
    private static readonly TimeSpan RatePeriod = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RatePeriodMin = TimeSpan.FromMilliseconds(400);

    private readonly Queue<(long At, long Done)> _samples = new([(clock.GetTimestamp(), 0)]);
    private long _done;
    private long _total = -1;

    /// <summary>The part of a step that it counts, such as "db, pass 2". Null if it counts the whole step.</summary>
    public string? Part { get; init; }

    /// <summary>Null while it is unknown.</summary>
    public long? Total
    {
        get => Volatile.Read(ref _total) is >= 0 and var total ? total : null;
        set => Volatile.Write(ref _total, value ?? -1);
    }

    public long Done
    {
        get => Volatile.Read(ref _done);
        set => Volatile.Write(ref _done, value);
    }

    /// <summary>Returns the new sum.</summary>
    public long Add(long amount) => Interlocked.Add(ref _done, amount);

    /// <summary>Takes a sample, and adds its figures to a reading. Only the line calls it, under its lock.</summary>
    public ProgressReading Read(ProgressReading reading)
    {
        var done = Done;
        _samples.Enqueue((clock.GetTimestamp(), done));
        while (_samples.Count > 2 && clock.GetElapsedTime(_samples.Peek().At) > RatePeriod)
        {
            _samples.Dequeue();
        }

        var oldest = _samples.Peek();
        var period = clock.GetElapsedTime(oldest.At);
        return reading with
        {
            Part = Part,
            Unit = unit,
            Done = done,
            Total = Total >= done ? Total : null,
            PerSecond = period >= RatePeriodMin ? (done - oldest.Done) / period.TotalSeconds : null,
        };
    }
}
