using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Paper;

/// <summary>Terms and elections (Raft §5.1, §5.2).</summary>
public sealed class LeaderElectionTests
{
    private static readonly HardState Term2 = new(Term: 2, MemberId.None, Commit: 0);

    public static TheoryData<Dialect> Dialects => [Dialect.Etcd23, Dialect.Etcd34];

    [Theory]
    [InlineData(RaftRole.Follower)]
    [InlineData(RaftRole.Candidate)]
    [InlineData(RaftRole.Leader)]
    public void Raft_5_1_a_member_that_sees_a_higher_term_becomes_a_follower_in_it(RaftRole role)
    {
        var member = InRole(role);

        member.Step(FakePeers.Append(FakePeers.Two, term: 9, EntryId.Zero, commit: 0));

        Assert.Equal(RaftRole.Follower, member.Node.Role);
        Assert.Equal(9UL, member.Node.Term);
        Assert.Equal(FakePeers.Two, member.Node.Leader);
    }

    [Fact]
    public void Raft_5_1_a_message_of_an_earlier_term_changes_nothing()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, Term2, terms: [1]);

        member.Step(FakePeers.Append(FakePeers.Two, term: 1, new EntryId(1, 1), commit: 1, terms: [1]));

        Assert.Equal([1UL], member.LogTerms);
        Assert.Equal(Term2, member.Node.HardState);
        Assert.Equal(MemberId.None, member.Node.Leader);
    }

    [Fact]
    public void Raft_5_2_a_member_starts_as_a_follower() =>
        Assert.Equal(RaftRole.Follower, MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34).Node.Role);

    [Fact]
    public void Raft_5_2_a_follower_stays_a_follower_while_it_receives_heartbeats()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);

        for (var round = 0; round < 20; round++)
        {
            member.Tick(RaftClusterOptions.Etcd34.ElectionTicks - 1);
            member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
        }

        Assert.Equal(RaftRole.Follower, member.Node.Role);
        Assert.Equal(1UL, member.Node.Term);
    }

    [Fact]
    public void Raft_5_2_a_leader_sends_heartbeats_to_all_others_at_every_tick()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        for (var tick = 0; tick < 3; tick++)
        {
            var sent = member.Tick(1);
            Assert.Equal(
                [(MessageType.Heartbeat, FakePeers.Two), (MessageType.Heartbeat, FakePeers.Three)],
                sent.Select(message => (message.Type, message.To)));
        }
    }

    [Theory, MemberData(nameof(Dialects))]
    public void Raft_5_2_a_follower_that_times_out_campaigns_in_the_next_term_and_votes_for_itself(Dialect dialect)
    {
        var member = MemberUnderTest.Of(3, new RaftClusterOptions { Dialect = dialect }, Term2, terms: [1, 2]);

        var sent = member.Tick(20);

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
        Assert.Equal(new HardState(Term: 3, FakePeers.Self, Commit: 0), member.Node.HardState);
        Assert.Equal([FakePeers.Two, FakePeers.Three], sent.Select(message => message.To));
        Assert.All(sent, message =>
        {
            Assert.Equal(MessageType.Vote, message.Type);
            Assert.Equal(3UL, message.Term);
            Assert.Equal(new EntryId(2, 2), message.Previous);
        });
    }

    [Fact]
    public void Raft_5_2_a_candidate_that_times_out_campaigns_again_in_a_new_term()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());

        member.Tick(20);

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
        Assert.True(member.Node.Term is 2 or 3, "one more campaign in 20 ticks, or two");
    }

    /// <summary>The number of voters, the votes granted besides its own, the votes rejected, and the candidate's resulting role.</summary>
    public static TheoryData<int, int, int, RaftRole> Elections => new()
    {
        { 1, 0, 0, RaftRole.Leader },
        { 2, 0, 0, RaftRole.Candidate }, // Half is not a majority.
        { 2, 1, 0, RaftRole.Leader },
        { 3, 0, 0, RaftRole.Candidate },
        { 3, 1, 0, RaftRole.Leader },
        { 3, 1, 1, RaftRole.Leader },
        { 3, 0, 1, RaftRole.Candidate },
        { 3, 0, 2, RaftRole.Follower },
        { 4, 1, 0, RaftRole.Candidate },
        { 4, 2, 0, RaftRole.Leader },
        { 4, 1, 1, RaftRole.Candidate },
        { 4, 0, 3, RaftRole.Follower },
        { 5, 1, 2, RaftRole.Candidate },
        { 5, 2, 0, RaftRole.Leader },
        { 5, 2, 2, RaftRole.Leader },
        { 5, 1, 3, RaftRole.Follower },
    };

    [Theory, MemberData(nameof(Elections))]
    public void Raft_5_2_a_candidate_wins_with_the_votes_of_a_majority(int voters, int granted, int refused, RaftRole role)
    {
        AssertElection(Dialect.Etcd23, voters, granted, refused, role);
        AssertElection(Dialect.Etcd34, voters, granted, refused, role);
    }

    [Theory]
    [InlineData(Dialect.Etcd23, 2, 0, 1, RaftRole.Candidate)]
    [InlineData(Dialect.Etcd34, 2, 0, 1, RaftRole.Follower)]
    [InlineData(Dialect.Etcd23, 4, 0, 2, RaftRole.Candidate)]
    [InlineData(Dialect.Etcd34, 4, 0, 2, RaftRole.Follower)]
    [InlineData(Dialect.Etcd23, 4, 1, 2, RaftRole.Candidate)] // A tie: no leader is elected in this term.
    [InlineData(Dialect.Etcd34, 4, 1, 2, RaftRole.Follower)]
    public void Raft_5_2_when_half_of_the_voters_reject_only_the_3_4_dialect_concedes_the_election(
        Dialect dialect, int voters, int granted, int refused, RaftRole role) =>
        AssertElection(dialect, voters, granted, refused, role);

    private static void AssertElection(Dialect dialect, int voters, int granted, int refused, RaftRole role)
    {
        var member = MemberUnderTest.Of(voters, new RaftClusterOptions { Dialect = dialect });
        member.Do(node => node.Campaign());

        for (var i = 0; i < granted + refused; i++)
        {
            member.Step(FakePeers.VoteReply(new MemberId((ulong)i + 2), term: 1, isGranted: i < granted));
        }

        Assert.Equal(role, member.Node.Role);
        Assert.Equal(1UL, member.Node.Term);
        Assert.Equal(role == RaftRole.Leader ? FakePeers.Self : MemberId.None, member.Node.Leader);
    }

    [Fact]
    public void Raft_5_2_a_vote_that_arrives_twice_counts_once()
    {
        var member = MemberUnderTest.Of(voterCount: 5, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());

        member.Step(FakePeers.VoteReply(FakePeers.Two, term: 1, isGranted: true));
        member.Step(FakePeers.VoteReply(FakePeers.Two, term: 1, isGranted: true));

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
    }

    /// <summary>The vote already cast in this term, the candidate, and whether the vote is granted.</summary>
    public static TheoryData<ulong, ulong, bool> Votes => new()
    {
        { 0, 2, true }, // No vote cast yet.
        { 2, 2, true }, // The earlier response may have been lost.
        { 3, 2, false }, // First come, first served.
        { 1, 2, false }, // A candidate votes for itself.
    };

    [Theory, MemberData(nameof(Votes))]
    public void Raft_5_2_a_member_votes_for_one_candidate_per_term(ulong vote, ulong candidate, bool isGranted)
    {
        var state = new HardState(Term: 1, new MemberId(vote), Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state);

        var response = Assert.Single(member.Step(FakePeers.Vote(new MemberId(candidate), term: 1, EntryId.Zero)));

        Assert.Equal(MessageType.VoteResponse, response.Type);
        Assert.Equal(!isGranted, response.Reject);
        Assert.Equal(1UL, response.Term);
        Assert.Equal(isGranted ? candidate : vote, member.Node.HardState.Vote.Value);
    }

    [Fact]
    public void Raft_5_2_a_vote_is_saved_before_it_is_sent()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);

        member.Step(FakePeers.Vote(FakePeers.Two, term: 1, EntryId.Zero));

        var write = Assert.Single(member.Member.Writes);
        Assert.True(write.MustSync);
        Assert.Equal(new HardState(Term: 1, FakePeers.Two, Commit: 0), write.HardState);
        Assert.Empty(member.Member.Readies[0].Messages);
        Assert.Equal(MessageType.VoteResponse, Assert.Single(member.Member.Readies[1].Messages).Type);
    }

    [Theory]
    [InlineData(MessageType.Append)]
    [InlineData(MessageType.Heartbeat)]
    public void Raft_5_2_a_candidate_follows_a_leader_of_its_own_term(MessageType type)
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());

        var response = Assert.Single(member.Step(type == MessageType.Append
            ? FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 0, terms: [1])
            : FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0)));

        Assert.Equal(RaftRole.Follower, member.Node.Role);
        Assert.Equal(FakePeers.Two, member.Node.Leader);
        Assert.Equal(1UL, member.Node.Term);
        Assert.False(response.Reject); // The message itself was processed too.
    }

    [Theory, MemberData(nameof(Dialects))]
    public void Raft_5_2_randomized_election_timeouts_make_split_votes_rare(Dialect dialect)
    {
        var options = new RaftClusterOptions { Dialect = dialect };
        const int Rounds = 1000;
        var splitCount = 0;
        HashSet<int> lengths = [];
        for (var round = 0; round < Rounds; round++)
        {
            var timeouts = Enumerable.Range(0, 3)
                .Select(member => TicksToCampaign(options with { Seed = (ulong)((round * 3) + member) * 77 }))
                .Order().ToList();
            lengths.UnionWith(timeouts);
            splitCount += timeouts[0] == timeouts[1] ? 1 : 0; // Two members that campaign in the same tick may split the vote.
        }

        Assert.InRange(lengths.Min(), 10, 11);
        Assert.InRange(lengths.Max(), 19, 20);
        Assert.InRange(lengths.Count, 9, 10); // The whole range is used.
        Assert.InRange(splitCount, 0, Rounds * 3 / 10);
    }

    [Fact]
    public void Raft_5_2_the_timeout_is_randomized_again_for_each_campaign()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        HashSet<int> lengths = [];
        for (var campaign = 0; campaign < 100; campaign++)
        {
            lengths.Add(TicksToNextTerm(member));
        }

        Assert.InRange(lengths.Count, 9, 10);
    }

    private static int TicksToCampaign(RaftClusterOptions options) => TicksToNextTerm(MemberUnderTest.Of(voterCount: 3, options));

    private static int TicksToNextTerm(MemberUnderTest member)
    {
        var term = member.Node.Term;
        var ticks = 0;
        while (member.Node.Term == term)
        {
            member.Tick(1);
            ticks++;
        }

        return ticks;
    }

    private static MemberUnderTest InRole(RaftRole role)
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        switch (role)
        {
            case RaftRole.Follower:
                break;
            case RaftRole.Candidate:
                member.Do(node => node.Campaign());
                break;
            default:
                member.BecomeLeader();
                break;
        }

        Assert.Equal(role, member.Node.Role);
        return member;
    }
}
