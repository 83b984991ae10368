using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.ReadIndex;

public sealed class EarlyReadTests
{
    [Theory]
    [InlineData(true, 3, 3)]
    [InlineData(true, 2, 0)]
    [InlineData(false, 3, 0)] // It may have shown the entry before a power cut.
    public void A_follower_confirms_only_an_entry_that_it_has_never_shown(bool hasCaughtUp, ulong asked, ulong confirmed)
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, new HardState(1, MemberId.None, Commit: 2), 1, 1, 1);
        member.Tick(count: 1);
        if (hasCaughtUp)
        {
            member.Node.OnCaughtUp();
        }

        var sent = member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 2) with { Previous = new EntryId(Term: 0, asked) });

        Assert.Equal(confirmed, Assert.Single(sent).Previous.Index);
    }

    [Theory]
    [InlineData("both confirm", true)]
    [InlineData("one is an etcd", false)]
    [InlineData("the round is older", false)]
    [InlineData("the entry is older than the term", false)]
    public void A_read_precedes_a_long_entry_only_if_all_confirm_after_it_began(string situation, bool isEarly)
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34, 1, 1);
        var node = member.Node;
        var index = situation == "the entry is older than the term" ? 2 : node.CommitIndex;
        node.TakeReady();
        node.OnLongEntry(index);
        node.ReadIndex(new byte[] { 1 });
        var older = node.TakeOutgoing().Messages;
        node.ReadIndex(new byte[] { 2 });
        var newer = node.TakeOutgoing().Messages;

        foreach (var heartbeat in (situation == "the round is older" ? older : newer).Where(static m => m.Type == MessageType.Heartbeat))
        {
            var echo = situation == "one is an etcd" && heartbeat.To == FakePeers.Three ? EntryId.Zero : heartbeat.Previous;
            node.Step(FakePeers.HeartbeatReply(heartbeat.To, node.Term) with { Context = heartbeat.Context, Previous = echo });
        }

        Assert.Equal(isEarly, node.TakeOutgoing().ReadStates.Any(state => state.Context.Span[0] == 2 && state.Index == index - 1));
    }
}
