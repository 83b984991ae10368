using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Netcd.Flags;
using Netcd.GoText;

namespace Netcd.Configuration;

/// <summary>Parsers for the numbers and times of v3 flags. Each returns null for an invalid value.</summary>
internal static class V3FlagReaders
{
    /// <summary>The longest time that a timer takes.</summary>
    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(49);

    /// <summary>Creates a flag that is <see cref="Flag.IsCheckedLate"/>.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="defaultText">Its default.</param>
    /// <param name="parse">Returns null for an invalid value.</param>
    /// <param name="advice">What to give instead of an invalid value.</param>
    /// <param name="help">One sentence for the help text.</param>
    /// <param name="wasExperimental">Whether the name is also accepted after "experimental-".</param>
    public static Flag<T> Late<T>(
        string name, string defaultText, Func<string, T?> parse, string advice, string help, bool wasExperimental = false)
        where T : struct
    {
        return new(name, defaultText, Read, help)
        {
            IsCheckedLate = true,
            DeprecatedAlias = wasExperimental ? Late($"experimental-{name}", defaultText, parse, advice, help: "") : null,
        };

        bool Read(string text, out T value, [NotNullWhen(false)] out string? problem)
        {
            var parsed = parse(text);
            (value, problem) = (parsed ?? default, parsed is null ? $"give {advice}" : null);
            return problem is null;
        }
    }

    /// <summary>Parses a number of bytes. Any negative number becomes -1.</summary>
    public static long? Quota(string text) => Integer(text) is <= long.MaxValue and { } bytes ? (long)Math.Max(bytes, -1) : null;

    /// <summary>Parses a number of revisions. "off" becomes -1; YAML tools may rewrite it as "false".</summary>
    public static long? RevisionsOrOff(string text) => text is "off" or "false" or "" ? -1
        : Integer(text) is >= 0 and <= long.MaxValue and { } count ? (long)count
        : null;

    /// <summary>Parses a positive number, and lowers it to what an integer holds.</summary>
    public static int? Limit(string text) => Integer(text) is > 0 and { } count ? (int)Math.Min(count, int.MaxValue) : null;

    /// <summary>Parses an unsigned 32-bit number, of which 0 means no limit.</summary>
    public static int? Streams(string text) => !uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? null
        : count is > 0 and < int.MaxValue ? (int)count
        : int.MaxValue;

    /// <summary>Parses a retention. The mode decides which of the two readings counts.</summary>
    public static (TimeSpan Period, long Revisions)? Retention(string text)
    {
        if (text.Length == 0)
        {
            return (TimeSpan.Zero, 0);
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number < 0 ? null : (TimeSpan.FromHours(Math.Min(number, (long)TimeSpan.MaxValue.TotalHours)), number);
        }

        // As in etcd, revision mode reads a time as its nanoseconds, so 1h keeps all.
        return GoDuration.TryParse(text, out var period) && period >= TimeSpan.Zero ? (period, (long)period.TotalNanoseconds) : null;
    }

    /// <summary>Parses a Go duration, up to the limit of a timer. As in etcd's configuration files, a bare number is in ns.</summary>
    public static TimeSpan? Duration(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ns) ? Cap(new(ns / TimeSpan.NanosecondsPerTick))
        : GoDuration.TryParse(text, out var time) ? Cap(time)
        : null;

    /// <summary>Writes a whole number of seconds in its largest unit.</summary>
    public static string Format(TimeSpan time) => time switch
    {
        { Minutes: 0, Seconds: 0 } => $"{(long)time.TotalHours}h",
        { Seconds: 0 } => $"{(long)time.TotalMinutes}m",
        _ => $"{(long)time.TotalSeconds}s",
    };

    private static TimeSpan Cap(TimeSpan time) => time < DurationMax ? time : DurationMax;

    /// <summary>Configuration generators write large numbers as 8.589934592e+09.</summary>
    private static decimal? Integer(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && decimal.IsInteger(number)
            ? number
            : null;
}
