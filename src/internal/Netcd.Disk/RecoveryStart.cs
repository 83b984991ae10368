using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>The snapshot that a member starts from, and the log after it.</summary>
/// <param name="Snapshot">Null if the log starts at index 1.</param>
/// <param name="File">Its file; null without a snapshot, or if <c>db</c> stands for one.</param>
/// <param name="Contents">The log.</param>
internal sealed record RecoveryStart(SnapshotMetadata? Snapshot, SnapshotFile? File, WalContents Contents)
{
    /// <summary>What <c>db</c> says, if the snapshot is at its index. The file or the marker may then be missing.</summary>
    public BackendMembership? Membership { get; init; }

    public EntryId Id => Snapshot?.Id ?? EntryId.Zero;

    public RecoveredState ToState(IFileSystem fileSystem) => new(
        Contents.Metadata!, // The reader throws if this is missing.
        Snapshot,
        File is { } file ? () => file.ReadData(fileSystem) : null,
        Contents.State with { Commit = Math.Max(Contents.State.Commit, Id.Index) },
        Contents.Entries)
    {
        Membership = File is null ? Membership : null,
    };
}
