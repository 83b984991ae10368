using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.ReadIndex;

namespace Netcd.Raft;

/// <summary>
/// Work that <see cref="RaftNode"/> hands to its driver: send the messages; queue the write; restore the snapshot; apply the committed
/// entries; call <see cref="RaftNode.Advance"/>.
/// </summary>
/// <remarks>Nothing in it waits for the disk. What depends on a write comes in a later Ready, after its progress is reported.</remarks>
public sealed record Ready
{
    /// <summary>Messages to send now. Whatever a vote or an acknowledgement among them promises is synced.</summary>
    public required IReadOnlyList<Message> Messages { get; init; }

    /// <summary>Entries to read from the disk for followers. Report each with <see cref="RaftNode.OnLogRead"/>, at any time.</summary>
    public required IReadOnlyList<LogRead> LogReads { get; init; }

    /// <summary>What to add to the log on disk, after all earlier writes; null for nothing.</summary>
    public required LogWrite? Write { get; init; }

    /// <summary>A received snapshot that is on disk, and now replaces the state machine; null for none.</summary>
    public required SnapshotMetadata? Snapshot { get; init; }

    /// <summary>Committed entries in order. They and their commit index are written to this member's log, but may not be synced.</summary>
    public required IReadOnlyList<Entry> Committed { get; init; }

    /// <summary>Reads that may be served once their index is applied.</summary>
    public required IReadOnlyList<ReadState> ReadStates { get; init; }

    public Outgoing Outgoing => new(Messages, LogReads, Write, ReadStates);
}

/// <summary>The part of a <see cref="Ready"/> that changes no state machine, and so needs no <see cref="RaftNode.Advance"/>.</summary>
public readonly record struct Outgoing(
    IReadOnlyList<Message> Messages, IReadOnlyList<LogRead> LogReads, LogWrite? Write, IReadOnlyList<ReadState> ReadStates);
