using Netcd.TestKit.Time;

namespace Netcd.Transport.Tests;

/// <summary>Tests the rate limit for repeated log lines.</summary>
public sealed class LogThrottleTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);

    [Fact]
    public void A_line_is_logged_once_in_thirty_seconds_with_the_suppressed_count()
    {
        var throttle = new LogThrottle(_clock);
        Assert.True(throttle.ShouldLog("a", linesMax: 1, out var suppressed));
        Assert.Equal(0, suppressed);
        for (var i = 0; i < 299; i++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            Assert.False(throttle.ShouldLog("a", linesMax: 1, out _));
        }

        Assert.True(throttle.ShouldLog("b", linesMax: 1, out _));
        _clock.Advance(TimeSpan.FromMilliseconds(100));
        Assert.True(throttle.ShouldLog("a", linesMax: 1, out suppressed));
        Assert.Equal(299, suppressed);
        Assert.Equal(" [299 more like this since the last one]", new SuppressedLines(suppressed).ToString());
    }

    [Fact]
    public void A_higher_limit_allows_a_burst()
    {
        var throttle = new LogThrottle(_clock);
        var passed = Enumerable.Range(0, 9).Count(_ => throttle.ShouldLog("a", linesMax: 5, out var _));
        Assert.Equal(5, passed);
    }
}
