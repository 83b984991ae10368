using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Log;

/// <summary>Edge cases of a follower's log. The tests for §5.3 and §7 of the paper cover the common cases.</summary>
public sealed class FollowerLogTests
{
    [Fact]
    public void An_append_before_the_commit_index_is_acknowledged_up_to_it()
    {
        var member = Follower(commit: 2, terms: [1, 1, 1]);

        var response = Assert.Single(member.Step(FakePeers.Append(FakePeers.Two, term: 1, new EntryId(1, 1), commit: 1, terms: [1])));

        Assert.Equal((MessageType.AppendResponse, false, 2UL), (response.Type, response.Reject, response.Previous.Index));
        Assert.Equal([1UL, 1, 1], member.LogTerms);
    }

    /// <summary>
    /// The term and index before the append, and the terms of its entries. The log has 1/1, 1/2 and 1/3, of which two are committed.
    /// </summary>
    public static TheoryData<ulong, ulong, ulong[]> Contradictions => new()
    {
        { 2, 1, [] },
        { 2, 2, [] }, // The last committed entry.
        { 2, 2, [2, 2] },
        { 1, 1, [2] },
        { 0, 0, [1, 2, 2] },
    };

    [Theory, MemberData(nameof(Contradictions))]
    public void An_append_that_conflicts_with_committed_entries_stops_the_member(ulong term, ulong index, ulong[] terms)
    {
        var member = Follower(commit: 2, terms: [1, 1, 1]);
        var append = FakePeers.Append(FakePeers.Two, term: 2, new EntryId(term, index), commit: 2, terms);

        Assert.Throws<LogConflictException>(() => member.Step(append));

        Assert.Equal([1UL, 1, 1], member.LogTerms);
    }

    [Fact]
    public void An_append_that_conflicts_only_after_the_commit_index_does_not_stop_the_member()
    {
        var member = Follower(commit: 2, terms: [1, 1, 1]);

        // Starts before the commit index.
        member.Step(FakePeers.Append(FakePeers.Two, term: 2, new EntryId(1, 1), commit: 2, terms: [1, 2]));
        Assert.Equal([1UL, 1, 1], member.LogTerms);
        member.Step(FakePeers.Append(FakePeers.Two, term: 2, new EntryId(1, 2), commit: 2, terms: [2]));

        Assert.Equal([1UL, 1, 2], member.LogTerms);
    }

    [Fact]
    public void Non_contiguous_entries_are_ignored()
    {
        var member = Follower(commit: 1, terms: [1, 1]);
        var append = FakePeers.Append(FakePeers.Two, term: 2, new EntryId(1, 2), commit: 2);

        Assert.Empty(member.Step(append with { Entries = [LogBuilder.Normal(term: 2, index: 2, [])] }));

        Assert.Equal([1UL, 1], member.LogTerms);
    }

    [Fact]
    public void A_message_with_a_term_that_would_overflow_is_dropped() =>
        Assert.Empty(Follower(commit: 1, terms: [1, 1]).Step(FakePeers.Heartbeat(FakePeers.Two, term: ulong.MaxValue, commit: 1)));

    [Fact]
    public void A_heartbeat_that_commits_beyond_the_log_stops_the_member()
    {
        var member = Follower(commit: 1, terms: [1, 1]);

        var failure = Assert.Throws<LogConflictException>(() => member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 3)));

        Assert.Contains("expects index 3 in this log, which ends at 2", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_heartbeat_advances_the_commit_index_and_is_acknowledged()
    {
        var member = Follower(commit: 1, terms: [1, 1, 1]);

        var response = Assert.Single(member.Step(
            FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 2) with { Context = "c"u8.ToArray() }));

        Assert.Equal(2UL, member.Node.CommitIndex);
        Assert.Equal((MessageType.HeartbeatResponse, FakePeers.Two), (response.Type, response.To));
        Assert.Equal("c"u8.ToArray(), response.Context.ToArray());
    }

    [Fact]
    public void The_commit_index_never_decreases()
    {
        var member = Follower(commit: 2, terms: [1, 1, 1]);

        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 1, commit: 1));
        member.Step(FakePeers.Append(FakePeers.Two, term: 1, new EntryId(1, 3), commit: 1));

        Assert.Equal(2UL, member.Node.CommitIndex);
    }

    [Fact]
    public void A_newer_snapshot_replaces_the_log()
    {
        var member = Follower(commit: 1, terms: [1, 1]);
        var snapshot = new MemberSnapshot(
            new EntryId(2, 9), member.Node.Configuration, new DigestState(Index: 9, Digest: 5));
        var message = FakePeers.Snapshot(FakePeers.Two, term: 3, snapshot.Id, voters: [1, 2, 3]);

        member.Member.Receive(new Envelope(FakePeers.Two, message, snapshot));

        Assert.Equal(snapshot.Id, member.Node.Last);
        Assert.Equal((9UL, 9UL), (member.Node.CommitIndex, member.Node.AppliedIndex));
        Assert.Equal(new HardState(Term: 3, MemberId.None, Commit: 9), member.Member.Disk.Synced);
        Assert.Empty(member.LogTerms);
        var response = Assert.Single(member.Member.Readies.SelectMany(ready => ready.Messages));
        Assert.Equal((MessageType.AppendResponse, 9UL), (response.Type, response.Previous.Index));
    }

    [Fact]
    public void Entries_directly_after_a_snapshot_are_accepted()
    {
        var member = Follower(commit: 1, terms: [1, 1]);
        var snapshot = new MemberSnapshot(
            new EntryId(2, 9), member.Node.Configuration, new DigestState(Index: 9, Digest: 5));
        var message = FakePeers.Snapshot(FakePeers.Two, term: 3, snapshot.Id, voters: [1, 2, 3]);

        member.Member.Receive(new Envelope(FakePeers.Two, message, snapshot));
        member.Step(FakePeers.Append(FakePeers.Two, term: 3, snapshot.Id, commit: 10, terms: [3]));

        Assert.Equal(10UL, member.Member.State.Index);
        Assert.Equal(new EntryId(3, 10), Assert.Single(member.Member.Disk.Entries).Id);
    }

    [Fact]
    public void In_the_3_4_dialect_a_snapshot_without_this_member_is_ignored()
    {
        var member = Follower(commit: 1, terms: [1, 1]);

        member.Step(FakePeers.Snapshot(FakePeers.Two, term: 1, new EntryId(1, 9), voters: [2, 3]));

        Assert.Equal(2UL, member.Node.Last.Index);
        Assert.Equal(3, member.Node.Configuration.Voters.Count);
    }

    private static MemberUnderTest Follower(ulong commit, ulong[] terms) =>
        MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34, new HardState(Term: 1, MemberId.None, commit), terms);
}
