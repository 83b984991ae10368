using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Server.Backup.Reading;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>The <c>undo</c> command: writes the keys of a point in time into the running cluster, as new changes.</summary>
/// <remarks>It reads the cluster before the source, since a replay may take minutes. What changes from then on is left alone.</remarks>
internal static class UndoCommand
{
    public static Command Command { get; } = new("undo", "put keys back from a continuous backup, a snapshot file or old revisions")
    {
        Arguments = "<prefix>",
        Description = "Keys that were created later are deleted. A key that changes while the command runs is left alone. "
            + "So is a key that is attached to another live lease, unless it had no lease then, or with --exact or --allow-conflicts. "
            + "With --namespace, the prefix is that of the Kubernetes API server, and nothing is deleted or overwritten.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. ArchiveFlags.Source, .. PastFlags.OfSnapshot, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept, ApiChoice.Flag,
            new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
            PastFlags.ShowSecrets,
            new(FlagKind.Switch, "exact", "the argument is one key, not a prefix"),
            new(FlagKind.Text, "namespace", "put back only the missing objects of this Kubernetes namespace; needs no point in time"),
            new(FlagKind.List, "only", "with --namespace, put back only this object, such as `deployment/web`, and what it owns"),
            new(
                FlagKind.Switch, "allow-conflicts",
                "also put back a Kubernetes object that fails a check, such as a port in use, and keys that another lease holds"),
            new(FlagKind.Switch, "yes", "rewind Kubernetes objects without --namespace, and let a prefix such as /app include /apple"),
            new(FlagKind.Switch, "other-cluster", "write into a cluster that the backup or the snapshot does not come from"),
            new(FlagKind.Switch, "ignore-quota", "begin even if a quota may stop it halfway"),
        ],
        Activity = "undoing",
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var prefix = call.Argument(index: 0, "a key or a prefix is required") is { Length: > 0 } text
            ? ArgumentBytes.Encode(text)
            : throw CommandException.Usage("the prefix is empty. To put back all keys, use restore");
        var (request, space) = (PastRequest.Parse(call), NamespaceFlags.NamespaceOf(call));
        if (space is null)
        {
            request.RequirePoint();
        }
        else if (call.Flags.Switch("exact"))
        {
            throw CommandException.Usage("--namespace cannot be combined with --exact");
        }

        var options = V2Session.OptionsOf(call);
        using var client = V3Clients.Open(options);
        try
        {
            return await (space is { } key
                ? UndoNamespaceAsync(request, new Registry(client, RegistryKeys.Of(prefix)), key, options)
                : request.UseSourceAsync(client, prefix, source => UndoKeysAsync(request, source, client, prefix, options)));
        }
        catch (Exception problem) when (FailureMessages.IsOfCommand(problem))
        {
            throw FailureMessages.ErrorOf(call, problem, "The command can be repeated.\n");
        }
    }

    private static async Task<int> UndoNamespaceAsync(PastRequest request, Registry registry, ObjectKey space, NetcdClientOptions options)
    {
        var call = request.Call;
        var only = await NamespaceFlags.ResolveOnlyAsync(
            call, registry.Keys, space, () => registry.ListAsync(ObjectKey.Definitions, space: "").ToListAsync().AsTask());
        return await request.UseSourceAsync(
            registry.Client, ArgumentBytes.Encode(registry.Prefix),
            source => new NamespaceUndo(call, UndoContext.Of(call, registry, source), space, only).RunAsync(request.Point, options));
    }

    /// <summary>The source decides the API, but only after a replay. So it begins with the API that the cluster uses today.</summary>
    private static async Task<int> UndoKeysAsync(
        PastRequest request, PastSource source, NetcdV3Client client, byte[] prefix, NetcdClientOptions options)
    {
        var (call, report) = (request.Call, new UndoReport(request.Call));
        using var v2 = new V2UndoCommand(call with { Api = EtcdApi.V2 }, client, options, prefix, report);
        var v3 = new V3UndoCommand(call, client, source, prefix, report);
        var guess = request.Api ?? await ClusterApi.TryFindAsync(call, CommandSubject.KeysOrUsers);
        var start = await ReadStartAsync(guess);
        await source.OpenAsync(report.Note);
        await source.MoveToAsync(request.Point, start);

        // If the source has no such key, the cluster's were created later.
        var range = call.Flags.Switch("exact") ? V3KeyRange.Of(prefix) : V3KeyRange.Prefix(prefix);
        var api = request.FindApi(source, range) ?? guess ?? throw ClusterApi.Unclear();
        if (api != guess)
        {
            await source.MoveToAsync(request.Point, await ReadStartAsync(api));
        }

        return await (api == EtcdApi.V2 ? v2.RunAsync((BackupSource)source, request.Point) : v3.RunAsync(request.Point, options));

        async Task<ClusterPosition?> ReadStartAsync(EtcdApi? used) => used is null ? null
            : used == EtcdApi.V2 ? new(Revision: null, await v2.ReadStartAsync())
            : new(await v3.ReadStartAsync(), V2Index: null);
    }
}
