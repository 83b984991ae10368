using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Tests.Driver;

public class DriverInboxTests
{
    private const int QueueCapacity = 4096;
    private static readonly Message Heartbeat = new() { Type = MessageType.Heartbeat };
    private static readonly Message Forwarded = new() { Type = MessageType.Propose };

    private readonly DriverInbox _inbox = new();

    [Fact]
    public void The_last_proposal_that_fits_is_queued_and_the_next_is_reported()
    {
        var guards = new GuardCounters(TimeProvider.System, NullLogger.Instance);
        var inbox = new DriverInbox { Guards = guards };

        var queued = Enumerable.Range(0, 16_385).Count(_ => inbox.TryPropose(new Proposal(RequestId: 1, Data: default)));

        Assert.Equal((16_384, 1), (queued, guards.CountOf(Guard.QueueFull)));
    }

    [Fact]
    public void Messages_and_forwarded_proposals_have_separate_queues_that_drop_when_full()
    {
        for (var i = 0; i < QueueCapacity; i++)
        {
            Assert.True(_inbox.TryReceive(Forwarded));
        }

        Assert.False(_inbox.TryReceive(Forwarded));
        for (var i = 0; i < QueueCapacity; i++)
        {
            Assert.True(_inbox.TryReceive(Heartbeat));
        }

        Assert.False(_inbox.TryReceive(Heartbeat));
        var batch = _inbox.TakeAll(withProposals: true);
        Assert.Equal((QueueCapacity, QueueCapacity), (batch.Messages.Count, batch.Proposals.Forwarded.Count));
        Assert.True(_inbox.TryReceive(Heartbeat));
        Assert.True(_inbox.TryReceive(Forwarded));
    }

    [Fact]
    public void Without_a_leader_proposals_stay_queued_and_everything_else_is_taken()
    {
        _inbox.TryPropose(new Proposal(RequestId: 1, Data: default));
        _inbox.ProposeConfChange(new Proposal(RequestId: 2, Data: default));
        _inbox.TryReceive(Forwarded);
        _inbox.TryReceive(Heartbeat);
        _inbox.Tick();

        var leaderless = _inbox.TakeAll(withProposals: false);

        Assert.True(leaderless.Proposals.IsEmpty);
        Assert.True(leaderless.Tick);
        Assert.Single(leaderless.Messages);
        var withLeader = _inbox.TakeAll(withProposals: true).Proposals;
        Assert.Equal((1, 1, 1), (withLeader.Commands.Count, withLeader.ConfChanges.Count, withLeader.Forwarded.Count));
    }

    [Fact]
    public void Requeued_proposals_come_before_newer_ones()
    {
        _inbox.TryPropose(new Proposal(RequestId: 1, Data: default));
        var batch = _inbox.TakeAll(withProposals: true);
        _inbox.TryPropose(new Proposal(RequestId: 2, Data: default));
        _inbox.Requeue(batch.Proposals);
        _inbox.TryPropose(new Proposal(RequestId: 3, Data: default));
        _inbox.DropProposals(proposal => proposal.RequestId == 2);

        var again = _inbox.TakeAll(withProposals: true).Proposals.Commands;

        Assert.Equal([1ul, 3ul], again.Select(proposal => proposal.RequestId));
    }

    [Fact]
    public void Polling_generates_periodic_ticks()
    {
        _inbox.TickEvery(TimeSpan.FromMilliseconds(2));
        for (var i = 0; i < 5; i++)
        {
            while (!_inbox.HasAny(withProposals: true))
            {
                Assert.InRange(_inbox.PollTick(), 0, 2);
            }

            Assert.True(_inbox.TakeAll(withProposals: true).Tick);
        }
    }

    [Fact]
    public void A_periodic_tick_is_not_delivered_early()
    {
        _inbox.TickEvery(TimeSpan.FromMinutes(1));
        Assert.False(_inbox.TakeAll(withProposals: true).Tick);
        _inbox.Tick();
        Assert.True(_inbox.TakeAll(withProposals: true).Tick);
        Assert.False(_inbox.TakeAll(withProposals: true).Tick);
    }
}
