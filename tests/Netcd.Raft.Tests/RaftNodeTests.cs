using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Wire;

namespace Netcd.Raft.Tests;

public class RaftNodeTests
{
    private static readonly ReadOnlyMemory<byte> Command = "x"u8.ToArray();

    [Fact]
    public void A_bootstrapped_member_applies_its_bootstrap_entry_before_it_is_elected()
    {
        var loop = ReadyLoop.Bootstrapped();

        loop.StepAll();

        Assert.Equal([1UL], loop.Applied.Select(entry => entry.Index));
        Assert.True(loop.Node.Configuration.IsSoleVoter(ReadyLoop.Self));
        Assert.Equal(RaftRole.Follower, loop.Node.Role);
    }

    [Fact]
    public void A_sole_voter_elects_itself_and_starts_its_term_with_a_no_op_entry()
    {
        var loop = ReadyLoop.Leading();

        Assert.Equal(RaftRole.Leader, loop.Node.Role);
        Assert.Equal(ReadyLoop.Self, loop.Node.Leader);
        Assert.Equal(2UL, loop.Node.Term);
        Assert.Equal(new HardState(2, ReadyLoop.Self, 1), loop.SavedState with { Commit = 1 });
        var noOp = loop.Applied[^1];
        Assert.Equal(new EntryId(2, 2), noOp.Id);
        Assert.True(noOp.Data.IsEmpty);
    }

    [Fact]
    public void A_sole_voter_without_a_leader_is_elected_after_its_election_timeout()
    {
        var loop = ReadyLoop.Bootstrapped();
        loop.StepAll();

        var ticks = 0;
        while (loop.Node.Role != RaftRole.Leader)
        {
            loop.Node.Tick();
            ticks++;
        }

        Assert.InRange(ticks, 10, 19); // From one to just under two election timeouts (Raft §5.2).
    }

    [Fact]
    public void A_node_outside_of_its_configuration_never_campaigns()
    {
        var loop = ReadyLoop.From(new PersistedRaftState());

        loop.Node.Campaign();
        for (var tick = 0; tick < 100; tick++)
        {
            loop.Node.Tick();
        }

        Assert.Equal(RaftRole.Follower, loop.Node.Role);
        Assert.Equal(0UL, loop.Node.Term);
    }

    [Fact]
    public void One_of_two_voters_is_not_elected_by_its_own_vote()
    {
        var loop = ReadyLoop.From(new PersistedRaftState
        {
            HardState = new HardState(1, MemberId.None, 2),
            Entries = [ReadyLoop.AddMember(1, ReadyLoop.Self), ReadyLoop.AddMember(2, new MemberId(2))],
        });
        loop.StepAll();

        loop.Node.Campaign();
        loop.StepAll();

        Assert.Equal(RaftRole.Candidate, loop.Node.Role);
        Assert.Equal(new HardState(2, ReadyLoop.Self, 2), loop.SavedState);
    }

    [Fact]
    public void An_explicit_campaign_at_a_leader_is_ignored()
    {
        var loop = ReadyLoop.Leading();

        loop.Node.Campaign();

        Assert.Equal(2UL, loop.Node.Term);
        Assert.False(loop.Node.HasReady);
    }

    [Fact]
    public void The_lease_of_a_silent_leader_expires_even_on_a_node_that_cannot_campaign()
    {
        var (leader, candidate) = (new MemberId(1), new MemberId(2));
        for (var silenceTicks = 10; silenceTicks < 50; silenceTicks++)
        {
            var loop = ReadyLoop.From(new PersistedRaftState()); // Not in any configuration yet.
            loop.Node.Step(new Message { Type = MessageType.Heartbeat, From = leader, Term = 1 });
            for (var tick = 0; tick < silenceTicks; tick++)
            {
                loop.Node.Tick();
            }

            loop.Node.Step(new Message { Type = MessageType.Vote, From = candidate, Term = 2 });

            Assert.Equal(candidate, loop.Node.HardState.Vote);
        }
    }

    [Fact]
    public void A_proposal_is_returned_as_committed_only_after_it_was_returned_for_saving()
    {
        var loop = ReadyLoop.Leading();

        Assert.True(loop.Node.Propose(Command));
        var first = loop.Step();
        var second = loop.Step();
        var third = loop.Step();

        Assert.Single(first.Write!.Entries);
        Assert.Empty(first.Committed);
        Assert.Empty(second.Write!.Entries); // It has the commit index.
        Assert.Empty(second.Committed);
        Assert.Equal(first.Write.Entries, third.Committed);
    }

    [Fact]
    public void Pending_proposals_are_saved_in_one_batch()
    {
        var loop = ReadyLoop.Leading();
        for (var i = 0; i < 64; i++)
        {
            loop.Node.Propose(Command);
        }

        Assert.Equal(64, loop.Step().Write!.Entries.Count);
        Assert.False(loop.Step().Write!.MustSync); // The commit index.
        Assert.Equal(64, loop.Step().Committed.Count);
        Assert.False(loop.Node.HasReady);
    }

    [Fact]
    public void A_proposal_without_a_leader_is_rejected_and_has_no_effect()
    {
        var loop = ReadyLoop.Bootstrapped();
        loop.StepAll();

        Assert.False(loop.Node.Propose(Command));
        Assert.False(loop.Node.ProposeConfChange(Command));
        Assert.False(loop.Node.HasReady);
    }

    [Fact]
    public void A_second_configuration_change_becomes_an_empty_entry_until_the_first_is_applied()
    {
        var loop = ReadyLoop.Leading();
        var change = ReadyLoop.AddMember(0, ReadyLoop.Self).Data; // Adding an existing member changes nothing.
        for (var i = 0; i < 2; i++)
        {
            Assert.True(loop.Node.ProposeConfChange(change));
        }

        loop.StepAll();
        Assert.True(loop.Node.ProposeConfChange(change));
        loop.StepAll();

        Assert.Equal(
            [EntryType.ConfChange, EntryType.Normal, EntryType.ConfChange],
            loop.Applied.Skip(2).Select(entry => entry.Type));
        Assert.True(loop.Applied[3].Data.IsEmpty);
    }

    [Fact]
    public void Entries_of_earlier_terms_commit_only_with_one_of_the_current_term()
    {
        var loop = ReadyLoop.From(new PersistedRaftState
        {
            HardState = new HardState(5, MemberId.None, 1),
            Entries =
            [
                ReadyLoop.AddMember(1, ReadyLoop.Self),
                new Entry { Type = EntryType.Normal, Id = new EntryId(5, 2), Data = Command },
            ],
        });
        loop.StepAll();
        Assert.Equal(1UL, loop.Node.CommitIndex); // Entry 2 is on this disk, but not known to be on a majority.

        loop.Node.Campaign();
        var saving = loop.Step();
        Assert.Empty(saving.Committed);
        loop.StepAll();

        Assert.Equal([1UL, 2, 3], loop.Applied.Select(entry => entry.Index));
        Assert.Equal(6UL, loop.Node.Term);
    }

    [Fact]
    public void A_restart_from_a_snapshot_applies_only_later_entries()
    {
        var loop = ReadyLoop.From(new PersistedRaftState
        {
            Snapshot = new EntryId(3, 100),
            Configuration = Configuration.Empty with { Voters = [ReadyLoop.Self] },
            HardState = new HardState(3, ReadyLoop.Self, 101),
            Entries = [new Entry { Type = EntryType.Normal, Id = new EntryId(3, 101), Data = Command }],
        });

        loop.StepAll();
        loop.Node.Campaign();
        loop.StepAll();

        Assert.Equal([101UL, 102], loop.Applied.Select(entry => entry.Index));
        Assert.Equal(4UL, loop.Node.Term);
    }

    [Fact]
    public void A_commit_index_outside_of_the_log_is_refused()
    {
        var state = new PersistedRaftState { HardState = new HardState(1, MemberId.None, Commit: 5) };

        Assert.Throws<InvariantViolatedException>(() => ReadyLoop.From(state));
    }

    [Fact]
    public void A_change_of_the_commit_index_alone_produces_no_Ready()
    {
        var loop = ReadyLoop.Leading();
        loop.Node.Propose(Command);
        loop.StepAll();

        Assert.False(loop.Node.HasReady);
        Assert.Equal(3UL, loop.Node.HardState.Commit);
    }

    [Fact]
    public void Compaction_discards_only_applied_entries()
    {
        var loop = ReadyLoop.Leading();
        for (var i = 0; i < 10; i++)
        {
            loop.Node.Propose(Command);
        }

        Assert.Throws<InvariantViolatedException>(() => loop.Node.CompactTo(5));
        loop.StepAll();
        loop.Node.CompactTo(5);

        Assert.Equal(2UL, loop.Node.TermAt(5));
        Assert.Throws<InvariantViolatedException>(() => loop.Node.TermAt(4));
        loop.Node.CompactTo(3); // Already compacted: a no-op.
        Assert.Equal(12UL, loop.Node.Last.Index);
    }

    [Fact]
    public void The_log_reports_its_size_and_how_far_it_can_be_compacted()
    {
        var loop = ReadyLoop.Leading();
        for (var i = 0; i < 10; i++)
        {
            loop.Node.Propose(new byte[100]);
        }

        Assert.Equal(loop.Node.AppliedIndex, loop.Node.CompactionIndexFor(0)); // Unapplied entries must be retained.
        loop.StepAll();
        var before = loop.Node.LogBytes;
        var index = loop.Node.CompactionIndexFor(350);
        loop.Node.CompactTo(index);

        Assert.InRange(before, 1000, 1100);
        Assert.Equal(loop.Node.Last.Index - 3, index);
        Assert.Equal(300, loop.Node.LogBytes);
        Assert.Equal(loop.Node.Last.Index, loop.Node.CompactionIndexFor(0));
        Assert.Equal(index, loop.Node.CompactionIndexFor(300));
    }
}
