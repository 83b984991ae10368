namespace Netcd.Raft.Messages;

/// <summary>Classifies message types.</summary>
internal static class MessageTypeExtensions
{
    /// <summary>Whether only the leader of the message's term sends it.</summary>
    public static bool IsFromLeader(this MessageType type) =>
        type is MessageType.Append or MessageType.Heartbeat or MessageType.Snapshot;

    /// <summary>Whether it responds to a request that is sent only to members of the configuration.</summary>
    public static bool IsResponse(this MessageType type) => type
        is MessageType.AppendResponse
        or MessageType.HeartbeatResponse
        or MessageType.VoteResponse
        or MessageType.PreVoteResponse;

    /// <summary>Whether it is a client's request on its way to the leader. Such a message never changes a term.</summary>
    public static bool IsForwarded(this MessageType type) => type is MessageType.Propose or MessageType.ReadIndex;
}
