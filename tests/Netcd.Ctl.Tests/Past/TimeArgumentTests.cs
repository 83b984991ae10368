using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;

namespace Netcd.Ctl.Tests.Past;

/// <summary>It is Monday, 26 October 2026, at 10:00 in Berlin. The clocks have gone back on Sunday.</summary>
public sealed class TimeArgumentTests
{
    [Theory]
    [InlineData("9:30", "2026-10-26T09:30:00+01:00")]
    [InlineData(" Today 09:30:15 ", "2026-10-26T09:30:15+01:00")]
    [InlineData("yesterday 14:00", "2026-10-25T14:00:00+01:00")]
    [InlineData("yesterday 01:00", "2026-10-25T01:00:00+02:00")]
    [InlineData("2026-07-01 14:00", "2026-07-01T14:00:00+02:00")]
    [InlineData("10m", "2026-10-26T09:50:00+01:00")]
    [InlineData("1d", "2026-10-25T10:00:00+01:00")]
    [InlineData("1d12h ago", "2026-10-24T23:00:00+02:00")]
    public void A_time_without_a_zone_is_local_and_is_printed(string text, string expected)
    {
        var (time, note) = Parse(text);

        Assert.Equal(DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), time);
        Assert.StartsWith($"Note: --at {text.Trim()} is {expected}, or 2026-", note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("yesterday 02:30", "occurs twice, since the clocks go back. Give 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00")]
    [InlineData("2026-03-29 02:30", "the clocks have skipped")]
    [InlineData("14:00", "is in the future: it is now 2026-10-26T10:00:00+01:00")]
    [InlineData("yesterday", "takes a time such as")]
    [InlineData("25:00", "takes a time such as")]
    [InlineData("99999999d", "takes a time such as")]
    [InlineData("", "takes a time such as")]
    public void What_is_not_exactly_one_past_time_is_refused(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<CommandException>(() => Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_advised_time_is_taken_without_a_note() =>
        Assert.Equal((new DateTimeOffset(2026, 10, 25, 0, 30, 0, TimeSpan.Zero), ""), Parse("2026-10-25T02:30:00+02:00"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Any_text_gives_a_past_time_or_a_message(int seed)
    {
        string[] parts = ["1", "0", "9999", "d", "h", ":", "00", "-", " ", ".", "T", "Z", "+", "yesterday ", "0001-01-01 ", "\n", "23:59"];
        var random = new Random(seed);
        for (var round = 0; round < 2000; round++)
        {
            var text = string.Concat(random.GetItems(parts, random.Next(6)));
            var failure = Record.Exception(() => Assert.True(Parse(text).Time <= new Berlin().GetUtcNow().AddMinutes(1)));
            Assert.True(failure is null or CommandException, $"{text}: {failure}");
        }
    }

    private static (DateTimeOffset? Time, string Note) Parse(string text)
    {
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, TextWriter.Null, errors) { Clock = new Berlin() };
        var flags = new ParsedFlags(ArchiveFlags.PointInTime);
        flags.Set(ArchiveFlags.PointInTime[0], "at", text);
        return (TimeArgument.Of(new(flags, new([]), console, new Dictionary<string, string>()), "at"), errors.ToString());
    }

    private sealed class Berlin : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone { get; } = TimeZoneInfo.CreateCustomTimeZone(
            "Berlin", TimeSpan.FromHours(1), "Berlin", "CET", "CEST",
            [TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
                DateTime.MinValue, DateTime.MaxValue.Date, TimeSpan.FromHours(1), LastSunday(3, hour: 2), LastSunday(10, hour: 3))]);

        public override DateTimeOffset GetUtcNow() => new(2026, 10, 26, 9, 0, 0, TimeSpan.Zero);

        private static TimeZoneInfo.TransitionTime LastSunday(int month, int hour) =>
            TimeZoneInfo.TransitionTime.CreateFloatingDateRule(DateTime.MinValue.AddHours(hour), month, week: 5, DayOfWeek.Sunday);
    }
}
