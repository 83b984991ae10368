using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests;

/// <summary>A member's state after a restart from its saved data.</summary>
public sealed class RaftRestartTests
{
    [Fact]
    public void Term_vote_log_and_commit_index_are_as_before()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.Propose(1, "x");
        cluster.Settle();
        var (state, last) = (cluster[2].Node.HardState, cluster[2].Node.Last);

        cluster[2].Crash();
        cluster[2].Start();

        Assert.Equal(RaftRole.Follower, cluster[2].Node.Role);
        Assert.Equal((state.Term, state.Vote, last), (cluster[2].Node.Term, cluster[2].Node.HardState.Vote, cluster[2].Node.Last));
    }

    [Fact]
    public void A_vote_cast_before_a_crash_is_not_given_to_another_candidate()
    {
        var state = new HardState(Term: 2, FakePeers.Two, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state, terms: [1]);

        Assert.True(Assert.Single(member.Step(FakePeers.Vote(FakePeers.Three, term: 2, new EntryId(1, 9)))).Reject);
        Assert.False(Assert.Single(member.Step(FakePeers.Vote(FakePeers.Two, term: 2, new EntryId(1, 9)))).Reject);
    }

    [Fact]
    public void A_vote_is_saved_before_it_is_sent_so_a_rival_is_rejected_after_a_crash()
    {
        var cluster = RaftCluster.Of(count: 3, RaftClusterOptions.Etcd34);
        cluster[2].HoldDisk();
        cluster.Campaign(1);
        var voteRequest = cluster.Network.InFlight.Single(envelope => envelope.To == FakePeers.Two);
        cluster.DeliverCopy(voteRequest);
        Assert.DoesNotContain(cluster.Network.InFlight, envelope => envelope.From == FakePeers.Two);

        cluster[2].ReleaseDisk();
        Assert.Equal(new HardState(Term: 1, FakePeers.Self, Commit: 0), cluster[2].Disk.Synced);
        Assert.False(VoteResponseFromTwo(cluster).Reject);

        cluster[2].Crash();
        cluster[2].Start();
        cluster.Campaign(3); // In the same term, with the same log.
        cluster.Deliver(cluster.Network.InFlight.Single(envelope => envelope.From == FakePeers.Three && envelope.To == FakePeers.Two));
        Assert.True(VoteResponseFromTwo(cluster).Reject);
        cluster.DeliverCopy(voteRequest);
        Assert.False(VoteResponseFromTwo(cluster).Reject); // The candidate that has the vote keeps it.
    }

    [Fact]
    public void A_commit_index_lost_in_a_crash_is_learned_from_the_leader()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.Propose(1, "x");
        cluster.Settle();
        cluster[2].Crash();
        Assert.True(cluster[2].Disk.Synced.Commit < 2); // The commit index advanced without a sync.
        cluster[2].Start();

        cluster.TickAll(1);

        Assert.Equal(cluster[1].State, cluster[2].State);
    }

    [Fact]
    public void A_save_interrupted_by_a_crash_leaves_the_log_unchanged_and_the_leader_resends()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster[2].HoldDisk();
        cluster.Propose(1, "x");
        cluster.Settle();
        cluster[2].Crash();
        Assert.Single(cluster[2].Disk.Entries);
        cluster[2].Start();

        cluster.TickAll(2);

        Assert.Equal(2, cluster[2].Disk.Entries.Count);
        Assert.Equal(cluster[1].State, cluster[2].State);
    }

    [Fact]
    public void Committed_entries_survive_a_crash_of_all_members()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.Propose(1, "x");
        cluster.Settle();
        foreach (var member in cluster.Members)
        {
            member.Crash();
        }

        foreach (var member in cluster.Members)
        {
            member.Start();
        }

        cluster.TickAll(40);

        Assert.All(cluster.Members, member => Assert.Equal(
            "x"u8.ToArray(), member.AppliedEntries.First(entry => !entry.Data.IsEmpty).Data.ToArray()));
    }

    [Fact]
    public void A_configuration_change_that_was_committed_and_not_applied_is_applied_once()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, RaftClusterOptions.Etcd34);
        cluster.ProposeConfChange(1, ConfChangeType.RemoveMember, member: 3);
        cluster.Settle();
        cluster.Propose(1, "x"); // Saving this entry also saves the commit index.
        cluster.Settle();
        cluster[2].Crash();

        cluster[2].Start();

        Assert.Equal([FakePeers.Self, FakePeers.Two], cluster[2].Node.Configuration.Voters);
    }

    [Fact]
    public void Replaying_the_bootstrap_entries_is_harmless()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, new RaftClusterOptions { HasBootstrapEntries = true });
        cluster[2].Crash();
        cluster[2].Start();

        cluster.TickAll(2);

        Assert.Equal(3, cluster[2].Node.Configuration.Voters.Count);
        Assert.Equal(cluster[1].State, cluster[2].State);
    }

    [Fact]
    public void A_restart_from_a_snapshot_restores_the_configuration_and_continues_after_it()
    {
        var cluster = RaftCluster.WithLeader(count: 3, leader: 1, new RaftClusterOptions { HasBootstrapEntries = true });
        cluster.Propose(1, "x");
        cluster.Settle();
        cluster[2].TakeSnapshot(keptCount: 0);
        cluster.Propose(1, "y");
        cluster.Settle();
        cluster[2].Crash();
        cluster[2].Start();

        cluster.TickAll(2);

        Assert.Equal(3, cluster[2].Node.Configuration.Voters.Count);
        Assert.Equal(cluster[1].State, cluster[2].State);
    }

    [Theory]
    [InlineData(4, false)] // Below the snapshot.
    [InlineData(5, true)]
    [InlineData(7, true)]
    [InlineData(8, false)] // Beyond the log.
    public void A_commit_index_must_lie_between_the_snapshot_and_the_end_of_the_log(ulong commit, bool isValid)
    {
        var state = new PersistedRaftState
        {
            Snapshot = new EntryId(1, 5),
            Configuration = new Configuration { Voters = [FakePeers.Self] },
            HardState = new HardState(Term: 1, MemberId.None, commit),
            Entries = [LogBuilder.Normal(1, 6, []), LogBuilder.Normal(1, 7, [])],
        };
        var config = RaftClusterOptions.Etcd34.ConfigOf(FakePeers.Self, startCount: 0);

        var failure = Record.Exception(() => new RaftNode(config, state));

        Assert.Equal(isValid, failure is null);
    }

    private static Message VoteResponseFromTwo(RaftCluster cluster)
    {
        var response = cluster.Network.InFlight.Last(envelope => envelope.From == FakePeers.Two).Message;
        Assert.Equal((MessageType.VoteResponse, 1UL), (response.Type, response.Term));
        return response;
    }
}
