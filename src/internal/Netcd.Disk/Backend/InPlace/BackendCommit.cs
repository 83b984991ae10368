using Netcd.Disk.Backend.Schema;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The state that a commit brings the file to, and the upkeep that it may do besides.</summary>
/// <param name="Index">The last entry that the state includes. It must be durable in the log.</param>
/// <param name="Cluster">The membership at that index.</param>
/// <param name="Buckets">All other buckets. That of the keys must have <see cref="BucketSource.ReadAfter"/>.</param>
public sealed record BackendCommit(ulong Index, BackendMembership Cluster, IReadOnlyList<BucketSource> Buckets)
{
    /// <summary>A compaction to take one step in. Pass the same until <see cref="BackendStore.CompactedRevision"/> reaches it.</summary>
    public KeyCompaction? Compaction { get; init; }

    /// <summary>Whether it may take one step in shrinking the file, or in adding checksums.</summary>
    public bool MayShrink { get; init; }

    /// <summary>Limits what that step reads or truncates. It may read as much again as the commit appends, and so keeps up.</summary>
    public long StepBytesMax { get; init; } = long.MaxValue;

    /// <summary>Raises the file's own limit for a step, where commits are rare.</summary>
    public long StepBytesMin { get; init; }
}
