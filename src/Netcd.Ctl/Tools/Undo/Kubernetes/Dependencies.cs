using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Holds back the objects of a plan that need one which does not come back, and links the others.</summary>
/// <remarks>The garbage collector deletes an object whose owners are all gone. A stateful set without its claim starts empty.</remarks>
/// <param name="objects">The plan.</param>
/// <param name="missingUids">The objects of the source that the cluster lacks.</param>
internal sealed class Dependencies(List<PlannedObject> objects, HashSet<string> missingUids)
{
    private readonly Dictionary<string, PlannedObject> _byUid =
        objects.Where(static one => one.Wanted.Uid != "").DistinctBy(static one => one.Wanted.Uid)
            .ToDictionary(static one => one.Wanted.Uid);

    private readonly Dictionary<string, PlannedObject> _statefulSets =
        objects.Where(static one => one.Key.Resource == ObjectKey.StatefulSets).ToDictionary(static one => one.Key.Name);

    /// <summary>Returns the objects by the UIDs of their owners.</summary>
    public static ILookup<string, PlannedObject> ByOwner(IEnumerable<PlannedObject> objects) =>
        objects.SelectMany(static one => one.Wanted.Owners, static (one, owner) => (owner.Uid, Dependent: one))
            .ToLookup(static edge => edge.Uid, static edge => edge.Dependent);

    public void Apply()
    {
        HoldBack();
        var unreadable = objects.Where(static one => !one.Wanted.IsReadable).Select(static one => one.Key.Name).ToHashSet();
        foreach (var planned in objects)
        {
            var owners = planned.Wanted.Owners.Where(owner => !IsGone(owner.Uid))
                .Select(owner => _byUid.GetValueOrDefault(owner.Uid)).OfType<PlannedObject>().ToList();
            var isCreated = planned.State == UndoState.Create;

            // A partitioned set that is seen before its old revision takes the new one for it, and gives that to all pods.
            var isOfPartition = planned.Key.Resource == "controllerrevisions"
                && owners.Exists(static owner => ResourceRules.PartitionRevisionOf(owner.Wanted) is not null);
            var isInChain = owners.Exists(static owner => owner.State != UndoState.Kept && owner.Wanted.Owners.Count > 0)
                || planned.Wanted.Owners.Any(owner => !_byUid.ContainsKey(owner.Uid) && unreadable.Contains(owner.Name));
            planned.PrecedesWorkloads = isCreated && isOfPartition;
            planned.DefersOwners = (planned.DefersOwners || isCreated) && (isOfPartition || isInChain);
            planned.Needs.AddRange(owners.Where(owner => owner.State == UndoState.Create && !isOfPartition));
            if (isCreated)
            {
                SetsOf(planned).Except(owners).ToList().ForEach(set => set.Needs.Add(planned));
            }
            else if (planned.DefersOwners)
            {
                planned.Warn("it gets its owner references");
            }
        }
    }

    private void HoldBack()
    {
        var dependents = ByOwner(objects);
        var pending = new Queue<PlannedObject>(objects);
        while (pending.TryDequeue(out var next))
        {
            if (next is { State: UndoState.Create, Wanted.Owners: [var owner, ..] } && next.Wanted.Owners.All(one => IsGone(one.Uid)))
            {
                var (state, reason) = _byUid.GetValueOrDefault(owner.Uid)?.State switch
                {
                    UndoState.LeftOut => (UndoState.LeftOut, "their owners are left out"),
                    UndoState.Exists when next.Key.Resource is "replicasets" or "controllerrevisions" or "jobs" =>
                        (UndoState.LeftOut, "their owners were created anew"),
                    UndoState.Exists => (UndoState.Failed, $"its owner {owner.Kind} {owner.Name} was created anew, with another UID"),
                    _ => (UndoState.Failed, $"its owner {owner.Kind} {owner.Name} is missing. Put that back, and repeat the command"),
                };
                Hold(next, state, reason);
            }

            foreach (var set in next.State is UndoState.Failed or UndoState.LeftOut or UndoState.NotAsked ? SetsOf(next) : [])
            {
                var advice = next.State == UndoState.NotAsked ? $". Add --only {next.Key.KindAndName}" : "";
                Hold(set, UndoState.Failed, $"it would start on an empty volume without its claim {next.Key.Name}{advice}");
            }
        }

        void Hold(PlannedObject planned, UndoState state, string reason)
        {
            planned.Set(state, reason);
            dependents[planned.Wanted.Uid].ToList().ForEach(pending.Enqueue);
        }
    }

    private bool IsGone(string uid) => missingUids.Contains(uid) && _byUid.GetValueOrDefault(uid)?.State != UndoState.Create;

    /// <summary>Returns the stateful sets to create that a claim may be of. They name their claims <c>template-set-ordinal</c>.</summary>
    private IEnumerable<PlannedObject> SetsOf(PlannedObject claim) =>
        claim.Key.Resource == ObjectKey.Claims && claim.Key.Name.Split('-') is [_, .. var parts, var ordinal]
        && ordinal.All(char.IsAsciiDigit)
            ? parts.Select((_, first) => _statefulSets.GetValueOrDefault(string.Join('-', parts[first..]))).OfType<PlannedObject>()
                .Where(static set => set.State == UndoState.Create)
            : [];
}
