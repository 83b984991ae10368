using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The flags that <c>undo</c> and <c>archive changes</c> have besides those of a continuous backup.</summary>
internal static class UndoFlags
{
    public static readonly CommandFlag Snapshot =
        new(FlagKind.Text, "snapshot", "read this `file` from snapshot save; without it and --backup-url, the cluster's old revisions");

    public static readonly CommandFlag SkipHashCheck =
        new(FlagKind.Switch, "skip-hash-check", "do not verify the checksum of --snapshot, which a copy of member/snap/db lacks");

    /// <summary>Returns the invocation with its API. Only a continuous backup has old v2 keys, and Kubernetes has none.</summary>
    public static async Task<Invocation> ChooseApiAsync(Invocation call, CommandSubject subject)
    {
        var needsV3 = !PastSource.NamesBackup(call) || call.Flags.IsGiven("namespace")
            || (call.Flags.Find("allow-conflicts") is not null && call.Flags.Switch("allow-conflicts"));
        return call with { Api = await ApiChoice.ChooseAsync(call, only: needsV3 ? EtcdApi.V3 : null, subject) };
    }

    public static bool IsV2(Invocation call) => call.Api == EtcdApi.V2;

    public static void RequireSourceOfApi(Invocation call)
    {
        if (!PastSource.NamesBackup(call) && IsV2(call))
        {
            throw CommandException.Usage("--backup-url is missing: only a continuous backup has old v2 keys");
        }

        if (call.Flags.Switch("skip-hash-check") && !call.Flags.IsGiven("snapshot"))
        {
            throw CommandException.Usage("--skip-hash-check needs --snapshot");
        }
    }
}
