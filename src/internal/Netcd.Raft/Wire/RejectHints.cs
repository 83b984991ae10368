using Netcd.Raft.Messages;

namespace Netcd.Raft.Wire;

/// <summary>Carries netcd's own flags in the reject hint of heartbeat responses and snapshots, where etcd ignores that field.</summary>
internal static class RejectHints
{
    private const ulong AvoidsLeadership = 1;
    private const ulong Repair = 2;

    public static ulong Encode(Message message) =>
        message.IsForRepair ? Repair : message.AvoidsLeadership ? AvoidsLeadership : message.RejectHint;

    public static (ulong RejectHint, bool AvoidsLeadership, bool IsForRepair) Decode(MessageType type, ulong field) => (type, field) switch
    {
        (MessageType.HeartbeatResponse, AvoidsLeadership) => (0, true, false),
        (MessageType.HeartbeatResponse or MessageType.Snapshot, Repair) => (0, false, true),
        _ => (field, false, false),
    };
}
