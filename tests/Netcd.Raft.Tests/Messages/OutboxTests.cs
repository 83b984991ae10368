using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests.Messages;

public class OutboxTests
{
    [Fact]
    public void A_promise_waits_for_its_write_and_other_messages_do_not()
    {
        var outbox = new Outbox();
        outbox.SendAfterSync(Of(MessageType.VoteResponse));
        outbox.Send(Of(MessageType.Append));

        Assert.Equal(MessageType.Append, Assert.Single(outbox.Take(unsyncedWrite: 2, isTermSynced: true)).Type);
        outbox.OnSynced(write: 1, term: 0);
        Assert.True(outbox.IsEmpty);
        outbox.OnSynced(write: 2, term: 0);
        Assert.Equal(MessageType.VoteResponse, Assert.Single(outbox.Take(unsyncedWrite: 3, isTermSynced: true)).Type);
    }

    [Fact]
    public void A_leader_sends_nothing_in_a_term_that_is_not_persisted()
    {
        var outbox = new Outbox();
        outbox.Send(Of(MessageType.Append));

        Assert.Empty(outbox.Take(unsyncedWrite: 1, isTermSynced: false));
        outbox.OnSynced(write: 1, term: 0);
        Assert.Single(outbox.Take(unsyncedWrite: null, isTermSynced: true));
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

        var sent = outbox.Take(unsyncedWrite: null, isTermSynced: true);

        Assert.Equal([7, 2, 4, 4], sent.Select(message => message.Previous.Index));
    }

    [Fact]
    public void The_queue_stays_bounded_while_the_disk_hangs()
    {
        var outbox = new Outbox();
        for (var count = 0; count < 10_000; count++)
        {
            outbox.SendAfterSync(Of(MessageType.PreVote));
        }

        outbox.Take(unsyncedWrite: 1, isTermSynced: true);
        outbox.OnSynced(write: 1, term: 0);
        Assert.Equal(4096, outbox.Take(unsyncedWrite: null, isTermSynced: true).Count);
    }

    private static Message Of(MessageType type) => new() { Type = type };

    private static Message Acknowledgement(ulong index, ulong to) =>
        Of(MessageType.AppendResponse) with { To = new MemberId(to), Previous = new EntryId(Term: 0, index) };
}
