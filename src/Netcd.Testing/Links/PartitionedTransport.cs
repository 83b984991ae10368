using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport;
using Netcd.Transport.Statistics;

namespace Netcd.Testing.Links;

/// <summary>A transport that drops messages to members on the other side of the partition.</summary>
internal sealed class PartitionedTransport(MemberId self, NetworkPartition partition, IPeerReceiver receiver, IPeerTransport inner)
    : IPeerTransport
{
    public PeerStatistics Statistics => inner.Statistics;

    public void AddPeer(MemberId member, IReadOnlyList<string> peerUrls) => inner.AddPeer(member, peerUrls);

    public void UpdatePeer(MemberId member, IReadOnlyList<string> peerUrls) => inner.UpdatePeer(member, peerUrls);

    public void RemovePeer(MemberId member) => inner.RemovePeer(member);

    public void Send(IReadOnlyList<Message> messages)
    {
        foreach (var lost in messages.Where(message => partition.AreSeparated(self, message.To)).Select(message => message.To).Distinct())
        {
            receiver.ReportUnreachable(lost);
        }

        inner.Send([.. messages.Where(message => !partition.AreSeparated(self, message.To))]);
    }

    public void SendSnapshot(Message message, ISnapshotContent content)
    {
        if (partition.AreSeparated(self, message.To))
        {
            receiver.ReportSnapshot(message.To, isReceived: false);
        }
        else
        {
            inner.SendSnapshot(message, content);
        }
    }

    public ConnectionStart? ActiveSince(MemberId member) => partition.AreSeparated(self, member) ? null : inner.ActiveSince(member);

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
