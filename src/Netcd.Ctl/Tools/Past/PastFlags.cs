using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The flags that name a source, a point in time and Kubernetes' objects. <see cref="PastRequest"/> reads them.</summary>
internal static class PastFlags
{
    public static IReadOnlyList<CommandFlag> OfBackup { get; } = [.. ArchiveFlags.Source, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept];

    public static IReadOnlyList<CommandFlag> OfSnapshot { get; } =
    [
        new(FlagKind.Text, "snapshot", "read this `file` from snapshot save; without it and --backup-url, the cluster's old revisions"),
        new(FlagKind.Switch, "skip-hash-check", "do not verify the checksum of --snapshot, which a copy of member/snap/db lacks"),
    ];

    public static IReadOnlyList<CommandFlag> Source { get; } = [.. OfBackup, .. OfSnapshot];

    public static CommandFlag Only { get; } = new(FlagKind.List, "only", "with --namespace, only this object, such as `deployments/web`");

    public static IReadOnlyList<CommandFlag> Objects { get; } =
        [new(FlagKind.Text, "namespace", "the objects of this Kubernetes namespace; the argument is the API server's prefix"), Only];

    public static CommandFlag ShowSecrets { get; } = new(FlagKind.Switch, "show-secrets", "show the values and annotations of Secrets");

    public static bool AreGiven(this IEnumerable<CommandFlag> flags, Invocation call) => flags.Any(flag => call.Flags.IsGiven(flag.Name));
}
