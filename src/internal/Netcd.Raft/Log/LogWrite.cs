namespace Netcd.Raft.Log;

/// <summary>
/// One addition to the log on disk: the snapshot, then the entries, then the hard state. Report its progress with
/// <see cref="RaftNode.OnWritten"/> and, if <see cref="MustSync"/>, <see cref="RaftNode.OnSynced"/>.
/// </summary>
public sealed record LogWrite
{
    /// <summary>Counts a node's writes from 1.</summary>
    public required long Number { get; init; }

    /// <summary>A received snapshot that replaces the log, or null. It counts as written only once it is durable.</summary>
    public required SnapshotMetadata? Snapshot { get; init; }

    /// <summary>Entries to append. The first may overwrite an existing entry at its index.</summary>
    public required IReadOnlyList<Entry> Entries { get; init; }

    public required HardState HardState { get; init; }

    /// <summary>
    /// False if only the commit index has changed. That need not survive a power cut, since it is learned again (Raft §5.3).
    /// The commit of a configuration change must survive: the members that could report it again may be gone.
    /// </summary>
    public required bool MustSync { get; init; }

    /// <summary>The end of the log after this write.</summary>
    public required EntryId Last { get; init; }
}
