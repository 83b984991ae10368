using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Progress;

/// <summary>The leader of term 3 has compacted the entries 1 to 10 of term 1, 11 to 20 of term 2, and its own 21.</summary>
public sealed class DiskCatchUpTests
{
    private const ulong Term = 3;

    private readonly MemberUnderTest _leader = MemberUnderTest.Leading(
        voterCount: 3, RaftClusterOptions.Etcd34, [.. Enumerable.Repeat(1UL, 10), .. Enumerable.Repeat(2UL, 10)]);

    public DiskCatchUpTests()
    {
        _leader.Step(FakePeers.Ack(FakePeers.Three, Term, index: 21));
        _leader.Do(static node => node.LimitCatchUp(bytesMax: 1_000_000));
        _leader.Member.TakeSnapshot(keptCount: 0);
    }

    private List<LogRead> Reads => [.. _leader.Member.Readies.SelectMany(static ready => ready.LogReads)];

    [Fact]
    public void The_end_of_the_followers_log_is_found_without_a_read_and_each_read_stays_in_one_term()
    {
        Assert.Equal(new EntryId(1, 4), Assert.Single(Reject(index: 20, hint: 4)).Previous);
        Assert.Empty(Reads);

        _leader.Step(FakePeers.Ack(FakePeers.Two, Term, index: 4));

        Assert.Equal((new EntryId(1, 5), 10UL), (Reads[^1].First, Reads[^1].LastIndex));
        Assert.Equal(new EntryId(1, 4), Assert.Single(Finish(count: 6)).Previous);
        Assert.Equal((new EntryId(2, 11), 20UL), (Reads[^1].First, Reads[^1].LastIndex));
        Assert.Equal(new EntryId(1, 10), Assert.Single(Finish(count: 10)).Previous);
    }

    [Fact]
    public void A_full_window_stops_the_reads_and_a_heartbeat_reveals_its_loss()
    {
        Reject(index: 20, hint: 4);
        _leader.Step(FakePeers.Ack(FakePeers.Two, Term, index: 4));
        for (var i = 0; i < 8; i++)
        {
            Assert.Single(Finish(count: 1));
        }

        var probe = Assert.Single(_leader.Step(FakePeers.HeartbeatReply(FakePeers.Two, Term)));
        Assert.Equal((8, new EntryId(2, 12), 0), (Reads.Count, probe.Previous, probe.Entries.Count));

        Reject(index: 12, hint: 4);
        Assert.Equal((9, 5UL), (Reads.Count, Reads[^1].First.Index));
    }

    [Theory]
    [InlineData("a failed read")]
    [InlineData("a barrier")]
    [InlineData("a lower limit")]
    public void A_snapshot_replaces_entries_that_are_being_read_after(string cause)
    {
        Reject(index: 20, hint: 4);
        _leader.Step(FakePeers.Ack(FakePeers.Two, Term, index: 4));
        _leader.Do(node => node.DiscardThrough(cause == "a barrier" ? 7UL : 0));
        _leader.Do(node => node.LimitCatchUp(cause == "a lower limit" ? 100 : 1_000_000));

        Assert.Equal(MessageType.Snapshot, Assert.Single(Finish(count: cause == "a failed read" ? 0 : 1)).Type);
    }

    [Theory]
    [InlineData(10, EntryType.Normal, 4)]
    [InlineData(9, EntryType.Normal, 10)] // Those of another snapshot.
    [InlineData(10, EntryType.ConfChange, 11)] // It may have been forced.
    public void A_start_continues_from_the_runs_of_its_snapshot(ulong runsEnd, EntryType next, ulong floor)
    {
        var log = new RaftLog(new EntryId(2, 10), [new Entry { Id = new EntryId(2, 11), Type = next, Data = default }]);

        log.RecoverOnDisk([new(new EntryId(1, 4), 0), new(new EntryId(1, 6), 100), new(new EntryId(2, runsEnd), 100)]);

        Assert.Equal(floor, log.OnDisk.Floor);
    }

    [Fact]
    public void The_runs_for_the_next_start_leave_out_what_must_not_be_sent()
    {
        _leader.Do(static node => node.DiscardThrough(7));

        Assert.Equal(7UL, _leader.Node.ListRuns(after: 0)[0].Last.Index);
        Assert.Equal(8UL, _leader.Node.ListRuns(after: 8)[0].Last.Index);
        Assert.Equal(_leader.Node.LastApplied, _leader.Node.ListRuns(after: 0)[^1].Last);
        Assert.Empty(_leader.Node.ListRuns(after: _leader.Node.AppliedIndex));
    }

    [Fact]
    public void What_a_received_snapshot_has_replaced_is_not_read()
    {
        _leader.Step(FakePeers.Heartbeat(FakePeers.Two, Term + 1, commit: 0));
        _leader.Node.Step(FakePeers.Snapshot(FakePeers.Two, Term + 1, new EntryId(Term + 1, 50), 1, 2, 3));

        Assert.Equal(50UL, _leader.Node.CatchUpFloor);
    }

    private IReadOnlyList<Message> Reject(ulong index, ulong hint) => _leader.Step(FakePeers.Rejection(FakePeers.Two, Term, index, hint));

    private IReadOnlyList<Message> Finish(int count)
    {
        var read = Reads[^1];
        Entry[] entries = [.. Enumerable.Range(0, count).Select(i => LogBuilder.Normal(read.First.Term, read.First.Index + (ulong)i, []))];
        return _leader.Do(node => node.OnLogRead(read, entries));
    }
}
