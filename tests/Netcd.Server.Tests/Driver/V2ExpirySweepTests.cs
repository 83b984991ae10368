using Netcd.Server.V2;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Driver;

public class V2ExpirySweepTests
{
    private const long SecondNs = 1_000_000_000;
    private const long NowNs = 1_800_000_000 * SecondNs;

    private readonly V2Store _store = new();
    private readonly V2ExpirySweep _sweep;
    private bool _isSteady;

    public V2ExpirySweepTests() =>
        _sweep = new V2ExpirySweep(_store, TimeSpan.FromSeconds(1), gapMax: TimeSpan.MaxValue, alwaysSyncs: () => _isSteady);

    [Fact]
    public void Nothing_is_proposed_while_nothing_is_due()
    {
        Assert.Null(_sweep.NextTime(NowNs));
        Add("/1/k", NowNs + SecondNs);

        Assert.Null(_sweep.NextTime(NowNs + SecondNs - 1));
        Assert.False(_sweep.IsBehind);
    }

    [Fact]
    public void A_due_expiry_is_proposed_once()
    {
        Add("/1/k", NowNs);

        Assert.Equal(NowNs, _sweep.NextTime(NowNs));
        Assert.Null(_sweep.NextTime(NowNs)); // The proposal is in the log but not applied yet.
        Assert.False(_sweep.IsBehind);
    }

    [Fact]
    public void A_new_leader_expires_nothing_during_the_grace_period()
    {
        Add("/1/k", NowNs - SecondNs);
        _sweep.BeginTerm(NowNs);

        Assert.Null(_sweep.NextTime(NowNs + SecondNs - 1));
        Assert.False(_sweep.IsBehind);
        Assert.Equal(NowNs + SecondNs, _sweep.NextTime(NowNs + SecondNs));
    }

    [Fact]
    public void After_a_pause_refreshes_get_one_grace_period_to_be_read()
    {
        var sweep = new V2ExpirySweep(_store, TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(300), alwaysSyncs: static () => false);
        Add("/1/k", NowNs + SecondNs);
        Assert.Null(sweep.NextTime(NowNs));

        Assert.Null(sweep.NextTime(NowNs + (12 * SecondNs)));
        Assert.Equal(NowNs + (24 * SecondNs), sweep.NextTime(NowNs + (24 * SecondNs)));
    }

    [Fact]
    public void An_unfinished_sweep_restarts_after_the_grace_period()
    {
        Add("/1/k", NowNs);
        _sweep.NextTime(NowNs);
        _sweep.BeginTerm(NowNs + SecondNs);

        Assert.False(_sweep.IsBehind);
        Assert.Null(_sweep.NextTime(NowNs + SecondNs));
        Assert.Equal(NowNs + (2 * SecondNs), _sweep.NextTime(NowNs + (2 * SecondNs)));
    }

    [Fact]
    public void With_periodic_syncs_a_new_leader_proposes_a_time_that_expires_nothing()
    {
        _isSteady = true;
        Add("/1/k", NowNs - SecondNs);
        _sweep.BeginTerm(NowNs);

        // Time 0 also expires none of the keys that earlier, still unapplied entries will add.
        Assert.Equal(0, _sweep.NextTime(NowNs));
        Assert.Null(_sweep.NextTime(NowNs + (SecondNs / 2) - 1));
        Assert.NotNull(_sweep.NextTime(NowNs + (SecondNs / 2)));
    }

    [Fact]
    public void Sweeps_are_half_a_second_apart_as_in_etcd()
    {
        Add("/1/a", NowNs);
        _sweep.NextTime(NowNs);
        _store.DeleteExpired(NowNs, NowNs);
        Add("/1/b", NowNs + 1);

        Assert.Null(_sweep.NextTime(NowNs + (SecondNs / 2) - 1));
        Assert.NotNull(_sweep.NextTime(NowNs + (SecondNs / 2)));
    }

    [Fact]
    public void A_command_that_was_lost_is_proposed_again_by_the_next_sweep()
    {
        Add("/1/k", NowNs);
        _sweep.NextTime(NowNs);

        Assert.NotNull(_sweep.NextTime(NowNs + (SecondNs / 2)));
    }

    [Fact]
    public void Keys_expire_in_batches_of_a_thousand_until_the_sweep_is_done()
    {
        for (var i = 0; i < 2500; i++)
        {
            Add($"/1/k/{i}", NowNs - i);
        }

        var counts = new List<int>();
        while (_sweep.NextTime(NowNs) is { } untilNs)
        {
            counts.Add(_store.DeleteExpired(untilNs, NowNs));
        }

        Assert.Equal([1000, 1000, 500], counts);
        Assert.False(_sweep.IsBehind);
    }

    private void Add(string key, long expirationNs) => _store.Set(
        KeyPath.Parse(key), directory: false, [], new Expiration(expirationNs, Refresh: false), nowNs: 0);
}
