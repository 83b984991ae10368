using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Driver;
using Netcd.Server.Proposals;
using Netcd.Store.V2;

namespace Netcd.Server.Tests;

public class PeerReceiverTests
{
    private static readonly MemberId Self = new(3);

    [Theory]
    [InlineData(3, 1)]
    [InlineData(0, 1)] // No recipient ID.
    [InlineData(2, 0)] // Addressed to the previous member at this URL.
    public void A_message_for_another_member_at_the_same_URL_is_dropped(ulong to, int accepted)
    {
        var inbox = new DriverInbox();
        var receiver = new PeerReceiver(Self, new ClusterMembership(new WalMetadata(Self, new ClusterId(1)), new(new V2Store())), inbox);

        Assert.True(receiver.TryReceive(new Message
        {
            Type = MessageType.Heartbeat,
            From = new MemberId(1),
            To = new MemberId(to),
            Commit = 20,
        }));

        Assert.Equal(accepted, inbox.TakeAll(withProposals: false).Messages.Count);
    }

    [Fact]
    public void A_snapshot_or_a_configuration_change_without_data_is_dropped()
    {
        var inbox = new DriverInbox();
        var receiver = new PeerReceiver(Self, new ClusterMembership(new WalMetadata(Self, new ClusterId(1)), new(new V2Store())), inbox);

        Assert.True(receiver.TryReceive(new Message { Type = MessageType.Snapshot, From = new MemberId(1), To = Self }));
        Assert.True(receiver.TryReceive(new Message
        {
            Type = MessageType.Append,
            Entries = [new Entry { Type = EntryType.ConfChange, Id = new EntryId(1, 1), Data = default }],
        }));

        Assert.Empty(inbox.TakeAll(withProposals: false).Messages);
    }
}
