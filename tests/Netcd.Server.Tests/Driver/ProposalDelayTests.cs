using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Server.Driver;
using Netcd.Server.Proposals;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Driver;

public sealed class ProposalDelayTests
{
    private static readonly MemberId Self = new(1);
    private static readonly MemberId Other = new(2);

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly ProposalDelay _delay;
    private readonly RaftNode _node = new(
        new RaftConfig { Id = Self, ElectionTicks = 10, Seed = 1, Dialect = Dialect.Etcd34 },
        new PersistedRaftState { Configuration = new Configuration { Voters = [Self, Other] } });

    public ProposalDelayTests()
    {
        _delay = new ProposalDelay(_node, _clock);
        _node.Campaign();
        _node.Step(new Message { Type = MessageType.VoteResponse, From = Other, To = Self, Term = 1 });
    }

    [Theory]
    [InlineData(1.0, 0.4, true)] // A cloud volume.
    [InlineData(11.0, 0.9, true)]
    [InlineData(0.1, 0.3, false)] // A local disk: the network takes longer.
    [InlineData(11.0, 2.0, false)] // Far zones.
    public void Proposals_wait_for_a_commit_only_if_that_is_mostly_the_sync(double syncMs, double roundTripMs, bool isDelayed)
    {
        Commit(times: 9, syncMs, roundTripMs);
        Assert.False(_delay.IsActive); // A lone proposal never waits.

        Propose();

        Assert.Equal(isDelayed, _delay.IsActive);
    }

    [Fact]
    public void The_delay_ends_when_the_followers_become_slow()
    {
        Commit(times: 100, syncMs: 1, roundTripMs: 0.4);
        Commit(times: 8, syncMs: 1, roundTripMs: 20);

        Propose();

        Assert.False(_delay.IsActive);
    }

    [Theory]
    [InlineData(15, 100, false)]
    [InlineData(16, 100, true)]
    [InlineData(1, 100_000, true)]
    public void Only_a_batch_that_is_not_small_wakes_a_delaying_driver(int count, int bytes, bool wakes)
    {
        var wakeUps = 0;
        var inbox = new DriverInbox { OnWork = () => wakeUps++ };
        inbox.DelaySmallBatch(isOn: true);

        for (var id = 1; id <= count; id++)
        {
            inbox.TryPropose(new Proposal((ulong)id, new byte[bytes]));
        }

        Assert.Equal((wakes, wakes), (wakeUps > 0, inbox.HasAny(withProposals: true)));
        inbox.DelaySmallBatch(isOn: false);
        Assert.True(inbox.HasAny(withProposals: true));
    }

    private void Propose()
    {
        _node.Propose("x"u8.ToArray());
        _delay.OnProposed();
    }

    private void Commit(int times, double syncMs, double roundTripMs)
    {
        for (var i = 0; i < times; i++)
        {
            Propose();
            var ready = _node.TakeReady();
            _node.Advance(ready);
            var write = ready.Write!;
            _clock.Advance(TimeSpan.FromMilliseconds(syncMs));
            _node.OnWritten(write);
            _node.OnSynced(write);
            _delay.OnProgress();
            _clock.Advance(TimeSpan.FromMilliseconds(roundTripMs));
            _node.Step(new Message
            {
                Type = MessageType.AppendResponse,
                From = Other,
                To = Self,
                Term = 1,
                Previous = new EntryId(Term: 0, _node.Last.Index),
            });
            _delay.OnProgress();
        }
    }
}
