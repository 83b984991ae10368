using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Undo.Sources;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>The flags that <c>undo</c> and <c>archive changes</c> have besides those of a continuous backup.</summary>
internal static class UndoFlags
{
    public static readonly CommandFlag Api = new(FlagKind.Text, "api", "the API of the keys: v3 or v2", "v3") { Choices = ["v2", "v3"] };

    public static readonly CommandFlag Snapshot =
        new(FlagKind.Text, "snapshot", "read this `file` from snapshot save; without it and --backup-url, the cluster's old revisions");

    public static readonly CommandFlag SkipHashCheck =
        new(FlagKind.Switch, "skip-hash-check", "do not verify the checksum of --snapshot, which a copy of member/snap/db lacks");

    public static bool IsV2(Invocation call) => call.Flags.Text("api").ToLowerInvariant() switch
    {
        "v2" or "2" => true,
        "v3" or "3" => false,
        var other => throw ArchiveFlags.Error($"--api is v2 or v3, not {other}"),
    };

    public static void RequireSourceOfApi(Invocation call)
    {
        if (!UndoSource.NamesBackup(call) && IsV2(call))
        {
            throw ArchiveFlags.Error("--backup-url is missing: only a continuous backup has old v2 keys");
        }

        if (call.Flags.Switch("skip-hash-check") && !call.Flags.IsGiven("snapshot"))
        {
            throw ArchiveFlags.Error("--skip-hash-check needs --snapshot");
        }
    }
}
