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
        _timing = new ProbeTiming(_clock, TimeSpan.FromSeconds(1.5), connectTimeout: TimeSpan.FromSeconds(2));
        (_own, _other) = (new Member(_timing), new Member(_timing));
        (_own.Alternative, _other.Alternative) = (_other, _own);
    }

    [Fact]
    public void A_frozen_member_is_left_and_only_a_sent_write_waits_longer()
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
        Pass(seconds: 1.2);
        Assert.Equal((true, true, false), (sent.Token.IsCancellationRequested, sent.Abandon(), large.IsAborted));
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
    public void A_silent_watch_leaves_within_three_seconds()
    {
        _own.Monitor.AddWatches(1);
        Pass(seconds: 15.1);
        Assert.Equal((10, false), (_own.Probes, _own.IsLeft));

        _own.Delay = Timeout.InfiniteTimeSpan;
        Pass(seconds: 2.4);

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
    public void A_call_from_before_a_leader_change_is_given_up()
    {
        _own.Monitor.RecordService(term: 2);
        using var earlier = _own.Call(isIdempotent: false);
        _own.Monitor.RecordService(term: 3);
        using var later = _own.Call(isIdempotent: false);

        Pass(seconds: 1.3);

        Assert.Equal((true, false, false), (earlier.IsAborted, later.IsAborted, _own.IsLeft));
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

        public int Closes { get; private set; }

        public bool IsLeft { get; private set; }

        public MonitoredCall Call(bool isIdempotent) => new(Monitor, isIdempotent, CancellationToken.None);

        public async Task<bool> ProbeAsync(bool isCallWaiting, CancellationToken cancellationToken)
        {
            Probes++;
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
