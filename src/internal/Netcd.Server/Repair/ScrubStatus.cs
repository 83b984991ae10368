using Netcd.Disk;

namespace Netcd.Server.Repair;

/// <summary>The state of a member's scrub.</summary>
/// <param name="IsRunning">Whether a pass runs, or was asked for.</param>
/// <param name="ReadBytes">What the running pass has read, or else the last one since the start.</param>
/// <param name="LastEnd">When the last complete pass ended, also before a restart; null if none has.</param>
public sealed record ScrubStatus(bool IsRunning, long ReadBytes, DateTimeOffset? LastEnd)
{
    /// <summary>What the last pass since the start has found.</summary>
    public IReadOnlyList<Damage> Damage { get; init; } = [];

    /// <summary>Why that pass could not read all files, or null.</summary>
    public string? Failure { get; init; }
}
