using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Paper;

/// <summary>Client commands and reads (Raft §8, thesis §6).</summary>
public sealed class ClientInteractionTests
{
    private static readonly ReadOnlyMemory<byte> Read = "r"u8.ToArray();

    [Fact]
    public void Raft_8_a_new_leader_starts_its_term_with_a_no_op_entry()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34, terms: [1, 1]);

        var noOp = member.Member.Disk.Entries[^1];

        Assert.Equal(new EntryId(2, 3), noOp.Id);
        Assert.Equal((EntryType.Normal, 0), (noOp.Type, noOp.Data.Length));
        Assert.Equal([1UL, 1, 2], member.LogTerms);
    }

    [Fact]
    public void Raft_8_a_follower_forwards_a_command_to_the_leader()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);

        Assert.True(cluster.Propose(2, "x"));
        var forwarded = Assert.Single(cluster.Network.InFlight).Message;
        cluster.Settle();

        Assert.Equal((MessageType.Propose, FakePeers.Self, 1UL), (forwarded.Type, forwarded.To, forwarded.Term));
        Assert.Equal(EntryId.Zero, Assert.Single(forwarded.Entries).Id); // The leader assigns the term and index.
        Assert.Equal("x"u8.ToArray(), cluster[2].AppliedEntries[^1].Data.ToArray());
    }

    [Fact]
    public void Raft_8_a_command_is_rejected_while_there_is_no_leader()
    {
        var cluster = RaftCluster.Of(count: 3, RaftClusterOptions.Etcd34);
        Assert.False(cluster.Propose(1, "x"));

        cluster.Campaign(1);
        Assert.False(cluster.Propose(1, "x"));

        Assert.Empty(cluster[1].Disk.Entries);
    }

    [Fact]
    public void Thesis_6_2_a_leader_without_an_active_quorum_steps_down_after_a_timeout()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 5, RaftClusterOptions.Etcd34);

        member.Tick(20); // Two timeouts, because earlier activity still counts at the first check.

        Assert.Equal(RaftRole.Follower, member.Node.Role);
        Assert.Equal(1UL, member.Node.Term);
        Assert.Equal(MemberId.None, member.Node.Leader);
    }

    [Fact]
    public void Thesis_6_2_a_leader_with_a_bare_active_quorum_stays_leader()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 5, RaftClusterOptions.Etcd34);

        for (var tick = 0; tick < 100; tick++)
        {
            member.Tick(1);
            member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1));
            member.Step(FakePeers.HeartbeatReply(FakePeers.Three, term: 1));
        }

        Assert.Equal(RaftRole.Leader, member.Node.Role);
    }

    [Fact]
    public void Thesis_6_4_a_read_completes_once_a_majority_has_confirmed_the_leader()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster[1].Do(node => node.ReadIndex(Read));
        Assert.Empty(cluster[1].Reads);
        cluster.Propose(1, "x"); // Proposed after the read.

        cluster.Settle();

        var read = Assert.Single(cluster[1].Reads);
        Assert.Equal(1UL, read.Index); // The commit index at the time of the request.
        Assert.Equal(Read.ToArray(), read.Context.ToArray());
    }

    [Fact]
    public void Thesis_6_4_a_deposed_leader_serves_no_read()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.Network.Partition([FakePeers.Self], [FakePeers.Two, FakePeers.Three]);
        cluster.Tick(2, count: 20);
        cluster.Tick(3, count: 20);
        cluster.Settle();
        cluster.Elect(2);

        cluster[1].Do(node => node.ReadIndex(Read));
        cluster.Settle();

        Assert.Empty(cluster[1].Reads);
    }

    [Fact]
    public void Thesis_6_4_a_new_leader_serves_no_read_before_it_has_committed_in_its_term()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34, terms: [1]);

        var sentBeforeCommit = member.Do(node => node.ReadIndex(Read));
        Assert.DoesNotContain(sentBeforeCommit, message => message.Type == MessageType.Heartbeat);
        var sent = member.Step(FakePeers.Ack(FakePeers.Two, term: 2, index: 2));
        var heartbeat = Assert.Single(
            sent, message => message.Type == MessageType.Heartbeat && message.To == FakePeers.Two);
        member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 2) with { Context = heartbeat.Context });

        Assert.Equal(2UL, Assert.Single(member.Member.Reads).Index);
    }

    [Fact]
    public void Thesis_6_4_a_follower_gets_the_read_index_from_the_leader()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);

        cluster[3].Do(node => node.ReadIndex(Read));
        cluster.Settle();

        Assert.Equal(1UL, Assert.Single(cluster[3].Reads).Index);
        Assert.Empty(cluster[1].Reads);
    }

    [Fact]
    public void Thesis_6_4_a_sole_voter_serves_a_read_immediately()
    {
        var cluster = RaftCluster.WithLeader(count: 1, leader: 1, RaftClusterOptions.Etcd34);

        cluster[1].Do(node => node.ReadIndex(Read));

        Assert.Equal(1UL, Assert.Single(cluster[1].Reads).Index);
    }

    [Fact]
    public void Thesis_6_4_a_later_confirmation_completes_all_pending_reads()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Do(node => node.ReadIndex("a"u8.ToArray()));
        member.Do(node => node.ReadIndex("b"u8.ToArray()));
        var heartbeat = member.Do(node => node.ReadIndex("c"u8.ToArray()))[0];

        member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1) with { Context = heartbeat.Context });

        Assert.Equal(["a", "b", "c"], member.Member.Reads.Select(read => Scenarios.Describe.Text(read.Context)));
    }

    [Fact]
    public void Thesis_6_4_a_read_without_a_leader_is_dropped()
    {
        var cluster = RaftCluster.Of(count: 3, RaftClusterOptions.Etcd34);

        cluster[1].Do(node => node.ReadIndex(Read));
        cluster.Elect(1);
        cluster.TickAll(1);

        Assert.Empty(cluster[1].Reads);
    }
}
