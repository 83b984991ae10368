using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Paper;

/// <summary>Snapshots (Raft §7).</summary>
public sealed class LogCompactionTests
{
    [Fact]
    public void Raft_7_a_follower_that_needs_compacted_entries_gets_the_snapshot()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster[3].Crash();
        for (var i = 0; i < 10; i++)
        {
            cluster.Propose(1, "x");
        }

        cluster.Settle();
        cluster[1].TakeSnapshot(keptCount: 0);
        cluster[3].Start();

        cluster.TickAll(2);

        Assert.Equal(11UL, cluster[3].Disk.Snapshot.Id.Index);
        Assert.DoesNotContain(cluster[3].AppliedEntries, entry => entry.Index > 1);
        Assert.Equal(cluster[1].State, cluster[3].State);
    }

    [Fact]
    public void Raft_7_a_follower_within_the_retained_log_gets_entries()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster[3].Crash();
        for (var i = 0; i < 10; i++)
        {
            cluster.Propose(1, "x");
        }

        cluster.Settle();
        cluster[1].TakeSnapshot(keptCount: 10);
        cluster[3].Start();

        cluster.TickAll(2);

        Assert.Equal(EntryId.Zero, cluster[3].Disk.Snapshot.Id);
        Assert.Equal(cluster[1].State, cluster[3].State);
    }

    [Fact]
    public void Raft_7_a_snapshot_replaces_the_log_and_carries_the_configuration()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.ProposeConfChange(1, ConfChangeType.AddMember, member: 4);
        cluster.Settle();
        cluster.Propose(1, "x");
        cluster.Settle();
        cluster[1].TakeSnapshot(keptCount: 0);
        var joined = cluster.Join(4);

        cluster.TickAll(3);

        Assert.Equal(3UL, joined.Disk.Snapshot.Id.Index);
        Assert.Equal(4, joined.Node.Configuration.Voters.Count);
        Assert.Equal(cluster[1].State, joined.State);
    }

    [Fact]
    public void Raft_7_a_snapshot_of_a_prefix_of_the_log_keeps_the_log()
    {
        var state = new HardState(Term: 1, MemberId.None, Commit: 1);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state, terms: [1, 1, 1]);

        var response = Assert.Single(member.Step(FakePeers.Snapshot(FakePeers.Two, term: 1, new EntryId(1, 2), voters: [1, 2, 3])));

        Assert.Equal(2UL, member.Node.CommitIndex); // Entries covered by a snapshot are committed.
        Assert.Equal(2UL, response.Previous.Index);
        Assert.Equal(3UL, member.Node.Last.Index);
        Assert.All(member.Member.Readies, ready => Assert.Null(ready.Snapshot));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Raft_7_a_snapshot_at_or_below_the_commit_index_is_ignored(ulong index)
    {
        var state = new HardState(Term: 1, MemberId.None, Commit: 2);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state, terms: [1, 1, 1]);

        var response = Assert.Single(member.Step(FakePeers.Snapshot(FakePeers.Two, term: 1, new EntryId(1, index), voters: [1, 2, 3])));

        Assert.Equal(MessageType.AppendResponse, response.Type);
        Assert.Equal(2UL, response.Previous.Index);
        Assert.Equal(3UL, member.Node.Last.Index);
        Assert.All(member.Member.Readies, ready => Assert.Null(ready.Snapshot));
    }

    [Fact]
    public void Raft_7_the_next_append_uses_the_last_compacted_entry_for_its_consistency_check()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34, terms: [1, 1]);
        member.Member.TakeSnapshot(keptCount: 0);

        var sent = member.Propose("x");

        Assert.All(sent, message => Assert.Equal(new EntryId(2, 3), message.Previous));
    }
}
