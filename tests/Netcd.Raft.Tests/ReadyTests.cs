using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;
using Netcd.Wire;

namespace Netcd.Raft.Tests;

/// <summary>What waits for a write, what for its sync, and what for neither.</summary>
public sealed class ReadyTests
{
    [Fact]
    public void A_leader_replicates_commits_and_applies_without_its_own_sync()
    {
        var node = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34).Node;

        node.Propose("x"u8.ToArray());
        var proposed = Handle(node);
        Assert.Equal([MessageType.Append, MessageType.Append], Types(proposed));
        node.OnWritten(proposed.Write!);

        node.Step(Acknowledgement(FakePeers.Two, node));
        Assert.Equal(node.Last.Index - 1, node.CommitIndex); // Its own copy is not synced, and does not count.
        node.Step(Acknowledgement(FakePeers.Three, node));
        var committed = Handle(node);
        Assert.Equal((node.Last.Index, false), (committed.Write!.HardState.Commit, committed.Write.MustSync));
        Assert.Empty(committed.Committed); // A kill would lose the commit index.

        node.OnWritten(committed.Write);
        Assert.Equal(node.Last, Assert.Single(Handle(node).Committed).Id);
    }

    [Fact]
    public void A_configuration_change_is_applied_only_once_its_commit_is_synced()
    {
        var node = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34).Node;
        node.Propose("before"u8.ToArray());
        node.ProposeConfChange(ReadyLoop.AddMember(index: 1, new MemberId(9)).Data);
        node.Propose("after"u8.ToArray());
        var proposed = Handle(node).Write!;
        node.OnWritten(proposed);
        node.OnSynced(proposed);
        node.Step(Acknowledgement(FakePeers.Two, node));
        var commit = Handle(node).Write!;

        node.OnWritten(commit);
        Assert.True(commit.MustSync);
        Assert.Equal([EntryType.Normal], Handle(node).Committed.Select(static entry => entry.Type));

        node.OnSynced(commit);
        Assert.Equal([EntryType.ConfChange, EntryType.Normal], Handle(node).Committed.Select(static entry => entry.Type));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_single_member_or_one_of_two_commits_only_after_its_own_sync(int voterCount)
    {
        var node = MemberUnderTest.LeadingCaughtUp(voterCount, RaftClusterOptions.Etcd34).Node;
        node.Propose("x"u8.ToArray());
        var write = Handle(node).Write!;
        node.OnWritten(write);
        node.Step(Acknowledgement(FakePeers.Two, node));
        Assert.Equal(node.Last.Index - 1, node.CommitIndex);

        node.OnSynced(write);

        Assert.Equal(node.Last.Index, node.CommitIndex);
    }

    [Fact]
    public void A_follower_applies_after_its_write_and_acknowledges_after_its_sync()
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 2, terms: [1, 1]));

        var queued = Handle(node);
        Assert.Equal((2, 0, 0), (queued.Write!.Entries.Count, queued.Messages.Count, queued.Committed.Count));

        node.OnWritten(queued.Write);
        var written = Handle(node);
        Assert.Equal((0, 2), (written.Messages.Count, written.Committed.Count));

        node.OnSynced(queued.Write);
        Assert.Equal([MessageType.AppendResponse], Types(Handle(node)));
    }

    [Fact]
    public void Heartbeat_responses_proposals_and_reads_do_not_wait_for_a_sync()
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 0, terms: [1]));
        Handle(node);

        node.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 0));
        node.ReadIndex("read"u8.ToArray());
        node.Propose("x"u8.ToArray());

        Assert.Equal([MessageType.HeartbeatResponse, MessageType.ReadIndex, MessageType.Propose], Types(Handle(node)));
    }

    [Fact]
    public void An_acknowledgement_without_new_entries_waits_for_the_earlier_ones()
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 0, terms: [1]));
        Handle(node);

        node.Step(FakePeers.Append(FakePeers.Two, term: 1, new EntryId(1, 1), commit: 0, terms: []));

        Assert.Empty(Handle(node).Messages);
    }

    [Fact]
    public void A_candidate_neither_asks_nor_times_out_until_its_vote_is_synced()
    {
        var node = Follower();
        node.Campaign();
        var write = Handle(node).Write!;
        node.OnWritten(write);

        for (var tick = 0; tick < 100; tick++)
        {
            node.Tick();
        }

        Assert.False(node.HasReady);
        Assert.Equal(new HardState(Term: 1, FakePeers.Self, Commit: 0), node.HardState);
        node.OnSynced(write);
        Assert.Equal([MessageType.Vote, MessageType.Vote], Types(Handle(node)));
    }

    [Fact]
    public void A_sole_voter_sends_nothing_before_its_term_is_saved()
    {
        // Otherwise a crash here would let it lead the same term twice and send the learner different entries.
        var configuration = new Configuration { Voters = [FakePeers.Self], Learners = [FakePeers.Two] };
        var node = MemberUnderTest.Of(configuration, RaftClusterOptions.Etcd34, new HardState(), []).Node;

        node.Campaign();
        var first = Handle(node);
        node.Tick();

        Assert.Equal(RaftRole.Leader, node.Role);
        Assert.Empty(first.Messages);
        Assert.Empty(Handle(node).Messages);
        node.OnSynced(first.Write!);
        Assert.Contains(MessageType.Heartbeat, Types(Handle(node)));
    }

    [Fact]
    public void Entries_that_replace_others_are_returned_for_saving()
    {
        var state = new HardState(Term: 1, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, state, terms: [1, 1, 1]);

        member.Step(FakePeers.Append(FakePeers.Two, term: 2, new EntryId(1, 1), commit: 0, terms: [2]));

        Assert.Equal(new EntryId(2, 2), Assert.Single(Assert.Single(member.Member.Writes).Entries).Id);
        Assert.Equal([1UL, 2], member.LogTerms);
    }

    /// <summary>The terms of the entries from index 2 on that a new leader sends while 1/1 to 1/3 are being synced.</summary>
    [Theory]
    [InlineData(new ulong[] { 2 })] // The log becomes shorter than the batch being saved.
    [InlineData(new ulong[] { 2, 2 })] // It becomes equally long.
    [InlineData(new ulong[] { 2, 2, 2 })] // It becomes longer.
    public void Entries_that_are_replaced_while_they_are_being_synced_are_not_acknowledged(ulong[] terms)
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 0, terms: [1, 1, 1]));
        var replaced = Handle(node).Write!;
        node.Step(FakePeers.Append(FakePeers.Three, term: 2, new EntryId(1, 1), commit: 1 + (ulong)terms.Length, terms));
        var replacing = Handle(node).Write!;

        node.OnWritten(replaced);
        node.OnSynced(replaced);

        Assert.Equal(terms, replacing.Entries.Select(entry => entry.Term));
        Assert.False(node.HasReady); // Neither leader hears of it, and nothing is applied.
        node.OnWritten(replacing);
        node.OnSynced(replacing);
        var last = Handle(node);
        Assert.Equal([(FakePeers.Three, 1 + (ulong)terms.Length)], last.Messages.Select(message => (message.To, message.Previous.Index)));
        Assert.Equal(1 + terms.Length, last.Committed.Count);
    }

    [Fact]
    public void A_snapshot_supersedes_entries_that_are_being_saved()
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 2, terms: [1, 1, 1]));
        var superseded = Handle(node).Write!;
        node.Step(FakePeers.Snapshot(FakePeers.Two, term: 1, new EntryId(1, 9), voters: [1, 2, 3]));
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, new EntryId(1, 9), commit: 10, terms: [1]));
        var write = Handle(node).Write!;
        Assert.Equal((new EntryId(1, 9), new EntryId(1, 10)), (write.Snapshot!.Id, Assert.Single(write.Entries).Id));

        node.OnWritten(superseded);
        Assert.False(node.HasReady);
        node.OnWritten(write);

        var restored = Handle(node);
        Assert.Equal(new EntryId(1, 9), restored.Snapshot?.Id);
        Assert.Empty(restored.Committed);
        Assert.Equal(10UL, Assert.Single(Handle(node).Committed).Index);
    }

    [Fact]
    public void A_snapshot_counts_as_applied_only_after_Advance_and_blocks_campaigns_until_then()
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 1, terms: [1]));
        var node = member.Node;

        node.Step(FakePeers.Snapshot(FakePeers.Two, term: 1, new EntryId(1, 9), voters: [1, 2, 3]));
        node.OnWritten(Handle(node).Write!);
        var ready = node.TakeReady();
        node.Campaign();

        Assert.Equal((9UL, new EntryId(1, 1), true), (node.CommitIndex, node.LastApplied, node.IsRestoring));
        Assert.Equal(RaftRole.Follower, node.Role);
        node.Advance(ready);
        Assert.Equal((9UL, 9UL), (node.CommitIndex, node.AppliedIndex));
        node.Campaign();
        Assert.Equal(RaftRole.Candidate, node.Role);
    }

    [Fact]
    public void While_a_Ready_is_applied_only_its_outgoing_part_may_be_taken()
    {
        var node = Follower();
        node.Step(FakePeers.Append(FakePeers.Two, term: 1, EntryId.Zero, commit: 1, terms: [1]));
        var write = Handle(node).Write!;
        node.OnWritten(write);
        node.OnSynced(write);
        var ready = node.TakeReady();

        node.Step(new Message { Type = MessageType.Heartbeat, From = FakePeers.Two, To = node.Id, Term = 1 });

        Assert.Throws<InvariantViolatedException>(node.TakeReady);
        Assert.Equal(MessageType.HeartbeatResponse, Assert.Single(node.TakeOutgoing().Messages).Type);
        node.Advance(ready);
        Assert.Equal((1UL, false), (node.AppliedIndex, node.HasReady));
        Assert.Throws<InvariantViolatedException>(() => node.TakeOutgoing());
    }

    private static RaftNode Follower() => MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34).Node;

    /// <summary>Handles a Ready, but leaves its write to the test.</summary>
    private static Ready Handle(RaftNode node)
    {
        var ready = node.TakeReady();
        node.Advance(ready);
        return ready;
    }

    private static Message Acknowledgement(MemberId from, RaftNode leader) => new()
    {
        Type = MessageType.AppendResponse,
        From = from,
        To = leader.Id,
        Term = leader.Term,
        Previous = new EntryId(Term: 0, leader.Last.Index),
    };

    private static IEnumerable<MessageType> Types(Ready ready) => ready.Messages.Select(message => message.Type);
}
