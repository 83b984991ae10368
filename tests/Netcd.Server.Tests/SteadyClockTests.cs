using Netcd.Server.Time;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests;

public class SteadyClockTests
{
    private static readonly DateTimeOffset Start = new(2026, 11, 20, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(false, -60, -60)]
    [InlineData(true, -60, 0)]
    [InlineData(true, 60, 60)]
    public void The_first_heartbeat_sets_it_back_only_if_it_has_not_led(bool hasLed, int sentSeconds, int expectedSeconds)
    {
        var clock = new SteadyClock(new TestClock(Start), offset: TimeSpan.Zero);
        if (hasLed)
        {
            clock.Lead();
        }

        clock.Follow(Start.AddSeconds(sentSeconds));

        Assert.Equal(Start.AddSeconds(expectedSeconds), clock.GetUtcNow());
    }

    [Fact]
    public void It_matches_a_system_clock_that_is_never_stepped()
    {
        var system = new TestClock(Start);
        var clock = new SteadyClock(system, offset: TimeSpan.Zero);

        for (var i = 0; i < 1000; i++)
        {
            system.Advance(TimeSpan.FromMilliseconds(i));
            Assert.Equal(system.GetUtcNow(), clock.GetUtcNow());
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_step_of_an_hour_is_slewed_at_one_percent(int hours)
    {
        var system = new TestClock(Start);
        var clock = new SteadyClock(system, offset: TimeSpan.Zero);
        system.StepWallClock(TimeSpan.FromHours(hours));
        Assert.Equal(Start, clock.GetUtcNow());
        system.Advance(TimeSpan.FromSeconds(1));
        var compared = clock.GetUtcNow(); // This call detects the step.
        Assert.Equal(Start.AddSeconds(1), compared);

        system.Advance(TimeSpan.FromSeconds(100));

        Assert.Equal(compared.AddSeconds(100 + hours), clock.GetUtcNow());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void After_a_step_it_converges_to_the_system_clock(int minutes)
    {
        var system = new TestClock(Start);
        var clock = new SteadyClock(system, offset: TimeSpan.Zero);
        system.StepWallClock(TimeSpan.FromMinutes(minutes));

        for (var i = 0; i < 6100; i++)
        {
            system.Advance(TimeSpan.FromSeconds(1));
            clock.GetUtcNow();
        }

        Assert.Equal(system.GetUtcNow(), clock.GetUtcNow());
    }

    [Fact]
    public void A_correction_never_overshoots_after_a_long_idle_period()
    {
        var system = new TestClock(Start);
        var clock = new SteadyClock(system, offset: TimeSpan.Zero);
        system.StepWallClock(TimeSpan.FromSeconds(2));
        system.Advance(TimeSpan.FromSeconds(1));
        clock.GetUtcNow();

        system.Advance(TimeSpan.FromDays(30));

        Assert.Equal(system.GetUtcNow(), clock.GetUtcNow());
    }

    [Fact]
    public void It_is_monotonic_however_the_system_clock_is_stepped()
    {
        const int Seed = 20261120;
        var random = new Random(Seed);
        var system = new TestClock(Start);
        var clock = new SteadyClock(system, offset: TimeSpan.Zero);
        var last = clock.GetUtcNow();
        for (var i = 0; i < 10_000; i++)
        {
            system.StepWallClock(TimeSpan.FromMinutes(random.Next(-90, 91)));
            var elapsed = TimeSpan.FromMilliseconds(random.Next(3000));
            system.Advance(elapsed);

            var now = clock.GetUtcNow();

            Assert.InRange(now - last, 0.98 * elapsed, 1.02 * elapsed);
            last = now;
        }
    }
}
