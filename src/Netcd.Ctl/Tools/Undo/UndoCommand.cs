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
using Netcd.Server.Backup.Archive;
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
            + "Kubernetes objects need no prefix, and none is deleted. Missing ones come back, by default as before their deletion, and a "
            + "resource definition brings its objects. An object is overwritten only if --only names it together with a point in time.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. ArchiveFlags.Source, .. PastFlags.OfSnapshot, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept, ApiChoice.Flag,
            new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
            .. PastFlags.Secrets,
            .. PastFlags.Extent,
            .. PastFlags.Objects,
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
        var (request, objects) = (PastRequest.Parse(call), ObjectFlags.Parse(call));
        var prefix = objects is not null && call.Arguments is [] ? []
            : call.Argument(index: 0, "a key or a prefix is required") is { Length: > 0 } text ? ArgumentBytes.Encode(text)
            : throw CommandException.Usage("the prefix is empty. To put back all keys, use restore");
        if (objects is null)
        {
            request.RequirePoint();
        }
        else if (call.Flags.Switch("exact"))
        {
            throw CommandException.Usage("--exact takes a key, and cannot be combined with the flags that name objects");
        }

        var options = V2Session.OptionsOf(call);
        using var client = V3Clients.Open(options);
        try
        {
            return await (objects is not null
                ? UndoObjectsAsync(request, objects, client, prefix, options)
                : request.UseSourceAsync(client, prefix, source => UndoKeysAsync(request, source, client, prefix, options)));
        }
        catch (Exception problem) when (FailureMessages.IsOfCommand(problem))
        {
            throw FailureMessages.ErrorOf(call, problem, "The command can be repeated.\n");
        }
    }

    /// <summary>Without a prefix, it looks for the API server in the cluster, and in the source if the mistake has deleted all.</summary>
    private static Task<int> UndoObjectsAsync(
        PastRequest request, ObjectFlags objects, NetcdV3Client client, byte[] prefix, NetcdClientOptions options)
    {
        var (call, report) = (request.Call, new UndoReport(request.Call));
        var readable = ArgumentBytes.Encode(prefix is [] ? RegistryKeys.DefaultPrefix : RegistryKeys.Of(prefix).Prefix);
        return request.UseSourceAsync(client, readable, async source =>
        {
            var registry = new Registry(client, prefix is [] ? await RegistrySearch.FindAsync(OpenAsync(source)) : RegistryKeys.Of(prefix));
            var selection = await objects.ResolveAsync(
                registry.Keys, () => registry.ListAsync(ObjectKey.Definitions, space: "").ToListAsync().AsTask(), report.Decryptor);
            var context = UndoContext.Of(call, registry, source, report.Decryptor);
            return await new ObjectUndo(call, context, selection, report).RunAsync(request, options);
        });

        async IAsyncEnumerable<PastSource> OpenAsync(PastSource source)
        {
            using var cluster = new ClusterSource(client, V3KeyRange.Prefix(readable).Key, call.Console);
            foreach (var (one, point) in new[] { ((PastSource)cluster, new PointInTime()), (source, request.Point) })
            {
                await one.OpenAsync(note: null);
                await one.MoveToAsync(point, cluster: null);
                yield return one;
            }
        }
    }

    /// <summary>The source decides the API, but only after a replay. So it begins with the API that the cluster uses today.</summary>
    private static async Task<int> UndoKeysAsync(
        PastRequest request, PastSource source, NetcdV3Client client, byte[] prefix, NetcdClientOptions options)
    {
        var (call, report) = (request.Call, new UndoReport(request.Call));
        using var v2 = new V2UndoCommand(call with { Api = EtcdApi.V2 }, client, options, prefix, report);
        var v3 = new V3UndoCommand(call, client, source, prefix, report);
        var guess = request.Api ?? await ClusterApi.TryFindAsync(call, CommandSubject.KeysOrUsers, call.Arguments[0]);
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
