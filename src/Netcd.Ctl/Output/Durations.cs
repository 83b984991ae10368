using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.GoText;

namespace Netcd.Ctl.Output;

internal static partial class Durations
{
    private static readonly TimeSpan Max = TimeSpan.FromDays(36_500);

    /// <summary>Parses a duration as in Go, which may begin with days of 24 hours. Returns null if it is none, or negative.</summary>
    public static TimeSpan? Parse(string text)
    {
        var parts = WithDays().Match(text).Groups;
        var (days, rest) = (parts["days"].Value, parts["rest"].Value);
        return (days + rest).Length > 0 && !rest.StartsWith('-') && GoDuration.TryParse(days == "" ? "0" : $"{days}h", out var hours)
            && GoDuration.TryParse(rest == "" ? "0" : rest, out var more) && hours < Max / 24 && more < Max
            ? (24 * hours) + more
            : null;
    }

    /// <summary>Converts a duration such as 10m to a whole number of units. Returns any other text as it is.</summary>
    public static string InUnits(string text, TimeSpan unit) => Parse(text) is { } time && time.Ticks % unit.Ticks == 0
        ? (time.Ticks / unit.Ticks).ToString(CultureInfo.InvariantCulture)
        : text;

    /// <summary>Rounds down to one unit, such as "41 s" or "3 h". A negative time, from clocks that differ, is "0 s".</summary>
    public static string Describe(TimeSpan time) => time.TotalSeconds switch
    {
        < 120 => Of(Math.Max(time.TotalSeconds, 0), "s"),
        < 2 * 3600 => Of(time.TotalMinutes, "min"),
        < 48 * 3600 => Of(time.TotalHours, "h"),
        _ => Of(time.TotalDays, "days"),
    };

    private static string Of(double count, string unit) => string.Create(CultureInfo.InvariantCulture, $"{(long)count} {unit}");

    [GeneratedRegex("^((?<days>[0-9.]+)d)?(?<rest>.*)$", RegexOptions.ExplicitCapture)]
    private static partial Regex WithDays();
}
