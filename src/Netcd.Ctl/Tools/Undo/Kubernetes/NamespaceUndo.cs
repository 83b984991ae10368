using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Reading;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary><c>undo --namespace</c>: puts the missing objects of a Kubernetes namespace back (decision 88).</summary>
internal sealed class NamespaceUndo(Invocation call, UndoContext context, ObjectKey space, List<ObjectKey> only)
{
    private readonly UndoReport _checks = new(call);

    private Registry Registry => context.Registry;

    public async Task<int> RunAsync(PointInTime pointInTime, NetcdClientOptions options)
    {
        var present = await Registry.GetAsync(space);
        await PendingDeletions.AdviseRetainAsync(context, space, isNamespaceActive: present is { IsTerminating: false });
        context.Steps.Lines.ToList().ForEach(_checks.Note); // At once, since a backup may take minutes to read.
        if (present is { IsTerminating: true })
        {
            throw await RefuseTerminatingAsync();
        }

        if (present is { IsReadable: false })
        {
            throw ArchivedNamespace.Unreadable(space);
        }

        var (archived, search) = await ReadAsync(pointInTime);
        var report = new NamespaceReport(call, context, _checks);
        var isBefore = search is { IsAtEnd: false };
        report.Say(
            $"Namespace {space.Name} at {archived.Point}{(isBefore ? $", just before {(only is [] ? "its" : "the")} deletion" : "")}:");
        if (search is not null && only is [])
        {
            NoteOtherChoices(search.History, archived, present);
        }

        var addresses = new ServiceAddresses(Registry);
        var objects = await new NamespacePlan(context, archived, search?.History, only).MakeAsync(addresses);
        RequireNamespace(objects[0]);
        await RequireRoomAsync(options, objects);
        var pause = new ControllerPause(call, _checks);
        await pause.AddAsync(Registry);
        var createsAny = objects.Exists(static one => one.State == UndoState.Create);
        if (!_checks.IsDryRun)
        {
            await addresses.ReserveAsync(objects);
            await (createsAny ? pause.RunAsync(WriteAllAsync) : WriteAllAsync());
        }
        else if (createsAny)
        {
            pause.Announce();
        }

        return report.Finish(objects.FindAll(static one => one.IsSelected), restartsManager: pause.RestartsAll);

        async Task WriteAllAsync()
        {
            await WriteAsync(objects, archived.Point.Revision);
            await addresses.RecheckAsync(objects);
        }
    }

    private async Task<CommandException> RefuseTerminatingAsync()
    {
        var (steps, refusal) = (context.Steps, Registry.Terminating(space));
        steps.Clear();
        try
        {
            await context.Source.OpenAsync(_checks.Note);
            var revision = (await new DeletionSearch(context.Source, Registry, space).RunAsync([space])).Revision;
            steps.Add(
                "If the deletion hangs, or the namespace still has data that no volume saves, cancel it instead:",
                steps.UndoKey(space, revision), steps.UndoNamespace(space.Name, revision));
        }
        catch (Exception unknown) when (unknown is CommandException or IOException)
        {
            steps.Add("The revision that would cancel the deletion was not found.");
            steps.Add(unknown.Message);
        }

        return new CommandException(refusal.ExitCode, string.Join('\n', [refusal.Message, .. steps.Lines]));
    }

    /// <returns>The search is null if the user has chosen the point in time.</returns>
    private async Task<(ArchivedNamespace Archived, DeletionSearch? Search)> ReadAsync(PointInTime pointInTime)
    {
        var source = context.Source;
        var header = (await Registry.Client.Keys.RangeAsync(new() { Key = Registry.Keys.Encode(space), CountOnly = true })).Header;
        await source.OpenAsync(_checks.Note);
        var search = pointInTime == new PointInTime() ? new DeletionSearch(source, Registry, space) : null;
        await (search is null
            ? source.MoveToAsync(pointInTime, new ClusterPosition(header.Revision, V2Index: null))
            : source.MoveToAsync(await search.RunAsync(only is [] ? [space] : only)));
        await UndoOrigin.RequireOwnAsync(call, source, Registry.Client, ArgumentBytes.Encode(Registry.Prefix), _checks);
        return (await ArchivedNamespace.ReadAsync(source, Registry, space), search);
    }

    private void NoteOtherChoices(NamespaceHistory history, ArchivedNamespace archived, StoredObject? present)
    {
        if (history.DeletionsOf(space).FirstOrDefault(one => one.Before.Revision < archived.Point.Revision)?.Before is { } earlier)
        {
            var when = earlier.Archived?.TimeText ?? $"revision {earlier.Revision + 1}";
            _checks.Note($"Note: the namespace was also deleted at {when}. For that, give --revision {earlier.Revision}.");
        }

        if (present is not null && present.Uid != archived.Objects[0].Uid)
        {
            _checks.Note(
                "Note: the namespace was recreated, and gets the objects of the former one. For its own, give a point in time.");
        }
    }

    private void RequireNamespace(PlannedObject planned)
    {
        var reason = planned.State switch
        {
            UndoState.NotAsked => $"does not exist. To put it back without its other objects, add --only {space.KindAndName}.",
            UndoState.Failed or UndoState.LeftOut => $"cannot be put back: {SingleLine.Escape(planned.Note)}.",
            _ => null,
        };
        if (reason is not null)
        {
            var steps = _checks.IsDryRun ? [] : context.Steps.Lines; // A dry run goes on to its report.
            _checks.Refuse(ExitCode.ServerError, string.Join('\n', [$"namespace {space.Name} {reason}", .. steps]));
        }
    }

    private async Task RequireRoomAsync(NetcdClientOptions options, List<PlannedObject> objects)
    {
        using var user = new NetcdClient(options);
        await UndoSpace.RequireAsync(call, user, Registry.Prefix, _checks, room =>
        {
            foreach (var planned in objects.Where(static one => one.State == UndoState.Create))
            {
                room.Add(Registry.Keys.PathOf(planned.Key), present: null, planned.Wanted.Pair.Value.ToByteArray());
            }

            return Task.CompletedTask;
        });
    }

    private async Task WriteAsync(List<PlannedObject> objects, long revision)
    {
        try
        {
            await new NamespaceWriter(call, Registry, objects).RunAsync();
        }
        catch (CommandException deleted)
        {
            throw new CommandException(
                deleted.ExitCode, $"{deleted.Message}\nGive the next run --revision {revision}, or it takes this new deletion.");
        }
    }
}
