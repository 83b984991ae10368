namespace Netcd.Raft.Messages;

/// <summary>The type of a <see cref="Message"/>. The values are etcd's wire values. Local types are never sent.</summary>
public enum MessageType
{
    /// <summary>Local: campaign now.</summary>
    Hup = 0,

    /// <summary>Local: a leader's heartbeat is due.</summary>
    Beat = 1,

    /// <summary>A follower forwards a proposal to the leader.</summary>
    Propose = 2,

    Append = 3,
    AppendResponse = 4,
    Vote = 5,
    VoteResponse = 6,
    Snapshot = 7,
    Heartbeat = 8,
    HeartbeatResponse = 9,

    /// <summary>Local: a message could not be delivered.</summary>
    Unreachable = 10,

    /// <summary>Local: the result of sending a snapshot.</summary>
    SnapshotStatus = 11,

    /// <summary>Local: the leader checks whether a quorum is active.</summary>
    CheckQuorum = 12,

    /// <summary>Asks the leader to transfer leadership to the member named as the sender (3.4 dialect).</summary>
    TransferLeader = 13,

    /// <summary>Tells the transfer target to campaign at once (3.4 dialect, and between netcd members).</summary>
    TimeoutNow = 14,

    /// <summary>Asks the leader for an index at which a read is linearizable (3.4 dialect).</summary>
    ReadIndex = 15,

    ReadIndexResponse = 16,
    PreVote = 17,
    PreVoteResponse = 18,
}
