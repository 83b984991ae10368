using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The flags that name a source, a point in time and Kubernetes' objects. <see cref="PastRequest"/> reads them.</summary>
internal static class PastFlags
{
    public static IReadOnlyList<CommandFlag> OfBackup { get; } = [.. ArchiveFlags.Source, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept];

    public static IReadOnlyList<CommandFlag> OfSnapshot { get; } =
    [
        new(FlagKind.Text, "snapshot", "read this `file` from snapshot save; without it and a backup, the cluster's old revisions"),
        new(FlagKind.Switch, "skip-hash-check", "do not verify the checksum of --snapshot, which a copy of member/snap/db lacks"),
    ];

    public static IReadOnlyList<CommandFlag> Source { get; } = [.. OfBackup, .. OfSnapshot];

    public static IReadOnlyList<CommandFlag> Objects { get; } =
    [
        new(FlagKind.Text, "namespace", "the objects of this Kubernetes namespace; the argument, if any, is the API server's prefix"),
        new(FlagKind.Switch, "all-namespaces, A", "the objects of all namespaces"),
        new(FlagKind.List, "only", "only this kind or object, such as `deploy/web` or secrets; a cluster-scoped one needs no namespace"),
        new(FlagKind.List, "selector, l", "only the objects with these `labels`, such as app=web,tier!=db"),
    ];

    public static CommandFlag Exact { get; } = new(FlagKind.Switch, "exact", "the argument is one key, not a prefix");

    /// <summary>For a command whose argument is a prefix, which <c>get</c> and <c>del</c> need to be told.</summary>
    public static IReadOnlyList<CommandFlag> Extent { get; } =
        [Exact, new(FlagKind.Switch, "prefix", "the argument is a prefix, as it is by default")];

    public static CommandFlag ShowSecrets { get; } =
        new(FlagKind.Switch, "show-secrets", "show the values and annotations of Secrets, and the values and manifests of Helm releases");

    public static CommandFlag EncryptionConfig { get; } = new(
        FlagKind.Text, "encryption-provider-config",
        "the API server's `file` of that name, to read objects that are encrypted at rest (default: NETCDCTL_ENCRYPTION_PROVIDER_CONFIG)");

    /// <summary>How objects are shown.</summary>
    public static IReadOnlyList<CommandFlag> Secrets { get; } = [ShowSecrets, EncryptionConfig];

    /// <summary>Whether the command is about Kubernetes' objects, and not about keys.</summary>
    public static bool NameObjects(Invocation call) =>
        Objects.Any(flag => call.Flags.Has(flag.Name) && (flag.Kind != FlagKind.Switch || call.Flags.Switch(flag.Name)));

    public static bool AreGiven(this IEnumerable<CommandFlag> flags, Invocation call) => flags.Any(flag => call.Flags.IsGiven(flag.Name));
}
