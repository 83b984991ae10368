using System.Collections.Immutable;

namespace Netcd.Simulation;

/// <summary>Identifies a run. The seed determines everything; the other options remove parts to shorten it.</summary>
internal sealed record SimulationOptions
{
    public required ulong Seed { get; init; }

    /// <summary>Whether the seed may give a member <c>--avoid-leadership</c>. Tests that count elections turn it off.</summary>
    public bool MayAvoidLeadership { get; init; } = true;

    /// <summary>Whether the seed may draw long entries and small quotas. Tests that measure times turn it off.</summary>
    public bool MayHoldUpWrites { get; init; } = true;

    /// <summary>Whether every third seed has <see cref="Network.OlderReleases"/>. Tests of what those lack turn it off.</summary>
    public bool MayMixReleases { get; init; } = true;

    /// <summary>The numbers of the planned faults to inject, or null for all.</summary>
    public ImmutableSortedSet<int>? Only { get; init; }

    /// <summary>The maximum number of clients.</summary>
    public int ClientsMax { get; init; } = int.MaxValue;

    /// <summary>The latest time at which the fault phase ends and all faults are healed.</summary>
    public TimeSpan Until { get; init; } = TimeSpan.MaxValue;

    /// <summary>6 or 7 for a run with a <see cref="VersionScript"/>; 0 for a cluster that stays at 3.4 or 2.3.</summary>
    public int Minor { get; init; }

    /// <summary>Whether a <see cref="Faults.DamageScript"/> damages files, which the members repair.</summary>
    public bool Damages { get; init; }

    /// <summary>The name of the bug to plant, or null for none.</summary>
    public string? Bug { get; init; }

    /// <summary>Whether to draw the run as for the bug, but without planting it.</summary>
    public bool LeavesBugOut { get; init; }

    /// <summary>Returns the command that reproduces this run.</summary>
    public override string ToString() =>
        $"dotnet run --project tests/Netcd.Simulation -c Release -- --seed {Seed}"
        + (Only is null ? "" : $" --only {(Only.IsEmpty ? "none" : string.Join(',', Only))}")
        + (ClientsMax == int.MaxValue ? "" : $" --clients {ClientsMax}")
        + (Until == TimeSpan.MaxValue ? "" : $" --until {(long)Until.TotalMilliseconds}")
        + (Minor == 0 ? "" : $" --minor {Minor}")
        + (Damages ? " --damage" : "")
        + (Bug is null ? "" : $" --bug {Bug}")
        + (LeavesBugOut ? " --leave-bug-out" : "");
}
