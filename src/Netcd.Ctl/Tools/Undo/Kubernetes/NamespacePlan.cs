using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Compares a namespace of any source with the cluster, and gives each object its state. It writes nothing.</summary>
/// <param name="context">The undo.</param>
/// <param name="archived">The namespace.</param>
/// <param name="history">Null if the user has chosen the point in time.</param>
/// <param name="only">The chosen objects; empty for all.</param>
internal sealed class NamespacePlan(
    UndoContext context, ArchivedNamespace archived, NamespaceHistory? history, IReadOnlySet<ObjectKey> only)
{
    private readonly List<PlannedObject> _objects = [.. archived.Objects.Select(static one => new PlannedObject(one))];
    private readonly HashSet<string> _missingUids = [.. archived.Objects.Select(static one => one.Uid).Where(static uid => uid != "")];
    private readonly List<ObjectKey> _terminating = [];

    /// <returns>The namespace, and then its objects.</returns>
    public async Task<List<PlannedObject>> MakeAsync(ServiceAddresses addresses)
    {
        await CompareAsync();
        Select();
        var rules = new ResourceRules(context, archived);
        foreach (var planned in _objects.Where(static one => one.State == UndoState.Create))
        {
            await rules.ApplyAsync(planned);
        }

        HoldOutdated();
        await FinishedJobs.CheckAsync(context, archived, _objects);
        PendingDeletions.Apply(context, archived, _objects, _terminating);
        await new ClaimRules(context, archived).ApplyAsync(_objects);
        await EncryptionKeys.CheckAsync(context, _objects);
        await addresses.CheckAsync(_objects, context.AllowsConflicts);

        var owners = new MissingOwners(context, archived);
        await owners.ReadAsync(history?.Deletions ?? []);
        new Dependencies(_objects, [.. _missingUids, .. owners.Uids]).Apply();
        owners.Advise(_objects);
        await AdviseEarlierDeletionsAsync();
        return _objects;
    }

    private static void LeaveAlone(PlannedObject planned, StoredObject present)
    {
        var wanted = planned.Wanted;
        planned.Present = present;
        var isSame = planned.IsSameObject;
        if (present.IsTerminating && !wanted.IsTerminating && !(wanted.Key.Resource == "pods" && wanted.Owners.Count > 0))
        {
            planned.Set(UndoState.Failed, isSame ? "it is being deleted" : "a new object of this name is being deleted");
        }
        else if (present.Pair.CreateRevision == wanted.Pair.CreateRevision)
        {
            planned.Set(UndoState.Kept, "they were not deleted");
        }
        else
        {
            planned.Set(UndoState.Exists, isSame ? "it is already back" : "it exists again, and is left alone");
            planned.DefersOwners = isSame && present.Owners.Count == 0; // A run may have been interrupted.
        }
    }

    /// <summary>It also lists the custom resources that the namespace did not have then, since one may be terminating.</summary>
    private async Task CompareAsync()
    {
        var (registry, byKey) = (context.Registry, _objects.ToDictionary(static one => one.Key));
        var resources = byKey.Keys.Skip(1).Select(static key => key.Resource).Concat(await PendingDeletions.ListResourcesAsync(registry))
            .Except([ObjectKey.Events]);
        await foreach (var present in registry.GetAsync([archived.Key])
            .Concat(resources.ToAsyncEnumerable().SelectMany(resource => registry.ListAsync(resource, archived.Key.Name))))
        {
            _missingUids.Remove(present.IsTerminating ? "" : present.Uid);
            if (present is { IsTerminating: true, Key.Resource: not "pods" })
            {
                _terminating.Add(present.Key);
            }

            if (byKey.TryGetValue(present.Key, out var planned))
            {
                LeaveAlone(planned, present);
            }
        }
    }

    /// <summary>Narrows the plan to the named objects, and all that they own.</summary>
    private void Select()
    {
        if (only.Count == 0)
        {
            return;
        }

        var dependents = Dependencies.ByOwner(_objects);
        var selected = _objects.Where(one => only.Contains(one.Key)).ToHashSet();
        for (var pending = new Queue<PlannedObject>(selected); pending.TryDequeue(out var owner);)
        {
            dependents[owner.Wanted.Uid].Where(selected.Add).ToList().ForEach(pending.Enqueue);
        }

        foreach (var other in _objects.Where(one => !selected.Contains(one)))
        {
            other.Deselect();
        }

        foreach (var one in selected.Where(static one => one.Wanted is { IsReadable: false, EncryptionKey: null, Key.IsEphemeral: false }))
        {
            context.Steps.AreRequired = true;
            context.Steps.Add(SingleLine.Escape($"What {one.Key.KindAndName} owns is unknown, since it is {one.Wanted.Problem}. Each "
                + "object that it owns needs an --only of its own."));
        }

        if (_objects.Count(static one => one is { State: UndoState.NotAsked, Wanted.EncryptionKey: not null }) is > 0 and var encrypted)
        {
            context.Steps.Add($"Also missing, and encrypted at rest: {Pluralizer.Of(encrypted, "object", "objects")}. Their owners are "
                + "unknown, so each needs an --only of its own.");
        }
    }

    /// <summary>After an earlier undo, the namespace has lived on. What it has lost since is not part of that deletion.</summary>
    private void HoldOutdated()
    {
        if (history is null || only.Count > 0 || !_objects[0].IsSameObject)
        {
            return;
        }

        foreach (var planned in _objects.Where(one => one.State == UndoState.Create && history.WasCreatedAfter(one.Key, archived.Point)))
        {
            if (ResourceRules.MayHaveExpired(planned.Wanted))
            {
                planned.Set(UndoState.LeftOut, ResourceRules.Expired);
                continue;
            }

            planned.Set(
                UndoState.Failed,
                $"it was back, and has been deleted again. For its last version, add --only {planned.Key.KindAndName}; for this older "
                    + $"one, --revision {archived.Point.Revision}");
        }
    }

    /// <summary>Objects share a command if one revision has the last version of each.</summary>
    private async Task AdviseEarlierDeletionsAsync()
    {
        var earlier = only.Count == 0 ? history?.DeletedBefore(archived) ?? [] : [];
        var present = await context.Registry.GetAsync(earlier.Select(static one => one.Key)).Where(static one => !one.IsTerminating)
            .Select(static one => one.Key).ToHashSetAsync();
        var groups = new List<(long Revision, List<ObjectKey> Keys)>();
        foreach (var deletion in earlier.Where(one => !present.Contains(one.Key)))
        {
            if (groups is [] || deletion.ModRevision > groups[^1].Revision)
            {
                groups.Add((deletion.Before.Revision, []));
            }

            groups[^1].Keys.Add(deletion.Key);
        }

        if (groups is not [])
        {
            context.Steps.Add(
                "These objects were deleted shortly before, and are not back. If that was part of the mistake, put them back too:",
                groups.Select(group => context.Steps.UndoNamespace(archived.Key.Name, group.Revision, group.Keys)));
        }
    }
}
