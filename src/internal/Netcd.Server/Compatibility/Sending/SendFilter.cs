using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Peers;
using Netcd.Transport;

namespace Netcd.Server.Compatibility.Sending;

/// <summary>Decides whether a message may be sent to its peer. Driver thread only.</summary>
/// <remarks>Raft takes a withheld message for a lost one, and tries again.</remarks>
internal sealed class SendFilter(V2EntryFilter v2, V3EntryFilter v3, OldPeerGate oldPeers, IPeerReceiver receiver)
{
    /// <summary>Returns the messages that may be sent: the same list if all may.</summary>
    public IReadOnlyList<Message> Apply(IReadOnlyList<Message> messages)
    {
        var checksV2 = messages.Count > 0 && v2.IsActive;
        List<Message>? admitted = null;
        for (var i = 0; i < messages.Count; i++)
        {
            var message = messages[i];

            // The gate comes last, so that it knows of each probe by which a filter has decided.
            if ((!checksV2 || v2.Admits(message)) && v3.Admits(message) && oldPeers.Admits(message.To))
            {
                admitted?.Add(message);
                continue;
            }

            admitted ??= [.. messages.Take(i)];
            if (message.Type == MessageType.Snapshot)
            {
                receiver.ReportSnapshot(message.To, isReceived: false);
            }
        }

        return admitted ?? messages;
    }
}
