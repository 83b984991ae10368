using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests.Messages;

public class OutboxTests
{
    [Fact]
    public void Before_sync_messages_are_returned_once_and_after_sync_messages_until_they_are_sent()
    {
        var outbox = new Outbox();
        outbox.Send(Of(MessageType.Append));
        outbox.SendAfterSync(Of(MessageType.VoteResponse));

        var first = outbox.Take(isStateUnsaved: false);
        var second = outbox.Take(isStateUnsaved: false); // A retry, as after a full disk.

        Assert.Equal([MessageType.Append], first.BeforeSync.Select(message => message.Type));
        Assert.Empty(second.BeforeSync);
        Assert.Equal(first.AfterSync, second.AfterSync);
        outbox.MarkSent(second.AfterSync.Count);
        Assert.True(outbox.IsEmpty);
    }

    [Fact]
    public void Nothing_is_sent_in_a_term_that_is_not_persisted()
    {
        var outbox = new Outbox();
        outbox.Send(Of(MessageType.Append));

        var (beforeSync, afterSync) = outbox.Take(isStateUnsaved: true);

        Assert.Empty(beforeSync);
        Assert.Single(afterSync);
    }

    [Fact]
    public void Consecutive_acknowledgements_are_coalesced_into_the_highest()
    {
        var outbox = new Outbox();
        outbox.SendAfterSync(Acknowledgement(3, to: 1));
        outbox.SendAfterSync(Acknowledgement(7, to: 1));
        outbox.SendAfterSync(Acknowledgement(5, to: 1)); // Acknowledges a duplicate append.
        outbox.SendAfterSync(Acknowledgement(2, to: 9));
        outbox.SendAfterSync(Acknowledgement(4, to: 9) with { Reject = true });
        outbox.SendAfterSync(Acknowledgement(4, to: 9));

        var sent = outbox.Take(isStateUnsaved: false).AfterSync;

        Assert.Equal([7, 2, 4, 4], sent.Select(message => message.Previous.Index));
    }

    [Fact]
    public void The_queue_stays_bounded_while_the_disk_is_full()
    {
        var outbox = new Outbox();
        for (var count = 0; count < 10_000; count++)
        {
            outbox.SendAfterSync(Of(MessageType.HeartbeatResponse));
        }

        Assert.Equal(4096, outbox.Take(isStateUnsaved: false).AfterSync.Count);
    }

    private static Message Of(MessageType type) => new() { Type = type };

    private static Message Acknowledgement(ulong index, ulong to) =>
        Of(MessageType.AppendResponse) with { To = new MemberId(to), Previous = new EntryId(Term: 0, index) };
}
