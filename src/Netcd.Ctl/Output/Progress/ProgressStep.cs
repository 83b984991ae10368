namespace Netcd.Ctl.Output.Progress;

/// <summary>Something that a command does, from <see cref="ProgressLine.Begin(string)"/> until it is disposed.</summary>
internal sealed class ProgressStep(ProgressLine line, string activity, TimeProvider clock) : IDisposable
{
    /// <summary>A part does not say when it is over, such as the reading of a file. It is taken to be after this pause.</summary>
    private static readonly TimeSpan PartPauseMax = TimeSpan.FromSeconds(2);

    private readonly long _begunAt = clock.GetTimestamp();
    private volatile ProgressMeter? _meter;
    private (ProgressMeter? Meter, long Done, long At) _lastChange;

    public TimeSpan Elapsed => clock.GetElapsedTime(_begunAt);

    /// <summary>What counts the step, or its current part. Null if nothing does.</summary>
    public ProgressMeter? Meter
    {
        get => _meter;
        set => _meter = value;
    }

    /// <summary>How often it reads the whole database. Null if that is unknown.</summary>
    public int? Passes { get; set; }

    /// <summary>Whether it is drawn as a bar, and from its start.</summary>
    public bool HasBar { get; set; }

    public void Add(long amount)
    {
        const int KeysPerDraw = 100;
        if (_meter?.Add(amount) is { } done && HasBar && done / KeysPerDraw > (done - amount) / KeysPerDraw)
        {
            line.DrawNow(this, done);
        }
    }

    public void Set(long done, long total)
    {
        if (_meter is { } meter)
        {
            (meter.Total, meter.Done) = (total, done);
        }
    }

    /// <summary>Begins to count a part of the step. If the step counts its own work, the part is not shown.</summary>
    public ProgressMeter BeginPart(string name, long? bytes)
    {
        var part = new ProgressMeter(ProgressUnit.Bytes, clock) { Part = name, Total = bytes };
        if (_meter is not { Part: null })
        {
            _meter = part;
        }

        return part;
    }

    /// <summary>Returns "pass 2 of 3", or less if less is known. The first pass is 1.</summary>
    public string NamePass(int pass) => pass <= Passes ? $"pass {pass} of {Passes}" : $"pass {pass}";

    /// <summary>Only the line calls it, under its lock.</summary>
    public ProgressReading Read()
    {
        var reading = new ProgressReading(activity, Elapsed) { HasBar = HasBar };
        if (_meter is not { } meter)
        {
            return reading;
        }

        var counted = meter.Read(reading);
        if (_lastChange.Meter != meter || _lastChange.Done != counted.Done)
        {
            _lastChange = (meter, counted.Done, clock.GetTimestamp());
        }

        return meter.Part is not null && clock.GetElapsedTime(_lastChange.At) >= PartPauseMax ? reading : counted;
    }

    public void Dispose() => line.End(this);
}
