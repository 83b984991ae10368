using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Compares a namespace of the backup with the cluster, and gives each object its outcome. It writes nothing.</summary>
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
        foreach (var planned in objects.Where(static one => one.Outcome == Outcome.Create))
        {
            await rules.ApplyAsync(planned);
        }

        await addresses.CheckAsync(objects, allowsConflicts);
        FollowOwners(objects, missingUids);
        return objects;
    }

    private static void LeaveAlone(PlannedObject planned, StoredObject present)
    {
        var wanted = planned.Wanted;
        var isSame = present.IsReadable ? present.Uid == wanted.Uid : present.Pair.Value == wanted.Pair.Value;
        if (present.IsTerminating && !wanted.IsTerminating && !(wanted.Key.Resource == "pods" && wanted.Owners.Count > 0))
        {
            planned.Set(Outcome.Failed, "it is being deleted. Repeat the command when it is gone");
        }
        else if (present.Pair.CreateRevision == wanted.Pair.CreateRevision)
        {
            planned.Set(Outcome.Kept, "they were not deleted");
        }
        else
        {
            planned.Set(Outcome.Exists, isSame ? "it is already back" : "it exists again, and is left alone");
            planned.DefersOwners = isSame && present.Owners.Count == 0; // A run may have been interrupted.
        }
    }

    /// <summary>The garbage collector deletes an object whose owners are all gone, and then what that owns.</summary>
    private static void FollowOwners(List<PlannedObject> objects, HashSet<string> missingUids)
    {
        var byUid = objects.Where(static one => one.Wanted.Uid != "").DistinctBy(static one => one.Wanted.Uid)
            .ToDictionary(static one => one.Wanted.Uid);
        var dependents = objects.SelectMany(static one => one.Wanted.Owners, static (one, owner) => (owner.Uid, Dependent: one))
            .ToLookup(static edge => edge.Uid, static edge => edge.Dependent);
        for (var pending = new Queue<PlannedObject>(objects); pending.TryDequeue(out var next);)
        {
            if (next is { Outcome: Outcome.Create, Wanted.Owners: [var owner, ..] } && next.Wanted.Owners.All(IsGone))
            {
                var (outcome, reason) = byUid.GetValueOrDefault(owner.Uid)?.Outcome switch
                {
                    Outcome.LeftOut => (Outcome.LeftOut, "their owners are left out"),
                    Outcome.Exists => (Outcome.LeftOut, "their owners were created anew"),
                    _ => (Outcome.Failed, $"its owner {owner.Kind} {owner.Name} is missing. Put that back, and repeat the command"),
                };
                next.Set(outcome, reason);
                dependents[next.Wanted.Uid].ToList().ForEach(pending.Enqueue);
            }
        }

        var unreadableNames = objects.Where(static one => !one.Wanted.IsReadable).Select(static one => one.Key.Name).ToHashSet();
        foreach (var planned in objects)
        {
            var hasUnreadableOwner =
                planned.Wanted.Owners.Any(owner => !byUid.ContainsKey(owner.Uid) && unreadableNames.Contains(owner.Name));
            var owners = planned.Wanted.Owners.Where(owner => !IsGone(owner))
                .Select(owner => byUid.GetValueOrDefault(owner.Uid)).OfType<PlannedObject>().ToList();
            planned.Owners.AddRange(owners.Where(static owner => owner.Outcome == Outcome.Create));
            planned.DefersOwners = (planned.DefersOwners || planned.Outcome == Outcome.Create)
                && (hasUnreadableOwner || owners.Exists(static owner => owner.Outcome != Outcome.Kept && owner.Wanted.Owners.Count > 0));
        }

        bool IsGone(OwnerReference owner) =>
            missingUids.Contains(owner.Uid) && byUid.GetValueOrDefault(owner.Uid)?.Outcome != Outcome.Create;
    }
}
