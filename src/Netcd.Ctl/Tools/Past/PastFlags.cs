using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The flags by which <c>get</c>, <c>export</c> and <c>diff</c> name a source, a point in time and Kubernetes' objects.</summary>
internal static class PastFlags
{
    public static IReadOnlyList<CommandFlag> OfBackup { get; } = [.. ArchiveFlags.Source, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept];

    public static IReadOnlyList<CommandFlag> Source { get; } = [.. OfBackup, UndoFlags.Snapshot, UndoFlags.SkipHashCheck];

    public static CommandFlag Only { get; } = new(FlagKind.List, "only", "with --namespace, only this object, such as `deployments/web`");

    public static IReadOnlyList<CommandFlag> Objects { get; } =
        [new(FlagKind.Text, "namespace", "the objects of this Kubernetes namespace; the argument is the API server's prefix"), Only];

    public static CommandFlag ShowSecrets { get; } = new(FlagKind.Switch, "show-secrets", "show the values and annotations of Secrets");

    public static bool AreGiven(this IEnumerable<CommandFlag> flags, Invocation call) => flags.Any(flag => call.Flags.IsGiven(flag.Name));

    /// <summary>Chooses without asking a cluster. Only a continuous backup has old v2 keys, and Kubernetes has none.</summary>
    public static Invocation ChooseApi(Invocation call)
    {
        var hasV2 = PastSource.NamesBackup(call) && !Objects.AreGiven(call);
        call = call with { Api = call.Api ?? (hasV2 ? ApiChoice.OfVariable(call.Variables) : null) ?? EtcdApi.V3 };
        UndoFlags.RequireSourceOfApi(call);
        return UndoFlags.IsV2(call) && !hasV2 ? throw CommandException.Usage("--namespace cannot be combined with --api v2") : call;
    }

    /// <summary>Runs a command on the source that the flags name, at a point in time.</summary>
    /// <param name="call">The invocation.</param>
    /// <param name="cluster">Needed only if the flags name neither a file nor a backup.</param>
    /// <param name="prefix">The user may read this key.</param>
    /// <param name="pointInTime">The end of the source if none is chosen.</param>
    /// <param name="run">The command.</param>
    public static Task<int> ReadAsync(
        Invocation call, NetcdV3Client? cluster, byte[] prefix, PointInTime pointInTime, Func<PastSource, Task<int>> run) =>
        PastSource.RunAsync(call, cluster, prefix, async source =>
        {
            await source.OpenAsync(report: null);
            await source.MoveToAsync(pointInTime, clusterRevision: null);
            return await run(source);
        });
}
