using Netcd.Mvcc;
using Netcd.Mvcc.Leases;
using Netcd.Server.V3.Leases;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Leases;

public sealed class LeaseClocksTests
{
    private const int ManyLeases = 100;

    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(3);

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch.AddYears(50));
    private readonly MvccStore _store = new();
    private readonly LeaseClocks _clocks;

    public LeaseClocksTests() => _clocks = new LeaseClocks(_store, _clock, grace: TimeSpan.FromSeconds(1), gapMax: TimeSpan.MaxValue);

    [Fact]
    public void A_lease_expires_exactly_when_its_TTL_has_passed()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);

        _clock.Advance(TimeSpan.FromMilliseconds(9_999));
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        Assert.Equal(0, _clocks.SecondsLeft(7));

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void A_renewal_restores_the_full_TTL()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);
        _clock.Advance(TimeSpan.FromSeconds(9));

        Assert.Equal(10, _clocks.Renew(7));

        _clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void Time_stops_for_all_leases_once_a_renewal_has_waited_for_an_election_timeout()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);
        Grant(id: 8, ttlSeconds: 100);
        _clocks.TryBeginRenewal(8);

        _clock.Advance(TimeSpan.FromSeconds(60));
        _clocks.EndRenewal(8);

        Assert.Equal(9, _clocks.SecondsLeft(7));
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        _clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void Time_runs_while_overlapping_renewals_are_confirmed()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);
        Grant(id: 8, ttlSeconds: 10);
        _clocks.TryBeginRenewal(8);

        for (var i = 0; i < 20; i++)
        {
            _clocks.TryBeginRenewal(8);
            _clock.Advance(TimeSpan.FromSeconds(0.5));
            _clocks.Renew(8);
            _clocks.EndRenewal(8);
        }

        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void A_lease_outlives_a_renewal_that_fails_late()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);
        _clock.Advance(TimeSpan.FromSeconds(9.5));
        Assert.True(_clocks.TryBeginRenewal(7));

        _clock.Advance(TimeSpan.FromSeconds(60));
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        _clocks.EndRenewal(7);

        Assert.Equal(10, _clocks.SecondsLeft(7));
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.False(_clocks.TryBeginRenewal(7));
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void An_expired_lease_cannot_be_renewed_and_is_reported_again_until_revoked()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);
        _clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(0, _clocks.Renew(7));
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        _clock.Advance(Retry);
        Assert.Equal([7], _clocks.TakeExpired(ManyLeases, Retry));

        _clocks.Remove(7);
        _clock.Advance(Retry);
        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void A_pause_of_the_process_does_not_count()
    {
        var clocks = new LeaseClocks(_store, _clock, grace: TimeSpan.FromSeconds(1), gapMax: TimeSpan.FromMilliseconds(300));
        clocks.Start();
        clocks.Add(GrantInStore(id: 7, ttlSeconds: 5));
        clocks.Add(GrantInStore(id: 8, ttlSeconds: 5));

        _clock.Advance(TimeSpan.FromSeconds(12));
        Assert.Equal(5, clocks.Renew(7)); // It may be read before the driver runs.
        for (var tick = 0; tick < 49; tick++)
        {
            Assert.Empty(clocks.TakeExpired(ManyLeases, Retry));
            _clock.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal([8], clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void A_lease_ends_on_a_member_that_pauses_all_the_time()
    {
        var clocks = new LeaseClocks(_store, _clock, grace: TimeSpan.FromSeconds(1), gapMax: TimeSpan.FromMilliseconds(300));
        clocks.Start();
        clocks.Add(GrantInStore(id: 7, ttlSeconds: 5));

        for (var tick = 0; tick < 50; tick++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            clocks.Tick();
        }

        Assert.Equal([7], clocks.TakeExpired(ManyLeases, Retry));
    }

    [Fact]
    public void A_new_leader_restarts_all_TTLs_and_adds_a_grace_period()
    {
        Grant(id: 7, ttlSeconds: 10); // Under another leader.
        _clock.Advance(TimeSpan.FromSeconds(100));
        Assert.Null(_clocks.SecondsLeft(7));

        _clocks.Start();

        Assert.Equal(11, _clocks.SecondsLeft(7));
    }

    [Fact]
    public void The_maximum_TTL_does_not_overflow()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 9_000_000_000);

        _clock.Advance(TimeSpan.FromDays(365));

        Assert.Empty(_clocks.TakeExpired(ManyLeases, Retry));
        Assert.Equal([7], _clocks.List());
    }

    [Fact]
    public void A_member_that_just_lost_leadership_reports_no_lease_as_expired()
    {
        _clocks.Start();
        Grant(id: 7, ttlSeconds: 10);

        _clocks.Stop();

        Assert.Null(_clocks.Renew(7));
    }

    [Fact]
    public void Revoked_leases_leave_the_queue_long_before_their_expiry()
    {
        _clocks.Start();
        Grant(id: 1, ttlSeconds: 10);
        for (var id = 2; id < 10_000; id++)
        {
            Grant(id, ttlSeconds: 1_000_000);
            _clocks.Remove(id);
        }

        Assert.InRange(_clocks.QueuedCount, 1, 2000);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal([1], _clocks.TakeExpired(ManyLeases, Retry));
    }

    private void Grant(long id, long ttlSeconds) => _clocks.Add(GrantInStore(id, ttlSeconds));

    private Lease GrantInStore(long id, long ttlSeconds) =>
        Assert.IsType<V3Result.Granted>(_store.Grant(id, ttlSeconds)).Lease;
}
