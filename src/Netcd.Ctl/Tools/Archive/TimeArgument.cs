using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The one parser of a time in the past, for <c>--at</c>, <c>--to-at</c>, <c>--since</c> and <c>--until</c>.</summary>
internal static class TimeArgument
{
    public const string Forms = "14:00, \"yesterday 14:00\", 2026-03-01T12:00:00Z, or 10m or 1d for so long ago";

    private const DateTimeStyles AsTyped = DateTimeStyles.AllowInnerWhite;

    private static readonly string[] ClockFormats = ["H:mm:ss.FFFFFFF", "H:mm"];
    private static readonly string[] DateFormats =
        [.. from separator in new[] { "'T'", " " } from time in ClockFormats select $"yyyy-MM-dd{separator}{time}"];

    private static readonly string[] ZoneFormats = [.. from format in DateFormats from zone in new[] { "'Z'", "zzz" } select format + zone];

    /// <summary>Returns null if the flag is not given. Unless the time has a zone, it prints what it has understood.</summary>
    /// <exception cref="CommandException">It is no time, or not exactly one, or in the future.</exception>
    public static DateTimeOffset? Of(Invocation call, string flag)
    {
        if (!call.Flags.Has(flag))
        {
            return null;
        }

        var (text, now) = (call.Flags.Text(flag).Trim(), call.Clock.GetLocalNow());
        var hasZone = DateTimeOffset.TryParseExact(
            text.ToUpperInvariant(), ZoneFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var zoned);
        var time = hasZone ? zoned
            : ParseAge(text) is { } age ? now - age
            : ParseLocal(text.ToUpperInvariant(), now.Date) is { } local ? Place(local, call.Clock.LocalTimeZone, flag)
            : throw CommandException.Usage($"--{flag} takes a time such as {Forms}");
        if (time > now.AddMinutes(1))
        {
            throw CommandException.Usage(hasZone
                ? $"--{flag} is in the future. Check its zone"
                : $"--{flag} is in the future: it is now {Format(now)}. Give the day too, as in \"yesterday 14:00\"");
        }

        if (!hasZone)
        {
            var shown = TimeZoneInfo.ConvertTime(time, call.Clock.LocalTimeZone);
            var universal = shown.Offset == TimeSpan.Zero ? "" : $", or {new PointInTime { Time = time }}";
            call.Console.Note($"Note: --{flag} {SingleLine.Escape(text)} is {Format(shown)}{universal}.");
        }

        return time;
    }

    private static TimeSpan? ParseAge(string text) =>
        Durations.Parse((text.EndsWith(" ago", StringComparison.Ordinal) ? text[..^4] : text).TrimStart('-'));

    private static DateTime? ParseLocal(string text, DateTime today)
    {
        var (day, clock) = text.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["YESTERDAY", var last] => (today.AddDays(-1), last),
            ["TODAY", var last] => (today, last),
            _ => (today, text),
        };
        return TimeOnly.TryParseExact(clock, ClockFormats, CultureInfo.InvariantCulture, AsTyped, out var time) ? day + time.ToTimeSpan()
            : DateTime.TryParseExact(text, DateFormats, CultureInfo.InvariantCulture, AsTyped, out var dated)
                && dated.Year is > 1 and < 9999 ? dated
            : null;
    }

    /// <summary>When the clocks are changed, a guess would be wrong by an hour.</summary>
    private static DateTimeOffset Place(DateTime local, TimeZoneInfo zone, string flag) =>
        zone.IsInvalidTime(local) ? throw CommandException.Usage($"the clocks have skipped the time of --{flag}. Give it with a zone")
        : zone.IsAmbiguousTime(local) ? throw CommandException.Usage(
            $"the time of --{flag} occurs twice, since the clocks go back. Give "
                + string.Join(" or ", zone.GetAmbiguousTimeOffsets(local).OrderDescending().Select(offset => Format(new(local, offset)))))
        : new(local, zone.GetUtcOffset(local));

    private static string Format(DateTimeOffset time) => time.ToString("yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture);
}
