using Netcd.Raft.Progress;

namespace Netcd.Raft.Tests.Progress;

public class FollowerProgressTests
{
    private const int InflightMax = 3;

    [Fact]
    public void A_probe_pauses_sending_until_it_is_resumed()
    {
        var progress = New(next: 5);

        Assert.False(progress.IsPaused);
        progress.OnEntriesSent(lastIndex: 9, bytes: 0);
        Assert.True(progress.IsPaused);
        Assert.Equal(5UL, progress.Next); // Next does not advance, because the probe may not match.
        progress.Resume();
        Assert.False(progress.IsPaused);
    }

    [Fact]
    public void An_acknowledged_probe_switches_to_the_Replicate_state()
    {
        var progress = New(next: 5);
        progress.OnEntriesSent(lastIndex: 9, bytes: 0);

        Assert.True(progress.Acknowledge(9));

        Assert.Equal(ProgressState.Replicate, progress.State);
        Assert.Equal(9UL, progress.Match);
        Assert.Equal(10UL, progress.Next);
    }

    [Fact]
    public void A_full_window_waits_for_acknowledgements_and_each_frees_all_before_it()
    {
        var progress = Replicating(match: 4);
        progress.OnEntriesSent(lastIndex: 5, bytes: 0);
        progress.OnEntriesSent(lastIndex: 6, bytes: 0);
        Assert.False(progress.IsPaused);
        progress.OnEntriesSent(lastIndex: 7, bytes: 0);
        Assert.True(progress.IsPaused);
        Assert.Equal(8UL, progress.Next);

        progress.Acknowledge(6);
        progress.OnEntriesSent(lastIndex: 8, bytes: 0);
        Assert.False(progress.IsPaused);
        progress.OnEntriesSent(lastIndex: 9, bytes: 0);

        Assert.True(progress.IsPaused); // 7, 8 and 9 are in flight.
    }

    [Fact]
    public void A_heartbeat_response_lets_one_more_append_into_a_full_window()
    {
        var progress = Replicating(match: 4);
        for (var index = 5UL; index < 8; index++)
        {
            progress.OnEntriesSent(index, bytes: 0);
        }

        progress.OnHeartbeatResponse(context: []);
        Assert.False(progress.IsPaused);
        progress.OnEntriesSent(lastIndex: 8, bytes: 0);
        Assert.True(progress.IsPaused);
    }

    [Fact]
    public void An_acknowledgement_below_the_match_index_changes_nothing()
    {
        var progress = Replicating(match: 4);

        Assert.False(progress.Acknowledge(3));

        Assert.Equal(4UL, progress.Match);
        Assert.Equal(5UL, progress.Next);
    }

    [Theory]
    [InlineData(4, false, ProgressState.Replicate)] // Stale: this index is known to match.
    [InlineData(5, true, ProgressState.Probe)]
    public void A_rejection_of_a_pipelined_append_falls_back_to_the_match_index(
        ulong index, bool isFresh, ProgressState state)
    {
        var progress = Replicating(match: 4);
        progress.OnEntriesSent(lastIndex: 9, bytes: 0);

        Assert.Equal(isFresh, progress.Reject(index, hint: 4));

        Assert.Equal(state, progress.State);
        Assert.Equal(isFresh ? 5UL : 10UL, progress.Next);
    }

    [Theory]
    [InlineData(9, 3, 4)] // The follower's log is shorter.
    [InlineData(9, 9, 9)] // It is not shorter: go back by one.
    [InlineData(9, 100, 9)]
    [InlineData(9, 0, 1)] // It is empty.
    [InlineData(9, ulong.MaxValue - 1, 9)]
    public void A_rejected_probe_backtracks_to_the_end_of_the_shorter_log(ulong index, ulong hint, ulong next)
    {
        var progress = New(next: 10);
        progress.OnEntriesSent(lastIndex: 10, bytes: 0);

        Assert.True(progress.Reject(index, hint));

        Assert.Equal(next, progress.Next);
        Assert.False(progress.IsPaused);
    }

    [Fact]
    public void A_rejection_of_another_probe_is_stale()
    {
        var progress = New(next: 10);
        progress.OnEntriesSent(lastIndex: 10, bytes: 0);

        Assert.False(progress.Reject(index: 8, hint: 1));

        Assert.Equal(10UL, progress.Next);
        Assert.True(progress.IsPaused);
    }

    [Fact]
    public void An_unreachable_follower_returns_to_the_Probe_state()
    {
        var progress = Replicating(match: 4);
        progress.OnEntriesSent(lastIndex: 9, bytes: 0);

        progress.ReportUnreachable();

        Assert.Equal(ProgressState.Probe, progress.State);
        Assert.Equal(5UL, progress.Next);
        Assert.False(progress.IsPaused);
    }

    [Theory]
    [InlineData(true, 101)]
    [InlineData(false, 5)]
    public void After_a_snapshot_probing_is_paused_until_it_is_resumed(bool isReceived, ulong next)
    {
        var progress = Replicating(match: 4);
        progress.OnSnapshotSent(100);
        progress.ReportUnreachable(); // No effect in the Snapshot state.
        Assert.True(progress.IsPaused);

        progress.ReportSnapshot(isReceived);

        Assert.Equal(ProgressState.Probe, progress.State);
        Assert.Equal(next, progress.Next);
        Assert.True(progress.IsPaused);
        progress.Resume();
        Assert.False(progress.IsPaused);
    }

    [Theory]
    [InlineData(99, ProgressState.Snapshot)] // Acknowledges an earlier append: the snapshot is still needed.
    [InlineData(100, ProgressState.Replicate)]
    [InlineData(120, ProgressState.Replicate)] // The snapshot that was sent is newer than the one requested.
    public void An_acknowledgement_of_the_snapshot_leaves_the_Snapshot_state(ulong index, ProgressState state)
    {
        var progress = Replicating(match: 4);
        progress.OnSnapshotSent(100);

        progress.Acknowledge(index);

        Assert.Equal(state, progress.State);
        Assert.Equal(index + 1, progress.Next);
    }

    [Fact]
    public void A_snapshot_report_without_a_pending_snapshot_changes_nothing()
    {
        var progress = Replicating(match: 4);

        progress.ReportSnapshot(isReceived: false);

        Assert.Equal(ProgressState.Replicate, progress.State);
        Assert.False(progress.IsPaused);
    }

    [Fact]
    public void The_stronger_of_two_append_requests_wins_and_is_cleared_when_taken()
    {
        var progress = New(next: 1);

        progress.MarkDue(AppendDue.EvenIfEmpty);
        progress.MarkDue(AppendDue.WithEntries);

        Assert.Equal(AppendDue.EvenIfEmpty, progress.TakeDue());
        Assert.Equal(AppendDue.No, progress.TakeDue());
    }

    private static FollowerProgress New(ulong next) => new(new MemberId(2), next, InflightMax);

    private static FollowerProgress Replicating(ulong match)
    {
        var progress = New(next: match);
        progress.Acknowledge(match);
        return progress;
    }
}
