namespace Netcd.Ctl.Output.Progress;

/// <summary>What is known about a step at one moment.</summary>
/// <param name="Activity">What it does.</param>
/// <param name="Elapsed">The time since it began.</param>
internal sealed record ProgressReading(string Activity, TimeSpan Elapsed)
{
    /// <inheritdoc cref="ProgressMeter.Part"/>
    public string? Part { get; init; }

    /// <inheritdoc cref="ProgressStep.HasBar"/>
    public bool HasBar { get; init; }

    /// <summary>Null if nothing is counted.</summary>
    public ProgressUnit? Unit { get; init; }

    public long Done { get; init; }

    /// <summary>Null if it is unknown.</summary>
    public long? Total { get; init; }

    /// <summary>Null if it is too early to say.</summary>
    public double? PerSecond { get; init; }
}
