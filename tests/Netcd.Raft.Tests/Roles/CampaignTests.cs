using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Roles;

/// <summary>Edge cases of when a member campaigns. The tests for §5.2 of the paper cover the common cases.</summary>
public sealed class CampaignTests
{
    public static TheoryData<Dialect> Dialects => [Dialect.Etcd23, Dialect.Etcd34];

    [Fact]
    public void A_non_voter_campaigns_neither_on_timeout_nor_on_request()
    {
        var withoutSelf = new Configuration { Voters = [FakePeers.Two, FakePeers.Three] };
        var member = MemberUnderTest.Of(withoutSelf, RaftClusterOptions.Etcd34, new HardState(), []);

        Assert.Empty(member.Do(node => node.Campaign()));
        Assert.Empty(member.Tick(100));

        Assert.Equal((RaftRole.Follower, 0UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void A_member_that_is_not_yet_a_voter_votes_once_the_leader_lease_has_expired()
    {
        // A second member that was just added and has an empty log is needed to re-elect the first.
        for (var ticks = 10; ticks < 50; ticks++)
        {
            var member = MemberUnderTest.Of(Configuration.Empty, RaftClusterOptions.Etcd34, new HardState(), []);
            member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
            member.Tick(ticks);

            Assert.False(Assert.Single(member.Step(FakePeers.Vote(FakePeers.Two, term: 2, new EntryId(1, 5)))).Reject);
        }
    }

    [Theory]
    [InlineData(1, 2, 12)] // Member 1 after member 2 is lost: first in line.
    [InlineData(3, 1, 14)] // Member 3 after member 1 is lost: second in line, after member 2.
    public void When_the_leader_is_disconnected_the_others_campaign_in_staggered_order(
        ulong self, ulong leader, int ticks)
    {
        for (var seed = 1UL; seed < 50; seed++)
        {
            var node = new RaftNode(
                new RaftConfig { Id = new MemberId(self), ElectionTicks = 10, Seed = seed, Dialect = Dialect.Etcd34 },
                new PersistedRaftState { Configuration = new Configuration { Voters = [FakePeers.Self, FakePeers.Two, FakePeers.Three] } });
            node.Step(FakePeers.Heartbeat(new MemberId(leader), term: 1, commit: 0) with { To = node.Configuration.Voters[0] });
            var elapsed = 0;
            while (node.Role == RaftRole.Follower)
            {
                node.ReportLeaderDisconnected();
                node.Tick();
                elapsed++;
            }

            Assert.Equal(ticks, elapsed);
        }
    }

    [Fact]
    public void A_heartbeat_from_a_leader_reported_disconnected_restores_the_normal_timeout()
    {
        var longest = 0;
        for (var seed = 1UL; seed < 50; seed++)
        {
            var member = MemberUnderTest.Of(3, RaftClusterOptions.Etcd34 with { Seed = seed });
            member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
            member.Do(node => node.ReportLeaderDisconnected());
            member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
            var elapsed = 0;
            for (; member.Node.Role == RaftRole.Follower; elapsed++)
            {
                member.Tick(1);
            }

            longest = Math.Max(longest, elapsed);
        }

        Assert.InRange(longest, 13, 19);
    }

    [Fact]
    public void A_member_that_rejects_a_candidate_with_a_shorter_log_campaigns_next()
    {
        var member = MemberUnderTest.Of(3, RaftClusterOptions.Etcd34, new HardState(1, MemberId.None, 0), 1, 1, 1);

        Assert.True(Assert.Single(member.Step(FakePeers.Vote(FakePeers.Two, term: 2, new EntryId(1, 2)))).Reject);
        member.Tick(1);

        Assert.Equal((RaftRole.Candidate, 3UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void A_member_that_has_applied_its_own_addition_may_campaign()
    {
        var member = MemberUnderTest.Of(Configuration.Empty, RaftClusterOptions.Etcd34, new HardState(), []);
        var bootstrap = LogBuilder.BootstrapEntries([FakePeers.Self, FakePeers.Two]);

        member.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 2) with { Entries = bootstrap });
        var sent = member.Tick(20);

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
        Assert.Equal((MessageType.Vote, FakePeers.Two), (sent[0].Type, sent[0].To));
    }

    [Fact]
    public void An_explicit_campaign_works_as_soon_as_the_member_has_applied_its_own_addition()
    {
        var member = MemberUnderTest.Of(Configuration.Empty, RaftClusterOptions.Etcd34, new HardState(), []);
        var bootstrap = LogBuilder.BootstrapEntries([FakePeers.Self, FakePeers.Two]);
        member.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 0) with { Entries = bootstrap });
        Assert.Empty(member.Do(node => node.Campaign())); // It has the entry, but it is not committed.

        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 1));
        member.Do(node => node.Campaign());

        Assert.Equal((RaftRole.Leader, 2UL), (member.Node.Role, member.Node.Term)); // It knows of no other member yet.
    }

    [Fact]
    public void A_member_with_an_unapplied_committed_configuration_change_does_not_campaign()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.ProposeConfChange(1, ConfChangeType.RemoveMember, member: 3);
        cluster.Settle();
        var disk = cluster[2].Disk;
        var state = new PersistedRaftState
        {
            Configuration = new Configuration { Voters = [FakePeers.Self, FakePeers.Two, FakePeers.Three] },
            HardState = new HardState(Term: 1, FakePeers.Self, Commit: 2),
            Entries = [.. disk.Entries],
        };
        var node = new RaftNode(RaftClusterOptions.Etcd34.ConfigOf(FakePeers.Two, startCount: 0), state);

        node.Campaign(); // The removal is committed but not applied, so it would request votes from the wrong members.

        Assert.Equal(RaftRole.Follower, node.Role);
    }

    [Fact]
    public void A_second_campaign_uses_the_next_term()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());

        var sent = member.Do(node => node.Campaign());

        Assert.All(sent, message => Assert.Equal(2UL, message.Term));
        Assert.Equal((RaftRole.Candidate, 2UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void A_leader_that_is_asked_to_campaign_does_nothing()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Do(node => node.Campaign()));

        Assert.Equal((RaftRole.Leader, 1UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void Votes_of_an_earlier_term_do_not_count()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());
        member.Do(node => node.Campaign());

        member.Step(FakePeers.VoteReply(FakePeers.Two, term: 1, isGranted: true));

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
    }

    [Fact]
    public void Votes_of_unknown_members_do_not_count()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.Campaign());

        member.Step(FakePeers.VoteReply(new MemberId(9), term: 1, isGranted: true));

        Assert.Equal(RaftRole.Candidate, member.Node.Role);
    }

    [Fact]
    public void A_vote_is_cleared_only_when_the_term_increases()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Step(FakePeers.Vote(FakePeers.Two, term: 1, EntryId.Zero));
        member.Step(FakePeers.Heartbeat(FakePeers.Three, term: 1, commit: 0));
        Assert.Equal(FakePeers.Two, member.Node.HardState.Vote);

        member.Step(FakePeers.Heartbeat(FakePeers.Three, term: 2, commit: 0));
        Assert.Equal(MemberId.None, member.Node.HardState.Vote);
    }

    [Fact]
    public void Granting_a_vote_resets_the_election_timer()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        for (ulong term = 1; term <= 10; term++)
        {
            member.Tick(9);
            member.Step(FakePeers.Vote(FakePeers.Two, term, EntryId.Zero));
        }

        Assert.Equal((RaftRole.Follower, 10UL), (member.Node.Role, member.Node.Term));
    }

    [Theory, MemberData(nameof(Dialects))]
    public void A_heartbeat_of_a_higher_term_sets_the_leader_and_a_vote_request_does_not(Dialect dialect)
    {
        var options = new RaftClusterOptions { Dialect = dialect };
        var byHeartbeat = MemberUnderTest.Of(voterCount: 3, options);
        byHeartbeat.Step(FakePeers.Heartbeat(FakePeers.Two, term: 5, commit: 0));
        var byVote = MemberUnderTest.Of(voterCount: 3, options);
        byVote.Step(FakePeers.Vote(FakePeers.Two, term: 5, EntryId.Zero));

        Assert.Equal(FakePeers.Two, byHeartbeat.Node.Leader);
        Assert.Equal(MemberId.None, byVote.Node.Leader); // Not elected yet.
    }

    [Fact]
    public void Each_member_in_turn_can_lead()
    {
        var cluster = RaftCluster.Of(count: 3, RaftClusterOptions.Etcd23);
        for (ulong round = 0; round < 6; round++)
        {
            cluster.Elect((round % 3) + 1);

            Assert.Equal(round + 1, cluster[1].Node.Term);
            Assert.Single(cluster.Members, member => member.IsLeader);
        }
    }

    [Fact]
    public void Local_message_types_from_the_network_are_ignored()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        foreach (var type in (MessageType[])
            [MessageType.Hup, MessageType.Beat, MessageType.Unreachable, MessageType.SnapshotStatus, MessageType.CheckQuorum])
        {
            Assert.Empty(member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 0, commit: 0) with { Type = type }));
        }

        Assert.Equal((RaftRole.Follower, 0UL), (member.Node.Role, member.Node.Term));
    }

    [Fact]
    public void Unknown_message_types_are_ignored()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 0, commit: 0) with { Type = (MessageType)99 }));
    }
}
