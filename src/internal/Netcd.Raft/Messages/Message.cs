using Netcd.Raft.Log;

namespace Netcd.Raft.Messages;

/// <summary>A Raft message between members. Immutable. Do not compare with <c>==</c>.</summary>
public sealed record Message
{
    public required MessageType Type { get; init; }

    /// <summary>Zero in a message that must not be sent.</summary>
    public MemberId To { get; init; }

    public MemberId From { get; init; }

    /// <summary>
    /// The sender's term; 0 for a forwarded read. A proposal with a term is bound to it: only the leader of that term appends it, and
    /// nobody forwards it. A proposal with 0 is forwarded until it reaches any leader, as in etcd.
    /// </summary>
    public ulong Term { get; init; }

    /// <summary>
    /// In an append, the entry before the first one. In a vote request, the candidate's last entry. In a response, the term is 0 and
    /// the index is the last matching one or, if rejected, the one that did not match.
    /// </summary>
    public EntryId Previous { get; init; }

    public IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>The index up to which the recipient may commit.</summary>
    public ulong Commit { get; init; }

    /// <summary>The metadata of a snapshot, whose data is sent separately. Null in all other messages.</summary>
    public SnapshotMetadata? Snapshot { get; init; }

    /// <summary>
    /// Refuses a vote or an append. In a heartbeat response, the sender cannot write. In a heartbeat to such a member, the leader
    /// commits without it. etcd neither sets nor reads it in those two.
    /// </summary>
    public bool Reject { get; init; }

    /// <summary>In a rejected append, the follower's last index.</summary>
    public ulong RejectHint { get; init; }

    /// <summary>In a heartbeat response, that the sender should not get the leadership.</summary>
    public bool AvoidsLeadership { get; init; }

    /// <summary>In a heartbeat or an append, that the leader takes proposals with a term. etcd does not.</summary>
    public bool ChecksProposalTerms { get; init; }

    /// <summary>Marks a heartbeat response that asks any member for its state, and the snapshot that this member sends.</summary>
    public bool IsForRepair { get; init; }

    /// <summary>The sender's history; null from an etcd.</summary>
    public HistoryId? History { get; init; }

    /// <summary>In a heartbeat, a value that the recipient echoes. In a vote request, marks a leadership transfer.</summary>
    public ReadOnlyMemory<byte> Context { get; init; }
}
