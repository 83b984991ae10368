using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Reading;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary><c>undo</c> of Kubernetes' objects: puts back the missing ones (decision 88), and reverts the named ones.</summary>
internal sealed class ObjectUndo(Invocation call, UndoContext context, ObjectSelection selection, UndoReport checks)
{
    private readonly List<string> _namespaces = UndoTargets.NamespacesOf(selection);
    private readonly List<SingleUndo> _singles = [];
    private readonly List<(List<PlannedObject> Objects, ServiceAddresses Addresses)> _plans = [];
    private readonly ObjectReport _report = new(call, context, checks, namesNamespaces: selection.Namespace is null);

    private Registry Registry => context.Registry;

    private bool IsWholeNamespace => selection is { Namespace: not null, Only: [], Selector: null };

    public async Task<int> RunAsync(PastRequest request, NetcdClientOptions options)
    {
        if (!IsWholeNamespace && (selection.Named is null || _namespaces.Count > 1))
        {
            request.RequirePoint(); // A search finds the deletion of one namespace, or of named objects.
        }

        foreach (var name in _namespaces)
        {
            await RequireNotTerminatingAsync(ObjectKey.OfNamespace(name));
        }

        var targets = new UndoTargets(context, selection);
        await targets.ReadStartAsync();
        var search = await MoveAsync(request);
        var point = context.Source.Point;
        await PlanAsync(targets, search);
        var singles = _singles.ConvertAll(static single => single.Planned);
        List<PlannedObject> objects =
            [.. singles.UnionBy(_plans.SelectMany(static plan => plan.Objects).Where(static one => one.IsSelected), static one => one.Key)];
        await RequireRoomAsync(options, objects);

        // An earlier run may have been interrupted before it asked for the restart.
        var restart = new RestartCheck(context);
        objects.FindAll(static one => one.State == UndoState.Create || one.IsBack).ForEach(one => restart.Add(one.Wanted));
        var cancelsDeletion = _singles.Exists(static single => single.CancelsDeletion);
        var needsRestart = cancelsDeletion || await restart.IsNeededAsync(point, mayMove: true);
        var pauses = needsRestart && (cancelsDeletion || objects.Exists(static one => one.State == UndoState.Create));
        var pause = new ControllerPause(call, checks);
        await pause.AddAsync(Registry);
        if (!checks.IsDryRun)
        {
            await WriteAsync(pauses ? pause : null, point.Revision);
        }
        else if (pauses)
        {
            pause.Announce();
        }

        if (selection.Named is null && !IsWholeNamespace
            && !objects.Exists(static one => one.State is UndoState.Create or UndoState.Update))
        {
            checks.Note("Note: a kind or a selector brings back only deleted objects. To revert one, name it, as in --only deploy/web.");
        }

        return _report.Finish(objects, isRestartDue: needsRestart && !pause.RestartsAll);
    }

    private async Task RequireNotTerminatingAsync(ObjectKey space)
    {
        var (present, known) = (await Registry.GetAsync(space), context.Steps.Lines.Count);
        await PendingDeletions.AdviseRetainAsync(context, space, isNamespaceActive: present is { IsTerminating: false });
        context.Steps.Lines.Skip(known).ToList().ForEach(checks.Note); // At once, since a backup may take minutes to read.
        if (present is { IsTerminating: true })
        {
            throw await RefuseTerminatingAsync(space);
        }

        if (present is { IsReadable: false })
        {
            throw ArchivedNamespace.Unreadable(space);
        }
    }

    private async Task<CommandException> RefuseTerminatingAsync(ObjectKey space)
    {
        var (steps, refusal) = (context.Steps, Registry.Terminating(space));
        steps.Clear();
        try
        {
            await context.Source.OpenAsync(checks.Note);
            var revision = (await new DeletionSearch(context.Source, Registry, space, [space]).RunAsync()).Revision;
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

    /// <summary>Goes to the point in time. Returns the search that has found it; null if the user has chosen it.</summary>
    private async Task<DeletionSearch?> MoveAsync(PastRequest request)
    {
        var (source, space) = (context.Source, ObjectKey.OfNamespace(_namespaces.FirstOrDefault("")));
        var header = (await Registry.Client.Keys.RangeAsync(new() { Key = Registry.Keys.Encode(space), CountOnly = true })).Header;
        await source.OpenAsync(checks.Note);
        var targets = request.Point.IsChosen || _namespaces.Count > 1 ? null : IsWholeNamespace ? [space] : selection.Named;
        var search = targets is null ? null : new DeletionSearch(source, Registry, space, targets);
        await (search is null
            ? source.MoveToAsync(request.Point, new ClusterPosition(header.Revision, V2Index: null))
            : source.MoveToAsync(await search.RunAsync()));
        await UndoOrigin.RequireOwnAsync(call, source, Registry.Client, ArgumentBytes.Encode(Registry.Prefix), checks);
        return search;
    }

    /// <summary>A plan may move the source on, so all is read first. It counts on the cluster-scoped objects that come back.</summary>
    private async Task PlanAsync(UndoTargets targets, DeletionSearch? search)
    {
        var reverts = search is not { HasFoundDeletion: true };
        await targets.FindAsync(reverts);
        var namespaces = new List<ArchivedNamespace>();
        foreach (var name in targets.Namespaces.Keys)
        {
            namespaces.Add(await ArchivedNamespace.ReadAsync(context.Source, Registry, ObjectKey.OfNamespace(name)));
        }

        _report.Say($"{(_namespaces is [var only] ? $"Namespace {only}" : "Objects")} at {context.Source.Point}"
            + $"{(search is { IsAtEnd: false } ? $", just before {(IsWholeNamespace ? "its" : "the")} deletion" : "")}:");
        if (search is not null && IsWholeNamespace)
        {
            NoteOtherChoices(search.History, namespaces[0], await Registry.GetAsync(namespaces[0].Key));
        }

        foreach (var (old, present) in targets.Singles)
        {
            _singles.Add(new SingleUndo(context with { Steps = new(call, Registry.Keys) }, old, present, checks));
            await _singles[^1].CheckAsync(mayOverwrite: reverts);
            if (_singles[^1].Planned is { State: UndoState.Create or UndoState.Update, Key.Namespace: "" } planned)
            {
                Registry.Planned[planned.Key] = planned.Wanted;
            }
        }

        foreach (var archived in namespaces)
        {
            var addresses = new ServiceAddresses(Registry);
            await (_plans is [] ? Task.CompletedTask : context.Source.MoveToAsync(archived.Point));
            var plan = new NamespacePlan(context, archived, search?.History, targets.Namespaces[archived.Key.Name].ToHashSet());
            var objects = await plan.MakeAsync(addresses);
            RequireNamespace(objects[0]);
            _plans.Add((objects, addresses));
            objects.FindAll(one => reverts && one is { State: UndoState.Exists, IsSameObject: false } && selection.Names(one.Key))
                .ForEach(static one => one.Set(UndoState.Failed, "it was recreated. For the old one, delete it, and repeat the command"));
        }

        Registry.Planned.Clear();
    }

    private void NoteOtherChoices(NamespaceHistory history, ArchivedNamespace archived, StoredObject? present)
    {
        if (history.DeletionsOf(archived.Key).FirstOrDefault(one => one.Before.Revision < archived.Point.Revision)?.Before is { } earlier)
        {
            var when = earlier.Archived?.TimeText ?? $"revision {earlier.Revision + 1}";
            checks.Note($"Note: the namespace was also deleted at {when}. For that, give --revision {earlier.Revision}.");
        }

        if (present is not null && present.Uid != archived.Objects[0].Uid)
        {
            checks.Note(
                "Note: the namespace was recreated, and gets the objects of the former one. For its own, give a point in time.");
        }
    }

    private void RequireNamespace(PlannedObject planned)
    {
        var space = planned.Key;
        var reason = planned.State switch
        {
            UndoState.NotAsked => $"does not exist. To put it back without its other objects, add --only {space.KindAndName}.",
            UndoState.Failed or UndoState.LeftOut => $"cannot be put back: {SingleLine.Escape(planned.Note)}.",
            _ => null,
        };
        if (reason is not null)
        {
            var steps = checks.IsDryRun ? [] : context.Steps.Lines; // A dry run goes on to its report.
            checks.Refuse(ExitCode.ServerError, string.Join('\n', [$"namespace {space.Name} {reason}", .. steps]));
        }
    }

    private async Task RequireRoomAsync(NetcdClientOptions options, List<PlannedObject> objects)
    {
        using var user = new NetcdClient(options);
        await UndoSpace.RequireAsync(call, user, Registry.Prefix, checks, room =>
        {
            foreach (var planned in objects.Where(static one => one.State is UndoState.Create or UndoState.Update))
            {
                room.Add(
                    Registry.Keys.PathOf(planned.Key), planned.Present?.Pair.Value.ToByteArray(), planned.Wanted.Pair.Value.ToByteArray());
            }

            return Task.CompletedTask;
        });
    }

    /// <summary>What still exists is written at once, since a deletion does not wait. The pause is null if none is needed.</summary>
    private async Task WriteAsync(ControllerPause? pause, long revision)
    {
        foreach (var single in _singles.Where(static one => one.Planned.State == UndoState.Update))
        {
            await single.WriteAsync();
        }

        foreach (var (objects, addresses) in _plans)
        {
            await addresses.ReserveAsync(objects);
        }

        await (pause?.RunAsync(() => CreateAsync(revision)) ?? CreateAsync(revision));
    }

    private async Task CreateAsync(long revision)
    {
        foreach (var single in _singles.Where(static one => one.Planned.State == UndoState.Create))
        {
            await single.WriteAsync();
        }

        foreach (var (objects, addresses) in _plans)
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

            await addresses.RecheckAsync(objects);
        }
    }
}
