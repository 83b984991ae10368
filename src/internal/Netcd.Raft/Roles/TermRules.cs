using Netcd.Raft.Messages;

namespace Netcd.Raft.Roles;

/// <summary>Decides how to handle messages from other terms (Raft §5.1), and which of them may disrupt a live leader.</summary>
internal static class TermRules
{
    /// <summary>The context of a vote request that the leader itself asked for (thesis §4.2.3). The bytes are etcd's.</summary>
    public static ReadOnlyMemory<byte> TransferContext { get; } = "CampaignTransfer"u8.ToArray();

    public static TermAction Decide(RaftNodeState member, Message message)
    {
        if (message.Type.IsForwarded() || message.Term == member.Term)
        {
            return TermAction.Process;
        }

        return message.Term > member.Term ? DecideHigherTerm(member, message) : DecideLowerTerm(member, message.Type);
    }

    private static TermAction DecideHigherTerm(RaftNodeState member, Message message) => message switch
    {
        { Type: MessageType.Vote or MessageType.PreVote } when IsLeaderAlive(member) && !IsTransfer(message) =>
            TermAction.Ignore,
        // A pre-vote carries the term of an election that has not started.
        { Type: MessageType.PreVote } or { Type: MessageType.PreVoteResponse, Reject: false } => TermAction.Process,
        _ => TermAction.RaiseTerm,
    };

    private static TermAction DecideLowerTerm(RaftNodeState member, MessageType type) => type switch
    {
        // etcd 2.3 ignores these. With CheckQuorum, a stale leader must be told: its lease could otherwise block our elections forever.
        _ when !member.Config.CheckQuorum => TermAction.Ignore,
        MessageType.Append or MessageType.Heartbeat => TermAction.NotifyStaleLeader,
        MessageType.PreVote => TermAction.RejectVote,
        _ => TermAction.Ignore,
    };

    private static bool IsLeaderAlive(RaftNodeState member) =>
        member.Config.CheckQuorum
        && member.Leader != MemberId.None
        && (member.Leader == member.Id || member.Timer.IsWithinLease); // A leader checks its own lease.

    private static bool IsTransfer(Message message) => message.Context.Span.SequenceEqual(TransferContext.Span);
}
