using System.Collections.Immutable;

namespace Netcd.Raft.Log;

/// <summary>The log position of a snapshot, and the configuration at that position.</summary>
public sealed record SnapshotMetadata
{
    public required EntryId Id { get; init; }

    /// <summary>The voters at that index, in ascending order.</summary>
    public ImmutableArray<MemberId> Voters { get; init; } = [];

    /// <summary>The learners at that index, in ascending order.</summary>
    public ImmutableArray<MemberId> Learners { get; init; } = [];
}
