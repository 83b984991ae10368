using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The flags that name a continuous backup, and a point in time in it.</summary>
internal static class ArchiveFlags
{
    private static readonly (string Flag, string Variable)[] Variables =
        [("backup-url", "NETCDCTL_BACKUP_URL"), ("backup-key-file", "NETCDCTL_BACKUP_KEY_FILE")];

    public static IReadOnlyList<CommandFlag> Source { get; } =
    [
        new(
            FlagKind.Text, "backup-url",
            "the directory, s3://bucket/prefix or azblob://container/prefix of a continuous backup (default: NETCDCTL_BACKUP_URL)"),
        new(FlagKind.Text, "backup-key-file", "the `file` with its key, if it is encrypted (default: NETCDCTL_BACKUP_KEY_FILE)"),
        new(FlagKind.Text, "history", "the timeline to use if there are several; archive list shows each as \"history ID\""),
        new(FlagKind.Switch, "include-deleted", "also read what was deleted from a bucket or container that keeps versions"),
    ];

    public static CommandFlag Kept { get; } = new(FlagKind.Text, "kept", "the `name` of a kept point, as archive list shows it");

    public static IReadOnlyList<CommandFlag> PointInTime { get; } =
    [
        new(FlagKind.Text, "at", $"the point in time, such as {TimeArgument.Forms}"),
        new(FlagKind.Unsigned, "revision", "the point in time, as a v3 revision") { AlsoCalled = "rev" },
        new(FlagKind.Unsigned, "v2-index", "the point in time, as a v2 index"),
    ];

    /// <summary>Returns the name of the kept point that a command is to use instead of a timeline; null for none.</summary>
    public static string? KeptOf(Invocation call) => call.Flags.Has(Kept.Name) ? call.Flags.Text(Kept.Name) : null;

    public static PointInTime PointInTimeOf(Invocation call) => PointInTime.Count(flag => call.Flags.Has(flag.Name)) > 1
        ? throw CommandException.Usage("give only one of --at, --revision and --v2-index")
        : new PointInTime
        {
            Time = TimeArgument.Of(call, "at"),
            Revision = RevisionOf(call, "revision"),
            V2Index = call.Flags.Has("v2-index") ? call.Flags.Unsigned("v2-index") : null,
        };

    public static long? RevisionOf(Invocation call, string flag) =>
        call.Flags.Has(flag) ? (long)Math.Min(call.Flags.Unsigned(flag), long.MaxValue) : null;

    /// <summary>Sets the flags that name the backup from their variables, unless they are given. Call it once a backup is meant.</summary>
    public static void ApplyVariables(Invocation call)
    {
        foreach (var (name, variable) in Variables)
        {
            var hasUse = name == "backup-url" || call.Flags.Has("backup-url");
            if (hasUse && !call.Flags.Has(name) && call.Variable(variable) is { Length: > 0 } value && call.Flags.Find(name) is { } flag)
            {
                call.Flags.Set(flag, name, value);
            }
        }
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
