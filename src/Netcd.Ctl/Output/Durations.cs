using System.Globalization;

namespace Netcd.Ctl.Output;

internal static class Durations
{
    /// <summary>Rounds down to one unit, such as "41 s" or "3 h". A negative time, from clocks that differ, is "0 s".</summary>
    public static string Describe(TimeSpan time) => time.TotalSeconds switch
    {
        < 120 => Of(Math.Max(time.TotalSeconds, 0), "s"),
        < 2 * 3600 => Of(time.TotalMinutes, "min"),
        < 48 * 3600 => Of(time.TotalHours, "h"),
        _ => Of(time.TotalDays, "days"),
    };

    private static string Of(double count, string unit) => string.Create(CultureInfo.InvariantCulture, $"{(long)count} {unit}");
}
