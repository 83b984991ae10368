using System.Diagnostics;
using Netcd.Client.Watching;
using Netcd.SharedSource.Clients;
using Netcd.TestKit.Time;

namespace Netcd.Client.Tests.Connections;

/// <summary>When both clients leave a member, and what becomes of their calls. The time is virtual.</summary>
public sealed class HealthMonitorTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly ProbeTiming _timing;
    private readonly Member _own;
    private readonly Member _other;

    public HealthMonitorTests()
    {
        _timing = new ProbeTiming(_clock, ProbeTiming.DefaultInterval, connectTimeout: TimeSpan.FromSeconds(2));
        (_own, _other) = (new Member(_timing), new Member(_timing));
        (_own.Alternative, _other.Alternative) = (_other, _own);
    }

    [Fact]
    public void A_frozen_member_is_left_and_a_sent_write_waits_for_its_caller()
    {
        _own.Delay = Timeout.InfiniteTimeSpan;
        using var read = _own.Call(isIdempotent: true);
        using var unsent = _own.Call(isIdempotent: false);
        using var sent = _own.Call(isIdempotent: false);
        using var large = _own.Call(isIdempotent: true);
        read.MarkSent();
        sent.MarkSent();
        large.RecordTransfer(1_000_000);

        Pass(seconds: 1.1);
        Assert.False(_own.IsLeft);
        Pass(seconds: 0.2);
        Assert.Equal((true, true, true, false), (_own.IsLeft, read.IsAborted, unsent.IsAborted, sent.IsAborted));
        Assert.Throws<OperationCanceledException>(unsent.MarkSent);
        Pass(seconds: 600);
        Assert.Equal((false, true, false), (sent.Token.IsCancellationRequested, sent.Abandon(), large.IsAborted));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_canceled_call_costs_one_check(bool isFrozen)
    {
        _own.Delay = isFrozen ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;

        _own.Call(isIdempotent: true).Dispose();
        Pass(seconds: 60);

        Assert.Equal((isFrozen, isFrozen ? 2 : 1), (_own.IsLeft, _own.Probes));
    }

    [Fact]
    public void Answered_calls_cost_no_probe_and_a_slow_call_moves_nothing()
    {
        using (var quick = _own.Call(isIdempotent: true))
        {
            quick.IsAnswered = true;
        }

        Pass(seconds: 60);
        Assert.Equal(0, _own.Probes);
        using var slow = _own.Call(isIdempotent: false);
        Pass(seconds: 60);

        Assert.Equal((false, false, 0), (_own.IsLeft, slow.IsAborted, _other.Probes));
    }

    [Fact]
    public void A_check_has_a_parent_that_is_not_sampled()
    {
        _own.Monitor.AddWatches(1);

        Pass(seconds: 10.1);

        Assert.True(_own.ParentOfProbe is { Recorded: false, Parent: null });
    }

    [Theory]
    [InlineData(10, 0, 10)]
    [InlineData(1.5, 0, 1.5)]
    [InlineData(10, 1, 1.5)] // A client that waits for a lock is not idle.
    [InlineData(1, 1, 1)]
    [InlineData(60, 1, 60)] // The application has asked for fewer checks.
    public void A_silent_watch_is_checked_once_per_interval(double settingSeconds, int contenders, double intervalSeconds)
    {
        var timing = new ProbeTiming(_clock, TimeSpan.FromSeconds(settingSeconds), connectTimeout: TimeSpan.FromSeconds(2));
        var own = new Member(timing) { Alternative = _other };
        timing.AddContenders(contenders);
        own.Monitor.AddWatches(1);
        Pass((10 * intervalSeconds) + 0.1);
        Assert.Equal((10, false), (own.Probes, own.IsLeft));

        own.Delay = Timeout.InfiniteTimeSpan;
        Pass(intervalSeconds + 0.9);

        Assert.True(own.IsLeft);
    }

    [Fact]
    public void Reads_without_a_quorum_leave_a_member_that_is_cut_off_within_two_seconds()
    {
        _own.Serves = false;

        _own.Monitor.RecordLocalRead();
        Pass(seconds: 2);

        Assert.True(_own.IsLeft);
    }

    [Fact]
    public void The_client_stays_while_no_member_serves_and_after_an_election()
    {
        _own.Serves = _other.Serves = false;
        using var write = _own.Call(isIdempotent: false);
        Pass(seconds: 60);
        _own.Serves = _other.Serves = true;
        Pass(seconds: 60);

        Assert.Equal((false, false), (_own.IsLeft, write.IsAborted));
    }

    [Fact]
    public void A_single_address_gets_few_new_connections_during_an_outage()
    {
        (_own.Serves, _other.Serves, _own.IsAlternativeNew) = (false, false, true);
        _own.Monitor.AddWatches(1);

        Pass(seconds: 600);

        Assert.InRange(_other.Probes, 55, 70);
        Assert.Equal(_other.Probes, _other.Closes);
    }

    [Fact]
    public void Members_that_are_all_slow_keep_their_clients()
    {
        _own.Delay = _other.Delay = TimeSpan.FromSeconds(1);
        _own.Monitor.AddWatches(1);

        Pass(seconds: 600);

        Assert.False(_own.IsLeft);
    }

    [Fact]
    public void A_member_that_was_only_slow_gets_more_time_for_a_while()
    {
        _own.Delay = Timeout.InfiniteTimeSpan;
        _own.Call(isIdempotent: true).Dispose();
        Pass(seconds: 0.6);
        _own.Delay = TimeSpan.Zero;
        Pass(seconds: 1);
        Assert.Equal((false, 800), (_own.IsLeft, _timing.Timeout.TotalMilliseconds));

        Pass(seconds: 30);
        Assert.Equal(400, _timing.Timeout.TotalMilliseconds);
    }

    [Fact]
    public void A_read_from_before_a_leader_change_is_given_up()
    {
        _own.Monitor.RecordService(term: 2);
        using var earlier = _own.Call(isIdempotent: true);
        _own.Monitor.RecordService(term: 3);
        using var later = _own.Call(isIdempotent: true);

        Pass(seconds: 1.3);

        Assert.Equal((true, false, false), (earlier.IsAborted, later.IsAborted, _own.IsLeft));
    }

    [Fact]
    public void A_write_that_was_sent_keeps_waiting_after_a_leader_change()
    {
        _own.Monitor.RecordService(term: 2);
        using var sent = _own.Call(isIdempotent: false);
        using var unsent = _own.Call(isIdempotent: false);
        sent.MarkSent();
        _own.Monitor.RecordService(term: 3);

        Pass(seconds: 60);

        Assert.Equal((false, true), (sent.IsAborted, unsent.IsAborted));
    }

    [Fact]
    public void A_term_that_changed_while_the_client_was_idle_ends_no_call_but_the_next_election_does()
    {
        _own.Monitor.RecordService(term: 2);
        Pass(seconds: 2);
        _own.Monitor.RecordService(term: 0); // An event, which says nothing about the term.
        using var read = _own.Call(isIdempotent: true);
        _own.Monitor.RecordService(term: 3);
        Pass(seconds: 5);
        Assert.False(read.IsAborted);

        _own.Monitor.RecordService(term: 4);
        Pass(seconds: 1.3);

        Assert.True(read.IsAborted);
    }

    /// <summary>Without the test's synchronization context, what a timer completes goes on at once.</summary>
    private void Pass(double seconds)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        SynchronizationContext.SetSynchronizationContext(context);
    }

    private sealed class Member : IProbedConnection
    {
        private readonly TimeProvider _clock;

        public Member(ProbeTiming timing) => (Monitor, _clock) = (new HealthMonitor(this, timing), timing.Clock);

        public HealthMonitor Monitor { get; }

        public Member? Alternative { get; set; }

        public bool IsAlternativeNew { get; set; }

        public TimeSpan Delay { get; set; }

        public bool Serves { get; set; } = true;

        public int Probes { get; private set; }

        public Activity? ParentOfProbe { get; private set; }

        public int Closes { get; private set; }

        public bool IsLeft { get; private set; }

        public MonitoredCall Call(bool isIdempotent) => new(Monitor, isIdempotent, CancellationToken.None);

        public async Task<bool> ProbeAsync(bool isCallWaiting, CancellationToken cancellationToken)
        {
            Probes++;
            ParentOfProbe = Activity.Current;
            if (Delay != TimeSpan.Zero)
            {
                await ClockDelay.WaitAsync(Delay, _clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return Serves && !cancellationToken.IsCancellationRequested;
        }

        public (IProbedConnection Connection, bool IsNew) FindAlternative(int round) => (Alternative!, IsAlternativeNew);

        public void LeaveFor(IProbedConnection alternative) => IsLeft = true;

        public void Close() => Closes++;
    }
}
