using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.GoText;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The flags that name a continuous backup, and a point in time in it.</summary>
internal static class ArchiveFlags
{
    private static readonly string[] TimeFormats =
    [
        .. from separator in new[] { "'T'", " " }
           from time in new[] { "HH:mm:ss.FFFFFFF", "HH:mm" }
           from zone in new[] { "'Z'", "zzz" }
           select $"yyyy-MM-dd{separator}{time}{zone}",
    ];

    public static IReadOnlyList<CommandFlag> Source { get; } =
    [
        new(FlagKind.Text, "backup-url", "the directory, s3://bucket/prefix or azblob://container/prefix of a continuous backup"),
        new(FlagKind.Text, "backup-key-file", "the `file` with its key, if it is encrypted"),
        new(FlagKind.Text, "history", "the timeline to use if there are several; archive list shows each as \"history ID\""),
        new(FlagKind.Switch, "include-deleted", "also read what was deleted from a bucket or container that keeps versions"),
    ];

    public static CommandFlag Kept { get; } = new(FlagKind.Text, "kept", "the `name` of a kept point, as archive list shows it");

    public static IReadOnlyList<CommandFlag> PointInTime { get; } =
    [
        new(FlagKind.Text, "at", "the point in time, such as 2026-03-01T12:00:00Z, or 10m for ten minutes ago"),
        new(FlagKind.Unsigned, "revision", "the point in time, as a v3 revision"),
        new(FlagKind.Unsigned, "v2-index", "the point in time, as a v2 index"),
    ];

    /// <summary>Returns the name of the kept point that a command is to use instead of a timeline; null for none.</summary>
    public static string? KeptOf(Invocation call) => call.Flags.Has(Kept.Name) ? call.Flags.Text(Kept.Name) : null;

    public static PointInTime PointInTimeOf(Invocation call) => PointInTime.Count(flag => call.Flags.Has(flag.Name)) > 1
        ? throw CommandException.Usage("give only one of --at, --revision and --v2-index")
        : new PointInTime
        {
            Time = TimeOf(call, "at"),
            Revision = RevisionOf(call, "revision"),
            V2Index = call.Flags.Has("v2-index") ? call.Flags.Unsigned("v2-index") : null,
        };

    public static long? RevisionOf(Invocation call, string flag) =>
        call.Flags.Has(flag) ? (long)Math.Min(call.Flags.Unsigned(flag), long.MaxValue) : null;

    /// <summary>
    /// Parses a time, which must have a zone: a guess would restore another point in time. Null if the flag is not given.
    /// </summary>
    public static DateTimeOffset? TimeOf(Invocation call, string flag)
    {
        if (!call.Flags.Has(flag))
        {
            return null;
        }

        var (text, now) = (call.Flags.Text(flag).Trim(), call.Clock.GetUtcNow());
        return GoDuration.TryParse(text, out var ago) ? now - ago.Duration()
            : !DateTimeOffset.TryParseExact(
                text.ToUpperInvariant(), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? throw CommandException.Usage(
                    $"--{flag} must be a time with a zone, such as 2026-03-01T12:00:00Z or 2026-03-01T13:00+01:00, or 10m")
            : time > now.AddMinutes(1) ? throw CommandException.Usage($"--{flag} is in the future. Check its zone")
            : time;
    }

    /// <summary>Repeats the flags that name the backup, for a command that a message advises.</summary>
    public static string QuoteLocation(Invocation call) => string.Join(
        ' ',
        from flag in (string[])["backup-url", "backup-key-file"]
        where call.Flags.Text(flag) != ""
        select $"--{flag} {DamageAdvice.Quote(call.Flags.Text(flag))}");

    /// <summary>For a command that changes the backup.</summary>
    public static void RefuseDeleted(Invocation call)
    {
        if (call.Flags.Switch("include-deleted"))
        {
            throw CommandException.Usage("--include-deleted is only for commands that read the backup");
        }
    }
}
