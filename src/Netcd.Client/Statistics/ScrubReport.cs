namespace Netcd.Client.Statistics;

/// <summary>The state of a netcd member's scrub, which reads its files to find damage.</summary>
public sealed class ScrubReport
{
    internal ScrubReport()
    {
    }

    /// <summary>Whether a pass runs.</summary>
    public bool IsRunning { get; internal init; }

    /// <summary>What the running pass has read, or else the last one since the member's start.</summary>
    public long ReadBytes { get; internal init; }

    /// <summary>When the last complete pass ended; null if none has.</summary>
    public DateTimeOffset? LastEnd { get; internal init; }

    /// <summary>Each place that the last pass found damaged, with file, offset and keys.</summary>
    public IReadOnlyList<string> Damage { get; internal init; } = [];

    /// <summary>Why the last pass could not read all files, or null.</summary>
    public string? Failure { get; internal init; }
}
