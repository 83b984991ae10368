using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport.Framing;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Inbound;

/// <summary>Passes messages from peers to the local member. Thread-safe and non-blocking.</summary>
internal sealed class MessageIntake(IPeerReceiver receiver, Statistics.PeerStatistics statistics)
{
    /// <summary>Returns false if the message was dropped.</summary>
    public bool TryDeliver(Message message)
    {
        if (IsLocal(message.Type))
        {
            return true; // etcd also ignores local message types that arrive from the network.
        }

        if (message.Type == MessageType.Append)
        {
            statistics.Received.Record(MessageSize.BytesOf(message));
        }

        return receiver.TryReceive(message);
    }

    /// <summary>Delivers a message, and logs a warning if the queue is full.</summary>
    public void TryDeliver(Message message, PeerContext from)
    {
        if (!TryDeliver(message))
        {
            from.LogThrottled(
                "receiving buffer", suppressed => TransportLog.ReceivingBufferFull(from.Local.Logger, from.Member, suppressed));
        }
    }

    public bool IsFromRemoved(Message message) =>
        message.From != MemberId.None && receiver.IsRemoved(message.From);

    private static bool IsLocal(MessageType type) => type is MessageType.Hup or MessageType.Beat
        or MessageType.Unreachable or MessageType.SnapshotStatus or MessageType.CheckQuorum;
}
