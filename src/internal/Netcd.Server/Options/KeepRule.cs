using System.Globalization;

namespace Netcd.Server.Options;

/// <summary>Of how many days, weeks and months a backup keeps the first point beyond its retention (<c>--backup-keep</c>).</summary>
public readonly record struct KeepRule(int Daily, int Weekly, int Monthly)
{
    private const string NoneText = "none";

    public bool KeepsAny => this != default;

    /// <summary>Reads a text such as <c>daily=14,monthly=12</c>. Returns null if it is invalid.</summary>
    public static KeepRule? Parse(string text)
    {
        var counts = new Dictionary<string, int>();
        foreach (var part in text is NoneText or "" ? [] : text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (part.Split('=') is not [("daily" or "weekly" or "monthly") and var period, var number]
                || !ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
                || !counts.TryAdd(period, count))
            {
                return null;
            }
        }

        return new(counts.GetValueOrDefault("daily"), counts.GetValueOrDefault("weekly"), counts.GetValueOrDefault("monthly"));
    }

    public override string ToString() => KeepsAny ? $"daily={Daily},weekly={Weekly},monthly={Monthly}" : NoneText;

    /// <summary>Numbers the days in UTC.</summary>
    internal static int DayOf(long timeMs) => DateOf(timeMs).DayNumber;

    /// <summary>Returns the rule that keeps all that either keeps.</summary>
    internal KeepRule Extend(KeepRule other) =>
        new(Math.Max(Daily, other.Daily), Math.Max(Weekly, other.Weekly), Math.Max(Monthly, other.Monthly));

    /// <summary>Returns the times to keep.</summary>
    /// <remarks>
    /// Only periods that have a point count, so a clock that jumps ahead takes one point of each kind, and not all. A time that is yet to
    /// come is kept, and displaces none: one of the two clocks is wrong.
    /// </remarks>
    internal HashSet<long> Select(IReadOnlyCollection<long> timesMs, long nowMs)
    {
        return
        [
            .. timesMs.Where(timeMs => timeMs > nowMs),
            .. Firsts(Daily, static date => date.DayNumber),
            .. Firsts(Weekly, static date => date.DayNumber / 7), // Day 0 is a Monday.
            .. Firsts(Monthly, static date => (date.Year * 12) + date.Month),
        ];

        IEnumerable<long> Firsts(int count, Func<DateOnly, int> periodOf) => timesMs.Where(timeMs => timeMs <= nowMs).Order()
            .DistinctBy(timeMs => periodOf(DateOf(timeMs))).TakeLast(count);
    }

    private static DateOnly DateOf(long timeMs) => DateOnly.FromDateTime(DateTimeOffset.FromUnixTimeMilliseconds(timeMs).UtcDateTime);
}
