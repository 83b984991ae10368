using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Compares a namespace of the backup with the cluster, and gives each object its state. It writes nothing.</summary>
internal static class NamespacePlan
{
    /// <returns>The namespace, and then its objects.</returns>
    public static async Task<List<PlannedObject>> MakeAsync(
        Registry registry, ArchivedNamespace archived, ServiceAddresses addresses, bool allowsConflicts)
    {
        var objects = archived.Objects.Select(static one => new PlannedObject(one)).ToList();
        var byKey = objects.ToDictionary(static one => one.Key);
        var known = archived.Objects.Concat(archived.Related).Where(static one => one.Key.Resource != ObjectKey.Events).ToList();
        var missingUids = known.Select(static one => one.Uid).Where(static uid => uid != "").ToHashSet();
        await foreach (var present in registry.GetAsync(known.Select(static one => one.Key)))
        {
            missingUids.Remove(present.IsTerminating ? "" : present.Uid);
            if (byKey.TryGetValue(present.Key, out var planned))
            {
                LeaveAlone(planned, present);
            }
        }

        var rules = new ResourceRules(registry, archived, allowsConflicts);
        foreach (var planned in objects.Where(static one => one.State == UndoState.Create))
        {
            await rules.ApplyAsync(planned);
        }

        await addresses.CheckAsync(objects, allowsConflicts);
        new Dependencies(objects, missingUids).Apply();
        return objects;
    }

    private static void LeaveAlone(PlannedObject planned, StoredObject present)
    {
        var wanted = planned.Wanted;
        var isSame = present.IsReadable ? present.Uid == wanted.Uid : present.Pair.Value == wanted.Pair.Value;
        if (present.IsTerminating && !wanted.IsTerminating && !(wanted.Key.Resource == "pods" && wanted.Owners.Count > 0))
        {
            planned.Set(UndoState.Failed, "it is being deleted. Repeat the command when it is gone");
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
}
