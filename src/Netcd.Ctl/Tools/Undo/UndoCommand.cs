using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>The <c>undo</c> command: writes the keys of a point in time into the running cluster, as new changes.</summary>
/// <remarks>It reads the cluster before the source, since a replay may take minutes. What changes from then on is left alone.</remarks>
internal static class UndoCommand
{
    private const string Repeat = "The command can be repeated.\n";

    public static Command Command { get; } = new("undo", "put keys back from a continuous backup, a snapshot file or old revisions")
    {
        Arguments = "<prefix>",
        Description = "Keys that were created later are deleted. A key that changes while the command runs is left alone. "
            + "So is a key that is attached to another live lease, unless it had no lease then, or with --exact or --allow-conflicts. "
            + "With --namespace, the prefix is that of the Kubernetes API server, and nothing is deleted or overwritten.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. ArchiveFlags.Source, UndoFlags.Snapshot, UndoFlags.SkipHashCheck, .. ArchiveFlags.PointInTime, ArchiveFlags.Kept,
            ApiChoice.Flag,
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
        var (pointInTime, space) = (ArchiveFlags.PointInTimeOf(call), NamespaceFlags.NamespaceOf(call));
        RequireFittingFlags(call, pointInTime, UndoFlags.IsV2(call), hasNamespace: space is not null);
        call = await UndoFlags.ChooseApiAsync(call, CommandSubject.KeysOrUsers);
        try
        {
            return await (UndoFlags.IsV2(call)
                ? ArchiveSession.RunAsync(call, session => RunV2Async(call, session, pointInTime, prefix))
                : RunV3Async(call, pointInTime, prefix, space));
        }
        catch (NetcdV3Exception problem)
        {
            throw V3Clients.ErrorOf(problem, Repeat);
        }
        catch (NetcdException problem)
        {
            throw new CommandException(ExitCode.ServerError, Repeat + FailureMessages.Describe(call, problem));
        }
    }

    private static void RequireFittingFlags(Invocation call, PointInTime pointInTime, bool isV2, bool hasNamespace)
    {
        var isExact = call.Flags.Switch("exact");
        if (hasNamespace && (isV2 || isExact))
        {
            throw CommandException.Usage("--namespace cannot be combined with --exact or --api v2");
        }

        if (!hasNamespace && call.Flags.IsGiven("only"))
        {
            throw CommandException.Usage("--only needs --namespace");
        }

        if (isV2 && call.Flags.Switch("allow-conflicts"))
        {
            throw CommandException.Usage("--allow-conflicts cannot be combined with --api v2");
        }

        UndoFlags.RequireSourceOfApi(call);
        if (!hasNamespace && pointInTime == new PointInTime() && !call.Flags.IsGiven("snapshot") && ArchiveFlags.KeptOf(call) is null)
        {
            throw CommandException.Usage(
                "give the point in time with --at, --revision or --v2-index; \"netcdctl archive changes\" helps to find it");
        }
    }

    private static async Task<int> RunV3Async(Invocation call, PointInTime pointInTime, byte[] prefix, ObjectKey? space)
    {
        var options = V2Session.OptionsOf(call);
        using var client = V3Clients.Open(options);
        if (space is not { } key)
        {
            return await PastSource.RunAsync(
                call, client, prefix, source => new V3UndoCommand(call, client, source, prefix).RunAsync(pointInTime, options));
        }

        var registry = new Registry(client, RegistryKeys.Of(prefix));
        var only = await NamespaceFlags.ResolveOnlyAsync(
            call, registry.Keys, key, () => registry.ListAsync(ObjectKey.Definitions, space: "").ToListAsync().AsTask());
        return await PastSource.RunAsync(
            call, client, ArgumentBytes.Encode(registry.Prefix),
            source => new NamespaceUndo(call, UndoContext.Of(call, registry, source), key, only).RunAsync(pointInTime, options));
    }

    private static async Task<int> RunV2Async(Invocation call, ArchiveSession session, PointInTime pointInTime, byte[] prefix)
    {
        using var cluster = await V2Session.OpenAsync(call);
        var report = new UndoReport(call);
        var undo = new V2Undo(cluster.Client, prefix, report);
        var index = await undo.ReadStartAsync();
        await UndoChecks.ChooseTimelineAsync(session, cluster.Client, report);
        var span = UndoChecks.FindSpan(session, pointInTime, end => index > end.V2Index);
        var (point, wanted, root) = ReadV2(session, span, pointInTime, prefix);
        if (!call.Flags.Switch("other-cluster")
            && !await UndoOrigin.IsOwnV2Async(session, span, (root, point.V2Index), cluster.Options, (undo.TopKey, index))
            && !await SharesV3KeysAsync(call, session, span, pointInTime, prefix))
        {
            UndoChecks.RefuseOtherCluster(report, span);
        }

        if (call.Flags.Switch("exact") && (wanted is { Value: null } || undo.IsDirectory))
        {
            throw CommandException.Usage($"--exact takes one key, and {undo.TopKey} is a directory. To put back all of it, leave out --exact");
        }

        var latest = ReadLatestV2(session, prefix, report);
        await UndoChecks.RequireRoomAsync(
            call, cluster.Client, $"{undo.TopKey.TrimEnd('/')}/", report, room => report.RehearseAsync(room.Add, UndoAsync));
        await UndoAsync();
        if (wanted is null && !undo.ExistedAtStart)
        {
            report.NoteNeverExisted("the backup", undo.TopKey, PastPoint.Of(point));
        }

        return report.Finish(PastPoint.Of(point), lastStep: null);

        Task UndoAsync() => undo.RunAsync(wanted, latest, pointInTime.Time ?? point.Time);
    }

    /// <summary>A cluster that was restored from a snapshot file has no v2 keys to compare.</summary>
    private static async Task<bool> SharesV3KeysAsync(
        Invocation call, ArchiveSession session, ArchiveSpan span, PointInTime pointInTime, byte[] prefix)
    {
        try
        {
            using var client = V3Clients.Open(V2Session.OptionsOf(call));
            using var replay = span.Last.Revision > 1 ? session.Replay(span, pointInTime, ArchiveSession.ScratchFolder) : null;
            return replay is not null && await UndoOrigin.IsOwnV3Async(session, span, replay.V3Store, client, prefix);
        }
        catch (NetcdV3Exception)
        {
            return false; // It serves no v3, or not to this user.
        }
    }

    private static (ArchivePoint Point, StoreNode? Node, StoreNode? Root) ReadV2(
        ArchiveSession session, ArchiveSpan span, PointInTime pointInTime, byte[] key)
    {
        using var replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        return (replay.Point, replay.V2Store.Peek(V2Undo.PathOf(key)), replay.V2Store.Peek(KeySpaces.Client));
    }

    /// <summary>The cluster lists no hidden keys, so their names come from the end of the backup.</summary>
    private static StoreNode? ReadLatestV2(ArchiveSession session, byte[] key, UndoReport report)
    {
        if (session.Kept is not null)
        {
            report.Note("Hidden keys that were created after the kept point are left alone.");
            return null;
        }

        try
        {
            return ReadV2(session, session.ReadHistory()[^1], new PointInTime(), key).Node;
        }
        catch (ArchiveException damage)
        {
            report.Note($"Hidden keys that were created after that point in time are left alone. {damage.Message}");
            return null;
        }
    }
}
