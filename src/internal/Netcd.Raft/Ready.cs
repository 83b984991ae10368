using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.ReadIndex;

namespace Netcd.Raft;

/// <summary>
/// Work that <see cref="RaftNode"/> hands to its driver, to be done in this order: send the before-sync messages; restore the snapshot;
/// persist the entries and the hard state; send the after-sync messages; apply the committed entries; call
/// <see cref="RaftNode.Advance"/>.
/// </summary>
/// <remarks>
/// If persisting fails, drop it without calling <see cref="RaftNode.Advance"/>. The next Ready repeats everything except the
/// before-sync messages.
/// </remarks>
public sealed record Ready
{
    /// <summary>A leader's messages, which may be sent in parallel with its own disk write (thesis §10.2.1).</summary>
    public required IReadOnlyList<Message> SendBeforeSync { get; init; }

    /// <summary>
    /// The metadata of a snapshot that replaces the log and the state machine, or null if none arrived. The snapshot must be durable
    /// before the hard state is saved.
    /// </summary>
    public required SnapshotMetadata? Snapshot { get; init; }

    /// <summary>Entries to append to the log on disk. The first may overwrite an existing entry at its index.</summary>
    public required IReadOnlyList<Entry> Entries { get; init; }

    public required HardState HardState { get; init; }

    /// <summary>
    /// Whether the term or vote changed or a snapshot arrived, so the hard state must be persisted with the entries. A changed commit
    /// index alone need not survive a crash, since it is learned again (Raft §5.3).
    /// </summary>
    public required bool MustSaveState { get; init; }

    /// <summary>Votes and acknowledgements, which promise the state being persisted.</summary>
    public required IReadOnlyList<Message> SendAfterSync { get; init; }

    /// <summary>Committed entries in order. All of them are already on this member's disk.</summary>
    public required IReadOnlyList<Entry> Committed { get; init; }

    /// <summary>Reads that may be served once their index is applied.</summary>
    public required IReadOnlyList<ReadState> ReadStates { get; init; }
}
