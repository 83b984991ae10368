using Netcd.Server.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Scheduling;

/// <summary>A transfer over a link of 400 MB/s, beside a client that writes again 10 ms after each response.</summary>
public sealed class TransferPacerTests
{
    private const double LinkRate = 400;
    private const double UsualMs = 3;

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly TransferPacer _pacer;
    private readonly Queue<double> _recentRates = new();
    private int _nowMs;

    public TransferPacerTests() => _pacer = new TransferPacer(slowAfter: TimeSpan.FromMilliseconds(16), _clock);

    /// <summary>In MB/s, during the last 50 ms.</summary>
    private double Rate => _recentRates.Count == 0 ? 0 : _recentRates.Average();

    [Fact]
    public void A_transfer_that_nobody_feels_never_waits() => Assert.Equal(LinkRate, Run(seconds: 20, () => UsualMs).Rate, precision: 0);

    [Fact]
    public void A_slow_write_now_and_then_changes_nothing()
    {
        var writes = 0;

        Assert.Equal(LinkRate, Run(seconds: 20, () => ++writes % 100 == 0 ? 30 : UsualMs).Rate, precision: 0);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(125)]
    [InlineData(250)]
    public void The_rate_stays_near_what_clients_do_not_feel(double tolerated)
    {
        Run(seconds: 5, WriteMs);

        var (rate, slowShare) = Run(seconds: 60, WriteMs);

        Assert.InRange(rate, 0.55 * tolerated, tolerated);
        Assert.InRange(slowShare, 0, 0.15);

        double WriteMs() => Rate > tolerated ? 40 : UsualMs;
    }

    [Theory]
    [InlineData(300, 2000)]
    [InlineData(1200, 0)]
    [InlineData(9000, 2000)]
    public void One_stall_with_another_cause_is_soon_forgotten(double stallMs, int recoveryMs)
    {
        Run(seconds: 2, () => UsualMs);
        Run(stallMs / 1000, () => stallMs);
        Run(recoveryMs / 1000.0, () => UsualMs);

        Assert.Equal(LinkRate, Run(seconds: 1, () => UsualMs).Rate, precision: 0);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 2)]
    [InlineData(12, 3)]
    [InlineData(30, 4)]
    public void Slow_writes_that_a_pause_does_not_end_leave_most_of_the_speed(int oneIn, ulong seed)
    {
        var random = new SeededRandom(seed);

        Assert.InRange(Run(seconds: 120, () => random.OneIn(oneIn) ? 60 : UsualMs).Rate, 0.6 * LinkRate, LinkRate);
    }

    [Fact]
    public void The_transfer_yields_again_once_the_other_cause_has_gone()
    {
        Run(seconds: 10, () => 60);
        Run(seconds: 20, WriteMs);

        Assert.InRange(Run(seconds: 20, WriteMs).SlowShare, 0, 0.15);

        double WriteMs() => Rate > 100 ? 40 : UsualMs;
    }

    [Theory]
    [InlineData(true, 0.45 * LinkRate, LinkRate)]
    [InlineData(false, 7.5, 20)]
    public void Any_rate_that_clients_feel_has_a_floor(bool hurries, double rateMin, double rateMax)
    {
        _pacer.Hurries = hurries;
        Run(seconds: 1, () => UsualMs);
        Run(seconds: 10, WriteMs);

        Assert.InRange(Run(seconds: 60, WriteMs).Rate, rateMin, rateMax);

        double WriteMs() => Rate > 0 ? 40 : UsualMs;
    }

    /// <returns>The mean rate in MB/s, and the share of the time that slow writes have taken.</returns>
    private (double Rate, double SlowShare) Run(double seconds, Func<double> writeMs)
    {
        var (sendingMs, slowMs, durationMs) = (0, 0.0, (int)(seconds * 1000));
        var (writeStart, writeTime) = (_nowMs, writeMs());
        for (var end = _nowMs + durationMs; _nowMs < end;)
        {
            var sends = _pacer.Charge(bytes: 0) == TimeSpan.Zero;
            _clock.Advance(TimeSpan.FromMilliseconds(1));
            _nowMs++;
            _pacer.Charge(sends ? (long)LinkRate * 1000 : 0);
            sendingMs += sends ? 1 : 0;
            _recentRates.Enqueue(sends ? LinkRate : 0);
            if (_recentRates.Count > 50)
            {
                _recentRates.Dequeue();
            }

            var elapsed = _nowMs - writeStart;
            if (elapsed >= writeTime || (elapsed > 100 && _nowMs % 100 == 0)) // A tick reports a sync that still runs.
            {
                _pacer.OnWrite(TimeSpan.FromMilliseconds(elapsed));
            }

            if (elapsed >= writeTime)
            {
                slowMs += elapsed > UsualMs ? elapsed : 0;
                (writeStart, writeTime) = (_nowMs + 10, writeMs());
            }
        }

        return (LinkRate * sendingMs / durationMs, slowMs / durationMs);
    }
}
