using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Paper;

/// <summary>Keeps a disconnected member from deposing a healthy leader (thesis §4.2.3, §9.6).</summary>
public sealed class DisruptionTests
{
    [Theory]
    [InlineData(MessageType.Vote)]
    [InlineData(MessageType.PreVote)]
    public void Thesis_4_2_3_a_follower_with_an_active_leader_ignores_candidates(MessageType type)
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
        var request = FakePeers.Vote(FakePeers.Three, term: 2, EntryId.Zero) with { Type = type };

        Assert.Empty(member.Step(request));
        Assert.Equal(1UL, member.Node.Term);

        member.Tick(RaftClusterOptions.Etcd34.ElectionTicks); // The leader lease expires.
        var response = member.Step(request).Single(message => message.To == FakePeers.Three);
        Assert.False(response.Reject);
    }

    [Fact]
    public void Thesis_4_2_3_the_leader_ignores_candidates_too()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Step(FakePeers.Vote(FakePeers.Three, term: 2, new EntryId(1, 1))));

        Assert.Equal(RaftRole.Leader, member.Node.Role);
        Assert.Equal(1UL, member.Node.Term);
    }

    [Fact]
    public void In_the_2_3_dialect_a_candidate_of_a_higher_term_is_never_ignored()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd23);

        var response = Assert.Single(member.Step(FakePeers.Vote(FakePeers.Three, term: 2, new EntryId(1, 1))));

        Assert.False(response.Reject);
        Assert.Equal(RaftRole.Follower, member.Node.Role);
        Assert.Equal(2UL, member.Node.Term);
    }

    [Fact]
    public void In_the_2_3_dialect_an_isolated_leader_does_not_step_down()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd23);

        member.Tick(100);

        Assert.Equal(RaftRole.Leader, member.Node.Role);
    }

    [Fact]
    public void A_voter_that_knows_the_leader_of_this_term_rejects_candidates_even_if_it_has_not_voted()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        var response = Assert.Single(member.Step(FakePeers.Vote(FakePeers.Three, term: 1, EntryId.Zero)));

        Assert.True(response.Reject);
    }

    [Fact]
    public void A_returning_member_with_a_higher_term_deposes_the_leader_and_an_election_follows()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.Network.Partition([FakePeers.Self, FakePeers.Two], [FakePeers.Three]);
        cluster.TickAll(50);
        var raised = cluster[3].Node.Term;
        Assert.True(raised > 1);
        Assert.True(cluster[1].IsLeader);

        cluster.Network.Heal();
        cluster.TickAll(60);

        var leader = Assert.Single(cluster.Members, member => member.IsLeader);
        Assert.True(leader.Node.Term > raised);
        Assert.All(cluster.Members, member => Assert.Equal(leader.State, member.State));
    }

    [Theory]
    [InlineData(MessageType.Append)]
    [InlineData(MessageType.Heartbeat)]
    public void A_stale_leader_gets_a_response_with_the_current_term(MessageType type)
    {
        var state = new HardState(Term: 3, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state);

        var response = Assert.Single(member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 2, commit: 0) with { Type = type }));

        Assert.Equal((MessageType.AppendResponse, 3UL), (response.Type, response.Term));
        Assert.Equal(MemberId.None, member.Node.Leader);
    }

    [Fact]
    public void In_the_2_3_dialect_messages_of_an_earlier_term_get_no_response()
    {
        var state = new HardState(Term: 3, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd23, state);

        Assert.Empty(member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 2, commit: 0)));
        Assert.Empty(member.Step(FakePeers.Append(FakePeers.Two, term: 2, EntryId.Zero, commit: 0, terms: [2])));
        Assert.Empty(member.Step(FakePeers.Vote(FakePeers.Two, term: 2, EntryId.Zero)));
    }

    [Fact]
    public void Thesis_9_6_with_pre_vote_an_isolated_member_does_not_raise_its_term()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.PreVoting);
        cluster.Network.Partition([FakePeers.Self, FakePeers.Two], [FakePeers.Three]);
        cluster.TickAll(50);
        Assert.Equal(1UL, cluster[3].Node.Term);

        cluster.Network.Heal();
        cluster.TickAll(30);

        Assert.True(cluster[1].IsLeader);
        Assert.Equal(1UL, cluster[1].Node.Term);
    }

    [Fact]
    public void Thesis_9_6_a_majority_of_pre_votes_starts_the_real_election()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);

        var preVotes = member.Do(node => node.Campaign());
        Assert.All(preVotes, message => Assert.Equal((MessageType.PreVote, 1UL), (message.Type, message.Term)));
        Assert.Equal((RaftRole.PreCandidate, 0UL), (member.Node.Role, member.Node.Term));
        var sent = member.Step(FakePeers.PreVoteReply(FakePeers.Two, term: 1, isGranted: true));

        Assert.Equal((RaftRole.Candidate, 1UL), (member.Node.Role, member.Node.Term));
        Assert.Equal(2, sent.Count);
        Assert.All(sent, message => Assert.Equal((MessageType.Vote, 1UL), (message.Type, message.Term)));
    }

    [Fact]
    public void Thesis_9_6_a_rejected_pre_candidate_becomes_a_follower_in_the_same_term()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);
        member.Do(node => node.Campaign());

        member.Step(FakePeers.PreVoteReply(FakePeers.Two, term: 0, isGranted: false));
        member.Step(FakePeers.PreVoteReply(FakePeers.Three, term: 0, isGranted: false));

        Assert.Equal((RaftRole.Follower, 0UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void Thesis_9_6_granting_a_pre_vote_does_not_change_the_hard_state()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);

        var toTwo = Assert.Single(member.Step(FakePeers.PreVote(FakePeers.Two, term: 1, EntryId.Zero)));
        var toThree = Assert.Single(member.Step(FakePeers.PreVote(FakePeers.Three, term: 1, EntryId.Zero)));

        Assert.Equal((MessageType.PreVoteResponse, false, 1UL), (toTwo.Type, toTwo.Reject, toTwo.Term));
        Assert.False(toThree.Reject);
        Assert.Equal(default, member.Node.HardState);
    }

    [Fact]
    public void Thesis_9_6_a_pre_vote_also_requires_an_up_to_date_log()
    {
        var state = new HardState(Term: 2, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting, state, terms: [1, 2]);

        var response = Assert.Single(member.Step(FakePeers.PreVote(FakePeers.Two, term: 3, new EntryId(2, 1))));

        Assert.True(response.Reject);
        Assert.Equal(2UL, response.Term);
    }

    [Fact]
    public void Thesis_9_6_a_stale_pre_vote_is_rejected_with_the_current_term()
    {
        var state = new HardState(Term: 5, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting, state);

        var response = Assert.Single(member.Step(FakePeers.PreVote(FakePeers.Two, term: 3, EntryId.Zero)));

        Assert.Equal((MessageType.PreVoteResponse, true, 5UL), (response.Type, response.Reject, response.Term));
    }

    [Fact]
    public void Thesis_9_6_a_pre_candidate_adopts_the_higher_term_of_a_rejection()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);
        member.Do(node => node.Campaign());

        member.Step(FakePeers.PreVoteReply(FakePeers.Two, term: 5, isGranted: false));

        Assert.Equal((RaftRole.Follower, 5UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void Thesis_9_6_members_with_and_without_pre_vote_elect_a_leader_together()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var options = new RaftClusterOptions { Seed = (ulong)seed, PreVotes = member => member.Value % 2 == 0 };
            var cluster = RaftCluster.WithLeader(count: 5, leader: 1, options);
            cluster[1].Crash();

            cluster.TickAll(100);

            Assert.Single(cluster.Running, member => member.IsLeader);
        }
    }
}
