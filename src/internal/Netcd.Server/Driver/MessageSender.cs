using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Sending;
using Netcd.Server.Snapshots;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Sends Raft messages to other members. Driver thread only.</summary>
internal sealed class MessageSender(
    IPeerTransport peers, LeaderClockSync time, SnapshotTransfers snapshots, WalCatchUp catchUp, SendFilter filter)
{
    public void Send(IReadOnlyList<Message> messages)
    {
        var stamped = time.Stamp(filter.Apply(messages));
        if (stamped.Count == 0)
        {
            return;
        }

        if (!stamped.Any(IsSnapshot))
        {
            peers.Send(stamped);
            return;
        }

        peers.Send([.. stamped.Where(message => !IsSnapshot(message))]);
        foreach (var message in stamped.Where(IsSnapshot))
        {
            snapshots.Begin(message);
        }
    }

    /// <summary>Starts reading entries from the WAL. They come as appends in a later Ready.</summary>
    public void ReadEntries(IReadOnlyList<LogRead> reads) => catchUp.Read(reads);

    /// <summary>Handles the end of a snapshot transfer to a member, whether it arrived or was lost.</summary>
    public void FinishSnapshot(MemberId member, bool isReceived) => snapshots.Finish(member, isReceived);

    private static bool IsSnapshot(Message message) => message.Type == MessageType.Snapshot;
}
