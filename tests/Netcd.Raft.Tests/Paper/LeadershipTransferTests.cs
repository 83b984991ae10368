using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Paper;

/// <summary>Leadership transfer (thesis §3.10).</summary>
public sealed class LeadershipTransferTests
{
    private static readonly MemberId Unknown = new(77);

    [Fact]
    public void Thesis_3_10_an_up_to_date_follower_gets_TimeoutNow_and_wins()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);

        cluster[1].Do(node => node.TransferLeadership(FakePeers.Two));
        Assert.Equal(MessageType.TimeoutNow, Assert.Single(cluster.Network.InFlight).Message.Type);
        cluster.Settle();

        Assert.True(cluster[2].IsLeader); // It wins although the old leader's lease has not expired.
        Assert.Equal(2UL, cluster[2].Node.Term);
        Assert.Equal(FakePeers.Two, cluster[1].Node.Leader);
    }

    [Fact]
    public void A_candidate_knows_whether_a_transfer_or_a_timeout_started_its_election()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        member.Step(FakePeers.TimeoutNow(FakePeers.Two, term: 1));
        Assert.Equal(CampaignReason.Transfer, member.Node.CampaignReason);

        member.Node.Campaign();
        Assert.Equal(CampaignReason.Timeout, member.Node.CampaignReason);
    }

    [Fact]
    public void Thesis_3_10_a_vote_request_in_a_transfer_carries_the_transfer_context()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.PreVoting);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        var sent = member.Step(FakePeers.TimeoutNow(FakePeers.Two, term: 1));

        Assert.All(sent, message =>
        {
            Assert.Equal(MessageType.Vote, message.Type); // Skips pre-vote, because the leader requested the election.
            Assert.Equal(2UL, message.Term);
            Assert.Equal("CampaignTransfer"u8.ToArray(), message.Context.ToArray());
        });
        Assert.Equal(2, sent.Count);
    }

    [Fact]
    public void Thesis_3_10_a_vote_in_a_transfer_is_granted_despite_an_active_leader()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        Assert.Empty(member.Step(FakePeers.Vote(FakePeers.Three, term: 2, EntryId.Zero)));
        var response = Assert.Single(member.Step(FakePeers.TransferVote(FakePeers.Three, term: 2, EntryId.Zero)));

        Assert.False(response.Reject);
        Assert.Equal(2UL, member.Node.Term);
    }

    [Fact]
    public void Thesis_3_10_a_follower_that_lags_is_brought_up_to_date_first()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x");
        member.Step(FakePeers.Ack(FakePeers.Three, term: 1, index: 2));

        var sentBeforeAck = member.Do(node => node.TransferLeadership(FakePeers.Two));
        Assert.DoesNotContain(sentBeforeAck, message => message.Type == MessageType.TimeoutNow);
        var sent = member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 2));

        var timeoutNow = Assert.Single(sent, message => message.Type == MessageType.TimeoutNow);
        Assert.Equal(FakePeers.Two, timeoutNow.To);
    }

    [Fact]
    public void Thesis_3_10_a_leader_rejects_proposals_until_the_transfer_times_out()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x");
        member.Do(node => node.TransferLeadership(FakePeers.Two));

        Assert.False(TryPropose(member));
        for (var tick = 0; tick < 10; tick++)
        {
            member.Step(FakePeers.HeartbeatReply(FakePeers.Three, term: 1)); // Keeps the leader from stepping down.
            member.Tick(1);
        }

        Assert.True(TryPropose(member));
        Assert.Equal(RaftRole.Leader, member.Node.Role);
    }

    [Fact]
    public void Thesis_3_10_another_target_replaces_the_first_and_the_same_one_changes_nothing()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x");
        member.Do(node => node.TransferLeadership(FakePeers.Two));

        Assert.Empty(member.Do(node => node.TransferLeadership(FakePeers.Two)));
        member.Do(node => node.TransferLeadership(FakePeers.Three));
        Assert.DoesNotContain(
            member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 2)), message => message.Type == MessageType.TimeoutNow);

        Assert.Contains(
            member.Step(FakePeers.Ack(FakePeers.Three, term: 1, index: 2)), message => message.Type == MessageType.TimeoutNow);
    }

    [Fact]
    public void Thesis_3_10_a_transfer_to_the_leader_itself_or_an_unknown_member_is_ignored()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Do(node => node.TransferLeadership(FakePeers.Self)));
        Assert.Empty(member.Do(node => node.TransferLeadership(Unknown)));

        Assert.True(TryPropose(member));
    }

    [Fact]
    public void Thesis_3_10_a_transfer_to_a_learner_is_ignored()
    {
        var configuration = new Configuration { Voters = [FakePeers.Self], Learners = [FakePeers.Two] };
        var member = MemberUnderTest.Of(configuration, RaftClusterOptions.Etcd34, new HardState(), []);
        member.BecomeLeader();
        member.AcknowledgeAll();

        Assert.DoesNotContain(
            member.Do(node => node.TransferLeadership(FakePeers.Two)), message => message.Type == MessageType.TimeoutNow);
    }

    [Fact]
    public void Thesis_3_10_removing_the_target_aborts_the_transfer()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.ProposeConfChange(LogBuilder.ChangeOf(ConfChangeType.RemoveMember, FakePeers.Two)));
        member.Do(node => node.TransferLeadership(FakePeers.Two));
        Assert.False(TryPropose(member));

        member.Step(FakePeers.Ack(FakePeers.Three, term: 1, index: 2)); // Commits the removal.

        Assert.True(TryPropose(member));
    }

    [Fact]
    public void Thesis_3_10_a_follower_forwards_a_transfer_request_to_the_leader()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);

        cluster[3].Do(node => node.TransferLeadership(FakePeers.Three));
        cluster.Settle();

        Assert.True(cluster[3].IsLeader);
    }

    [Fact]
    public void Thesis_3_10_without_a_leader_a_transfer_request_is_dropped()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Do(node => node.TransferLeadership(FakePeers.Two)));
    }

    [Fact]
    public void Thesis_3_10_a_non_voter_ignores_TimeoutNow()
    {
        var configuration = new Configuration { Voters = [FakePeers.Two, FakePeers.Three] };
        var member = MemberUnderTest.Of(configuration, RaftClusterOptions.Etcd34, new HardState(), []);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        Assert.Empty(member.Step(FakePeers.TimeoutNow(FakePeers.Two, term: 1)));

        Assert.Equal(RaftRole.Follower, member.Node.Role);
    }

    [Fact]
    public void In_the_2_3_dialect_only_a_follower_that_echoes_contexts_gets_TimeoutNow()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd23);
        member.Step(EchoOf(FakePeers.Two));
        member.Step(FakePeers.HeartbeatReply(FakePeers.Three, term: 1)); // No context, as from etcd 2.3.
        Assert.True(member.Node.CanTransferTo(FakePeers.Two));
        Assert.False(member.Node.CanTransferTo(FakePeers.Three));

        Assert.Empty(member.Do(node => node.TransferLeadership(FakePeers.Three)));
        Assert.True(TryPropose(member));
        member.Do(node => node.TransferLeadership(FakePeers.Two));
        var sent = member.Step(FakePeers.Ack(FakePeers.Two, term: 1, member.Node.Last.Index));

        Assert.Equal(FakePeers.Two, Assert.Single(sent, message => message.Type == MessageType.TimeoutNow).To);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void In_the_2_3_dialect_a_follower_that_disconnects_or_stops_echoing_contexts_is_no_longer_a_target(bool isLost)
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd23);
        member.Step(EchoOf(FakePeers.Two));

        if (isLost)
        {
            member.Do(node => node.ReportUnreachable(FakePeers.Two));
        }
        else
        {
            member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1));
        }

        Assert.False(member.Node.CanTransferTo(FakePeers.Two));
        Assert.Empty(member.Do(node => node.TransferLeadership(FakePeers.Two)));
    }

    [Fact]
    public void In_the_2_3_dialect_a_vote_in_a_transfer_is_like_any_other()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd23);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));

        var sent = member.Step(FakePeers.TimeoutNow(FakePeers.Two, term: 1));

        Assert.Equal(2, sent.Count);
        Assert.All(sent, message => Assert.Equal((MessageType.Vote, 2UL, 0), (message.Type, message.Term, message.Context.Length)));
    }

    private static Message EchoOf(MemberId follower) => FakePeers.HeartbeatReply(follower, term: 1) with { Context = new byte[16] };

    private static bool TryPropose(MemberUnderTest member)
    {
        var isAccepted = false;
        var last = member.Node.Last;
        member.Do(node => isAccepted = node.Propose("y"u8.ToArray()));
        Assert.Equal(isAccepted, member.Node.Last != last);
        return isAccepted;
    }
}
