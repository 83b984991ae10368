using Netcd.Disk.Backend.Schema;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>The state that an existing member recovers at startup.</summary>
/// <param name="Metadata">The member and cluster IDs.</param>
/// <param name="Snapshot">The newest usable snapshot; null if the log starts at index 1.</param>
/// <param name="OpenSnapshotData">
/// Reads the snapshot's verified data in chunks, each valid until the next one is read. Null if there is no snapshot file.
/// </param>
/// <param name="State">The latest hard state.</param>
/// <param name="Entries">The entries after the snapshot, without gaps.</param>
public sealed record RecoveredState(
    WalMetadata Metadata,
    SnapshotMetadata? Snapshot,
    Func<IEnumerable<ReadOnlyMemory<byte>>>? OpenSnapshotData,
    HardState State,
    IReadOnlyList<Entry> Entries)
{
    /// <summary>The index of a restore's snapshot, if the log is read from before it; otherwise 0.</summary>
    /// <remarks>etcd's restore writes a log from index 1, but the restored keys are only in <c>db</c>.</remarks>
    public ulong RestoredIndex { get; init; }

    /// <summary>The members and the version of a snapshot that has no file, as from etcd 3.8 on; otherwise null.</summary>
    public BackendMembership? Membership { get; init; }

    /// <summary>The index of the last entry, or of the snapshot if no entry follows it.</summary>
    public ulong LastIndex => (Snapshot?.Id.Index ?? 0) + (ulong)Entries.Count;
}
