using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.Tests.Cluster;
using Netcd.Raft.Wire;

namespace Netcd.Raft.Tests.Progress;

/// <summary>What a leader sends to a follower in each progress state, as in etcd.</summary>
public sealed class FlowControlTests
{
    public static TheoryData<Dialect> Dialects => [Dialect.Etcd23, Dialect.Etcd34];

    [Fact]
    public void A_new_leader_probes_from_the_end_of_its_log()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34, terms: [1, 1]);

        Assert.Equal((ProgressState.Probe, 0UL, 3UL), ProgressOf(member));
    }

    [Fact]
    public void A_probe_sends_one_append_and_pauses_until_the_response()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Propose("x"));
        Assert.Empty(member.Propose("y"));
        var next = member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 1));

        Assert.Equal([2UL, 3], EntriesTo(FakePeers.Two, next));
        Assert.Equal((ProgressState.Replicate, 1UL, 4UL), ProgressOf(member));
    }

    [Fact]
    public void In_the_3_4_dialect_a_heartbeat_response_resumes_probing()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Tick(1);
        Assert.Empty(member.Propose("x"));

        var sent = member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1));

        Assert.Equal([1UL, 2], EntriesTo(FakePeers.Two, sent));
    }

    [Fact]
    public void In_the_2_3_dialect_sending_a_heartbeat_resumes_probing()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd23);
        Assert.Empty(member.Propose("x"));

        member.Tick(1);
        var sent = member.Propose("y");

        Assert.Equal([1UL, 2, 3], EntriesTo(FakePeers.Two, sent));
    }

    [Fact]
    public void In_the_2_3_dialect_a_heartbeat_response_alone_does_not_resume_probing()
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd23);
        Assert.Empty(member.Propose("x"));

        // For example, the response to a heartbeat sent before the probe.
        Assert.Empty(member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1)));
        member.Tick(1);

        Assert.Equal([1UL, 2], EntriesTo(FakePeers.Two, member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1))));
    }

    [Fact]
    public void Appends_to_a_follower_that_keeps_up_are_pipelined()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Equal([2UL], EntriesTo(FakePeers.Two, member.Propose("x")));
        Assert.Equal([3UL], EntriesTo(FakePeers.Two, member.Propose("y")));

        Assert.Equal((ProgressState.Replicate, 1UL, 4UL), ProgressOf(member));
    }

    [Fact]
    public void A_full_inflight_window_pauses_appends_until_an_acknowledgement()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, new RaftClusterOptions { InflightMax = 2 });
        member.Propose("2");
        member.Propose("3");
        Assert.Empty(member.Propose("4"));
        Assert.Empty(member.Propose("5"));

        // Acknowledging the second append also frees the first.
        Assert.Equal([4UL, 5], EntriesTo(FakePeers.Two, member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 3))));
    }

    [Fact]
    public void A_heartbeat_response_frees_one_slot_of_a_full_window()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, new RaftClusterOptions { InflightMax = 2 });
        member.Propose("2");
        member.Propose("3");
        member.Propose("4");

        Assert.Equal([4UL], EntriesTo(FakePeers.Two, member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1))));
        Assert.Empty(member.Propose("5"));
    }

    [Fact]
    public void A_heartbeat_response_from_an_up_to_date_follower_triggers_no_append()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);

        Assert.Empty(member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1)));
    }

    [Fact]
    public void A_heartbeat_response_from_a_lagging_follower_triggers_an_append()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x"); // Assume this append is lost.

        var append = Assert.Single(member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1)));

        Assert.Equal((MessageType.Append, FakePeers.Two), (append.Type, append.To));
    }

    /// <summary>The rejected index, the hint, and the resulting next index (0 if the rejection is ignored).</summary>
    public static TheoryData<ulong, ulong, ulong> ProbeRejections => new()
    {
        { 4, 4, 4 }, // The follower's log is as long but differs: go back by one.
        { 4, 2, 3 }, // It is shorter: continue just after its end.
        { 4, 0, 1 },
        { 4, 9, 4 }, // It is longer: continue at the rejected index.
        { 3, 2, 0 }, // Does not match the outstanding probe.
        { 5, 4, 0 },
    };

    [Theory, MemberData(nameof(ProbeRejections))]
    public void A_rejected_probe_backtracks_and_retries_immediately(ulong index, ulong hint, ulong next)
    {
        var member = MemberUnderTest.Leading(voterCount: 3, RaftClusterOptions.Etcd34, terms: [1, 1, 1, 1]);

        var sent = member.Step(FakePeers.Rejection(FakePeers.Two, term: 2, index, hint));

        if (next == 0)
        {
            Assert.Empty(sent);
            Assert.Equal((ProgressState.Probe, 0UL, 5UL), ProgressOf(member));
        }
        else
        {
            Assert.Equal(next - 1, Assert.Single(sent).Previous.Index);
            Assert.Equal((ProgressState.Probe, 0UL, next), ProgressOf(member));
        }
    }

    [Fact]
    public void A_rejection_at_the_match_index_is_stale()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x");

        Assert.Empty(member.Step(FakePeers.Rejection(FakePeers.Two, term: 1, index: 1, hint: 0)));

        Assert.Equal((ProgressState.Replicate, 1UL, 3UL), ProgressOf(member));
    }

    [Fact]
    public void A_rejection_of_a_later_append_falls_back_to_the_match_index()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("2"); // Lost.
        member.Propose("3");

        var sent = member.Step(FakePeers.Rejection(FakePeers.Two, term: 1, index: 2, hint: 1));

        Assert.Equal([2UL, 3], EntriesTo(FakePeers.Two, sent));
        Assert.Equal((ProgressState.Probe, 1UL, 2UL), ProgressOf(member));
    }

    [Theory, MemberData(nameof(Dialects))]
    public void A_follower_that_is_reported_unreachable_is_probed(Dialect dialect)
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, new RaftClusterOptions { Dialect = dialect });
        member.Propose("x");

        member.Do(node => node.ReportUnreachable(FakePeers.Two));
        Assert.Equal((ProgressState.Probe, 1UL, 2UL), ProgressOf(member));
        member.Do(node => node.ReportUnreachable(FakePeers.Two)); // A second report changes nothing.
        Assert.Equal((ProgressState.Probe, 1UL, 2UL), ProgressOf(member));
    }

    [Theory]
    [InlineData(Dialect.Etcd23, 0)]
    [InlineData(Dialect.Etcd23, 100)]
    [InlineData(Dialect.Etcd34, 0)]
    [InlineData(Dialect.Etcd34, 100)]
    public void Entries_are_split_by_bytes_but_none_is_held_back_for_its_size(Dialect dialect, int appendBytesMax)
    {
        var options = new RaftClusterOptions { Dialect = dialect, AppendBytesMax = appendBytesMax };
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 2, options);
        member.Do(node => node.ReportUnreachable(FakePeers.Two));
        member.Propose(new string('a', 60)); // Sent as a probe, alone.
        member.Propose(new string('b', 60));
        member.Propose(new string('c', 500));
        member.Propose("d");
        member.Propose("e");

        var sent = member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 2))
            .Where(message => message.Entries.Count > 0)
            .Select(message => string.Join(' ', message.Entries.Select(entry => entry.Index)));

        Assert.Equal(appendBytesMax == 0 ? ["3", "4", "5", "6"] : ["3", "4", "5 6"], sent);
    }

    /// <summary>Two entries encode to half a MiB each, the second plus the extra bytes. A small entry follows.</summary>
    [Theory]
    [InlineData(0, "3 4|5")] // Together they equal the limit.
    [InlineData(1, "3|4 5")]
    [InlineData(1024 * 1024, "3|4|5")] // An entry larger than the limit is sent alone.
    public void An_append_carries_one_MiB_of_entries_or_one_entry(int extraBytes, string appends)
    {
        const int HalfMiB = 512 * 1024;
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 2, RaftClusterOptions.Etcd34);
        var overhead = EntryCodec.SizeBytes(LogBuilder.Normal(term: 1, index: 3, new byte[HalfMiB])) - HalfMiB;
        member.Do(node => node.ReportUnreachable(FakePeers.Two));
        member.Propose("x"); // Sent as a probe, alone.
        member.Propose(new string('a', HalfMiB - overhead));
        member.Propose(new string('b', HalfMiB - overhead + extraBytes));
        member.Propose("c");

        var sent = member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 2))
            .Where(message => message.Entries.Count > 0)
            .Select(message => string.Join(' ', message.Entries.Select(entry => entry.Index)));

        Assert.Equal(appends, string.Join('|', sent));
    }

    [Fact]
    public void Acknowledgements_from_an_earlier_term_do_not_count()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd23);
        member.Step(FakePeers.Heartbeat(FakePeers.Two, term: 2, commit: 1));
        member.BecomeLeader();

        member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 9));

        Assert.Equal((ProgressState.Probe, 0UL, 2UL), ProgressOf(member));
    }

    [Fact]
    public void Responses_from_unknown_members_are_ignored()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        member.Propose("x");

        member.Step(FakePeers.Ack(new MemberId(9), term: 1, index: 2));
        member.Step(FakePeers.HeartbeatReply(new MemberId(9), term: 1));

        Assert.Equal(1UL, member.Node.CommitIndex);
        Assert.Equal([FakePeers.Two, FakePeers.Three], member.Node.Progress().Select(progress => progress.Id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_heartbeats_of_reads_cause_no_retransmissions(bool isReplicating)
    {
        Assert.Equal(BytesResent(readsPerTick: 1), BytesResent(readsPerTick: 50));

        long BytesResent(int readsPerTick)
        {
            var options = RaftClusterOptions.Etcd34 with { InflightMax = 2, AppendBytesMax = 10_000 };
            var member = isReplicating
                ? MemberUnderTest.LeadingCaughtUp(voterCount: 3, options)
                : MemberUnderTest.Leading(voterCount: 3, options);
            Enumerable.Range(0, 100).ToList().ForEach(_ => member.Propose(new string('x', 1000)));
            return RunWithoutAcks(member, ticks: 5, readsPerTick);
        }
    }

    [Theory]
    [InlineData(1000, 1000)]
    [InlineData(1, 1_000_000)]
    public void A_follower_that_acknowledges_nothing_gets_little(int entryCount, int entryBytes)
    {
        var member = MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34);
        member.BecomeLeader();
        member.Step(FakePeers.Ack(FakePeers.Two, term: 1, index: 1));
        Enumerable.Range(0, entryCount).ToList().ForEach(_ => member.Propose(new string('x', entryBytes)));
        member.Do(node => node.ReportUnreachable(FakePeers.Two));

        var firstBytes = RunWithoutAcks(member, ticks: 1, readsPerTick: 1);
        var repeatedBytes = RunWithoutAcks(member, ticks: 28, readsPerTick: 10);

        Assert.Equal(1_000_000, firstBytes);
        Assert.InRange(repeatedBytes, 1, entryCount == 1 ? 4_000_000 : 100_000);
    }

    [Fact]
    public void Only_a_leader_tracks_progress() =>
        Assert.Empty(MemberUnderTest.Of(voterCount: 3, RaftClusterOptions.Etcd34).Node.Progress());

    /// <summary>Returns the bytes of entries that a follower is sent while it responds only to heartbeats.</summary>
    private static long RunWithoutAcks(MemberUnderTest leader, int ticks, int readsPerTick) => Enumerable.Range(0, ticks)
        .SelectMany(_ => leader.Tick(1).Concat(
            Enumerable.Range(0, readsPerTick).SelectMany(_ => leader.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1)))))
        .Where(static message => message.To == FakePeers.Two)
        .Sum(static message => message.Entries.Sum(static entry => (long)entry.Data.Length));

    private static (ProgressState State, ulong Match, ulong Next) ProgressOf(MemberUnderTest member)
    {
        var progress = member.Node.Progress().Single(progress => progress.Id == FakePeers.Two);
        return (progress.State, progress.Match, progress.Next);
    }

    private static IEnumerable<ulong> EntriesTo(MemberId to, IEnumerable<Message> sent) =>
        sent.Where(message => message.To == to).SelectMany(message => message.Entries).Select(entry => entry.Index);
}
