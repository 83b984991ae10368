using Netcd.Raft.Messages;

namespace Netcd.Raft.Wire;

/// <summary>Carries netcd's own flags in the reject hint of the messages in which etcd ignores that field.</summary>
internal static class RejectHints
{
    private const ulong AvoidsLeadership = 1;
    private const ulong Repair = 2;
    private const ulong ChecksProposalTerms = 3;

    public static ulong Encode(Message message) => message switch
    {
        { IsForRepair: true } => Repair,
        { AvoidsLeadership: true } => AvoidsLeadership,
        { ChecksProposalTerms: true } => ChecksProposalTerms,
        _ => message.RejectHint,
    };

    public static (ulong RejectHint, bool AvoidsLeadership, bool IsForRepair, bool ChecksProposalTerms) Decode(
        MessageType type, ulong field) => (type, field) switch
        {
            (MessageType.HeartbeatResponse, AvoidsLeadership) => (0, true, false, false),
            (MessageType.HeartbeatResponse or MessageType.Snapshot, Repair) => (0, false, true, false),
            (MessageType.Heartbeat or MessageType.Append, ChecksProposalTerms) => (0, false, false, true),
            _ => (field, false, false, false),
        };
}
