using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Progress;

/// <summary>A follower needs entries that the leader has compacted.</summary>
public sealed class SnapshotSendingTests
{
    public static TheoryData<Dialect> Dialects => [Dialect.Etcd23, Dialect.Etcd34];

    [Fact]
    public void A_follower_behind_the_compacted_part_gets_a_snapshot_and_no_appends_meanwhile()
    {
        var member = WithCompactedLog(RaftClusterOptions.Etcd34);

        var sent = Assert.Single(Reject(member));

        Assert.Equal((MessageType.Snapshot, FakePeers.Two), (sent.Type, sent.To));
        Assert.Equal(5UL, sent.Snapshot?.Id.Index);
        Assert.Equal(ProgressState.Snapshot, ProgressOf(member).State);
        Assert.DoesNotContain(member.Propose("x"), message => message.To == FakePeers.Two);
        Assert.Contains(member.Tick(1), message => message.To == FakePeers.Two && message.Type == MessageType.Heartbeat);
        Assert.Empty(member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 2)));
    }

    [Fact]
    public void An_inactive_follower_gets_no_snapshot()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        for (var tick = 0; tick < 20; tick++)
        {
            member.Step(FakePeers.HeartbeatReply(FakePeers.Three, term: 1));
            member.Tick(1);
        }

        member.Do(node => node.ReportUnreachable(FakePeers.Two));
        Propose(member, acknowledger: FakePeers.Three, count: 3);
        member.Member.TakeSnapshot(keptCount: 0);
        member.Do(node => node.ReportUnreachable(FakePeers.Two));

        Assert.DoesNotContain(member.Propose("x"), message => message.To == FakePeers.Two);
        Assert.Contains(
            member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 1)), message => message.Type == MessageType.Snapshot);
    }

    [Fact]
    public void After_a_delivered_snapshot_a_heartbeat_response_triggers_a_probe_from_its_index()
    {
        var member = WithCompactedLog(RaftClusterOptions.Etcd34);
        Reject(member);

        member.Do(node => node.ReportSnapshot(FakePeers.Two, isReceived: true));

        Assert.Equal((ProgressState.Probe, 6UL), (ProgressOf(member).State, ProgressOf(member).Next));
        Assert.DoesNotContain(member.Propose("x"), message => message.To == FakePeers.Two);
        var append = member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 2)).First(message => message.Type == MessageType.Append);
        Assert.Equal(5UL, append.Previous.Index);
    }

    [Fact]
    public void A_delivered_snapshot_is_not_repeated_when_the_log_is_compacted_up_to_it()
    {
        var member = WithCompactedLog(RaftClusterOptions.Etcd34);
        Propose(member, acknowledger: FakePeers.Three, count: 3);
        Assert.Equal(8UL, Assert.Single(Reject(member)).Snapshot?.Id.Index);
        member.Member.TakeSnapshot(keptCount: 0);

        member.Do(node => node.ReportSnapshot(FakePeers.Two, isReceived: true));

        var probe = Assert.Single(member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 2)));
        Assert.Equal((MessageType.Append, 8UL), (probe.Type, probe.Previous.Index));
    }

    [Fact]
    public void A_failed_snapshot_is_resent_after_the_next_heartbeat_response()
    {
        var member = WithCompactedLog(RaftClusterOptions.Etcd34);
        Reject(member);

        member.Do(node => node.ReportSnapshot(FakePeers.Two, isReceived: false));

        Assert.Equal((ProgressState.Probe, 1UL), (ProgressOf(member).State, ProgressOf(member).Next));
        Assert.DoesNotContain(member.Propose("x"), message => message.To == FakePeers.Two);
        Assert.Contains(
            member.Step(FakePeers.HeartbeatReply(FakePeers.Two, term: 2)), message => message.Type == MessageType.Snapshot);
    }

    [Theory, MemberData(nameof(Dialects))]
    public void An_acknowledgement_that_covers_the_snapshot_resumes_replication(Dialect dialect)
    {
        var member = WithCompactedLog(new RaftClusterOptions { Dialect = dialect });
        Reject(member);

        member.Step(FakePeers.Ack(FakePeers.Two, term: 2, index: 4));
        Assert.Equal(ProgressState.Snapshot, ProgressOf(member).State); // Not enough yet.
        member.Step(FakePeers.Ack(FakePeers.Two, term: 2, index: 5));

        Assert.Equal((ProgressState.Replicate, 6UL), (ProgressOf(member).State, ProgressOf(member).Next));
    }

    [Fact]
    public void A_snapshot_report_without_a_pending_snapshot_changes_nothing()
    {
        var member = MemberUnderTest.LeadingCaughtUp(voterCount: 3, RaftClusterOptions.Etcd34);
        var before = ProgressOf(member);

        member.Do(node => node.ReportSnapshot(FakePeers.Two, isReceived: false));
        member.Do(node => node.ReportSnapshot(new MemberId(9), isReceived: false));

        Assert.Equal(before, ProgressOf(member));
    }

    [Theory, MemberData(nameof(Dialects))]
    public void An_unreachable_report_changes_nothing_while_a_snapshot_is_in_flight(Dialect dialect)
    {
        var member = WithCompactedLog(new RaftClusterOptions { Dialect = dialect });
        Reject(member);

        member.Do(node => node.ReportUnreachable(FakePeers.Two));

        Assert.Equal(ProgressState.Snapshot, ProgressOf(member).State);
    }

    /// <summary>Creates a leader in term 2 that has compacted all five of its entries and is probing member 2 with the fifth.</summary>
    private static MemberUnderTest WithCompactedLog(RaftClusterOptions options)
    {
        var member = MemberUnderTest.Leading(voterCount: 3, options, terms: [1, 1, 1, 1]);
        member.Step(FakePeers.Ack(FakePeers.Three, term: 2, index: 5));
        member.Member.TakeSnapshot(keptCount: 0);
        return member;
    }

    /// <summary>Member 2 rejects the probe and reports an empty log.</summary>
    private static IReadOnlyList<Message> Reject(MemberUnderTest member) =>
        member.Step(FakePeers.Rejection(FakePeers.Two, term: 2, index: 4, hint: 0));

    private static void Propose(MemberUnderTest member, MemberId acknowledger, int count)
    {
        for (var i = 0; i < count; i++)
        {
            member.Propose("x");
            member.Step(FakePeers.Ack(acknowledger, member.Node.Term, member.Node.Last.Index));
        }
    }

    private static MemberProgress ProgressOf(MemberUnderTest member) =>
        member.Node.Progress().Single(progress => progress.Id == FakePeers.Two);
}
