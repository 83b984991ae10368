using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes.Objects;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary><c>undo --namespace</c>: puts the missing objects of a Kubernetes namespace back (decision 88).</summary>
internal static class NamespaceUndo
{
    /// <summary>Null without the flag. An empty name, as from an unset variable, must not turn into an undo of the whole prefix.</summary>
    public static ObjectKey? NamespaceOf(Invocation call) => !call.Flags.IsGiven("namespace") ? null
        : call.Flags.Text("namespace").Trim() is { Length: > 0 } name
            && name.All(static letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-')
            ? new ObjectKey(ObjectKey.Namespaces, "", name)
            : throw ArchiveFlags.Error("--namespace takes one name, of lower-case letters, digits and hyphens");

    public static async Task<int> RunAsync(Invocation call, ArchiveSession session, PointInTime pointInTime, byte[] prefix, ObjectKey space)
    {
        var options = V2Session.OptionsOf(call);
        using var client = V3Clients.Open(options);
        var registry = new Registry(client, $"/{ArgumentBytes.Decode(prefix).Trim('/')}/".Replace("//", "/", StringComparison.Ordinal));
        var checks = new UndoReport(call);
        var archived = await ReadAsync(call, session, pointInTime, registry, space, checks);
        var report = new NamespaceReport(call, registry.Prefix);
        report.Say($"Namespace {space.Name} at {archived.Point}{(pointInTime == new PointInTime() ? ", just before its deletion" : "")}:");

        var addresses = new ServiceAddresses(registry);
        var objects = await NamespacePlan.MakeAsync(registry, archived, addresses, call.Flags.Switch("allow-conflicts"));
        if (objects[0] is { State: UndoState.Failed or UndoState.LeftOut, Note: var reason })
        {
            checks.Refuse(ExitCode.ServerError, $"namespace {space.Name} cannot be put back: {SingleLine.Escape(reason)}.");
        }

        using var user = new NetcdClient(options);
        await UndoChecks.RequireRoomAsync(call, user, registry.Prefix, checks, room =>
        {
            foreach (var planned in objects.Where(static one => one.State == UndoState.Create))
            {
                room.Add($"{registry.Prefix}{planned.Key}", present: null, planned.Wanted.Pair.Value.ToByteArray());
            }

            return Task.CompletedTask;
        });
        if (!checks.IsDryRun)
        {
            await addresses.ReserveAsync(objects);
            await WriteAsync(new NamespaceWriter(call, registry, objects), archived.Point);
            await addresses.RecheckAsync(objects);
        }

        return report.Finish(objects, checks.IsDryRun);
    }

    private static async Task WriteAsync(NamespaceWriter writer, ArchivePoint point)
    {
        try
        {
            await writer.RunAsync();
        }
        catch (CommandException deleted)
        {
            throw new CommandException(
                deleted.ExitCode, $"{deleted.Message}\nGive the next run --revision {point.Revision}, or it takes this new deletion.");
        }
    }

    private static async Task<ArchivedNamespace> ReadAsync(
        Invocation call, ArchiveSession session, PointInTime pointInTime, Registry registry, ObjectKey space, UndoReport checks)
    {
        var present = await registry.GetActiveNamespaceAsync(space);
        using var guest = V3Clients.OpenV2AsGuest(registry.Client);
        await UndoChecks.ChooseTimelineAsync(session, guest, checks);
        if (pointInTime == new PointInTime())
        {
            var search = new DeletionSearch(session, registry, space, present?.Pair.CreateRevision);
            var found = await search.RunAsync(CheckOriginAsync);
            if (search.Earlier is { } earlier)
            {
                checks.Note($"Note: the namespace was also deleted at {earlier.TimeText}. For that, give --revision {earlier.Revision}.");
            }

            if (present is not null && present.Uid != found.Objects[0].Uid)
            {
                checks.Note("Note: the namespace was created anew, and gets the objects of the former one. For its own, give --at.");
            }

            return found;
        }

        var header = (await registry.Client.Keys.RangeAsync(new() { Key = registry.Encode(space), CountOnly = true })).Header;
        var span = UndoChecks.FindSpan(session, pointInTime, end => header.Revision > end.Revision);
        using var replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        await CheckOriginAsync(span, replay.V3Store);
        return ArchivedNamespace.Read(replay.V3Store, registry, space, replay.Point);

        Task CheckOriginAsync(ArchiveSpan source, MvccReader store) => UndoChecks.RequireOwnV3Async(
            call, session, (source, store), registry.Client, ArgumentBytes.Encode(registry.Prefix), checks);
    }
}
