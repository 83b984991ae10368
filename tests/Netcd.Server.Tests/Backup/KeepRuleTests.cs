using Netcd.Server.Options;

namespace Netcd.Server.Tests.Backup;

public sealed class KeepRuleTests
{
    [Theory]
    [InlineData("none", "none")]
    [InlineData("monthly=12, daily=3", "daily=3,weekly=0,monthly=12")]
    [InlineData("7", null)]
    [InlineData("daily=-1", null)]
    [InlineData("daily=1,daily=2", null)]
    [InlineData("yearly=1", null)]
    public void A_rule_is_read(string text, string? expected) => Assert.Equal(expected, KeepRule.Parse(text)?.ToString());

    [Fact]
    public void Day_by_day_the_first_points_of_the_last_periods_remain()
    {
        var rule = new KeepRule(Daily: 2, Weekly: 2, Monthly: 3);
        HashSet<long> kept = [];
        for (var nowMs = Ms("2025-11-20"); nowMs < Ms("2026-03-13"); nowMs += 12 * 3600_000)
        {
            kept = rule.Select([.. kept, nowMs], nowMs);
        }

        string[] days = ["2026-01-01", "2026-02-01", "2026-03-01", "2026-03-02", "2026-03-09", "2026-03-11", "2026-03-12"];
        Assert.Equal(days.Select(Ms), kept.Order());
    }

    [Fact]
    public void A_wrong_clock_displaces_one_point_at_most()
    {
        var rule = new KeepRule(Daily: 3, Weekly: 0, Monthly: 0);
        long[] right = [Ms("2026-03-01"), Ms("2026-03-02"), Ms("2026-03-03")];
        var (ahead, behind) = (Ms("2036-01-01"), Ms("2001-01-01"));

        Assert.Equal([.. right[1..], ahead], rule.Select([.. right, ahead], nowMs: ahead).Order());
        Assert.Equal([.. right, ahead], rule.Select([.. right, ahead], nowMs: right[^1]).Order());
        Assert.Equal([behind, .. right], rule.Select([.. right, behind], nowMs: behind).Order());
    }

    private static long Ms(string day) => DateTimeOffset.Parse($"{day}T00:00:00Z", provider: null).ToUnixTimeMilliseconds();
}
