namespace Netcd.Server.Options;

/// <summary>Selects the checks that compare the v3 keys of the members. Immutable. By default etcd's are off, as in etcd.</summary>
public sealed record CorruptionCheckOptions
{
    /// <summary>Whether a member compares with its peers before it restarts (<c>InitialCorruptCheck</c>).</summary>
    public bool ChecksAtStart { get; init; }

    /// <summary>How often the leader compares the newest revision (<c>--corrupt-check-time</c>), or null.</summary>
    public TimeSpan? PeriodicInterval { get; init; }

    /// <summary>How often the leader compares the hashes of new compactions (<c>--compact-hash-check-time</c>), or null.</summary>
    public TimeSpan? CompactionInterval { get; init; }

    /// <summary>Whether the routine comparison may make an etcd member read all its data (<c>--compare-computed-hashes</c>).</summary>
    public bool AsksForComputedHashes { get; init; } = true;
}
