using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Roles;

/// <summary>What a follower does when its leader's process seems to have exited.</summary>
public sealed class SuspectedLeaderTests
{
    private static readonly EntryId Last = new(Term: 1, Index: 2);

    [Fact]
    public void It_starts_a_pre_vote_after_two_ticks_even_if_pre_vote_is_off()
    {
        var member = Suspecting(RaftClusterOptions.Etcd34);

        Assert.Empty(member.Tick(1));
        Assert.Equal([MessageType.PreVote, MessageType.PreVote], member.Tick(1).Select(message => message.Type));
        Assert.Equal((RaftRole.PreCandidate, 1UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void It_campaigns_again_when_the_leases_of_the_others_have_ended()
    {
        var member = Suspecting(RaftClusterOptions.PreVoting);
        member.Tick(2);

        Assert.Empty(member.Tick(9));
        Assert.NotEmpty(member.Tick(1));
    }

    [Fact]
    public void It_grants_a_pre_vote_at_once()
    {
        var member = Suspecting(RaftClusterOptions.PreVoting);

        Assert.False(Assert.Single(member.Step(FakePeers.PreVote(FakePeers.Three, term: 2, Last))).Reject);
    }

    [Fact]
    public void It_campaigns_at_once_if_the_candidate_has_a_shorter_log()
    {
        var member = Suspecting(RaftClusterOptions.PreVoting);

        var sent = member.Step(FakePeers.PreVote(FakePeers.Three, term: 2, Last with { Index = 1 }));

        Assert.True(sent.Single(message => message.Type == MessageType.PreVoteResponse).Reject);
        Assert.Equal(RaftRole.PreCandidate, member.Node.Role);
    }

    [Fact]
    public void A_heartbeat_restores_the_lease_and_the_timeout()
    {
        var member = Suspecting(RaftClusterOptions.PreVoting);
        member.Tick(1);

        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        Assert.Empty(member.Step(FakePeers.PreVote(FakePeers.Three, term: 2, Last)));
        Assert.Empty(member.Tick(9));
    }

    [Fact]
    public void The_2_3_dialect_keeps_its_timeout()
    {
        var member = Suspecting(RaftClusterOptions.Etcd23);

        Assert.Empty(member.Tick(10));
        Assert.False(member.Node.SuspectsLeader);
    }

    private static MemberUnderTest Suspecting(RaftClusterOptions options)
    {
        var member = MemberUnderTest.Of(3, options, new HardState(1, MemberId.None, 0), 1, 1);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
        member.Do(node => node.SuspectLeader());
        return member;
    }
}
