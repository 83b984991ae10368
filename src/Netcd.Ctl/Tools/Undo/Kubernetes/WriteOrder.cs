using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>What an object is to the controllers. Lower ranks are written first.</summary>
internal enum Rank
{
    /// <summary>The namespace, and what controllers create in it at once.</summary>
    Namespace,

    /// <summary>What workloads need, such as claims, secrets and network policies.</summary>
    Plain,
    Workload,

    /// <summary>A custom resource that has an owner.</summary>
    OwnedCustom,

    /// <summary>Operators act on these, and would make a missing secret anew. So they come just before the last rank.</summary>
    Custom,

    /// <summary>Its owner is unknown; or it is a token, which is deleted while its service account is missing.</summary>
    Last,
}

/// <summary>Orders the objects to create, in groups that should share a transaction: an owner, and then all that it owns.</summary>
/// <remarks>A controller that saw the owner alone would make the rest anew. The garbage collector would delete the rest alone.</remarks>
internal static class WriteOrder
{
    public static List<(Rank Rank, List<PlannedObject> Objects)> Group(IEnumerable<PlannedObject> objects)
    {
        // If a group is split, the current replica set and the claims stay nearest to their owner.
        var created = objects.Where(static one => one.State == UndoState.Create).OrderBy(RankOf)
            .ThenBy(static one => one.Key.Namespace.Length)
            .ThenBy(static one => one.Wanted.IsReadable ? -one.Wanted.Pair.ModRevision : one.Wanted.Pair.CreateRevision).ToList();
        var dependents = created.SelectMany(static one => one.Needs, static (one, owner) => (Owner: owner, Dependent: one))
            .ToLookup(static edge => edge.Owner, static edge => edge.Dependent);
        var grouped = new HashSet<PlannedObject>();
        var groups = new List<(Rank, List<PlannedObject>)>();
        AddGroup([.. created.TakeWhile(static one => RankOf(one) == Rank.Namespace)]);
        created.ForEach(one => AddGroup([one]));
        return [.. groups.OrderBy(static group => group.Item1)];

        void AddGroup(List<PlannedObject> members)
        {
            members.RemoveAll(member => !grouped.Add(member));
            for (var position = 0; position < members.Count; position++)
            {
                members.AddRange(members[position].Needs.Concat(dependents[members[position]]).Where(grouped.Add));
            }

            if (members.Select(RankOf).ToHashSet() is { Count: > 0 } ranks)
            {
                var rank = ranks.Contains(Rank.Namespace) ? Rank.Namespace
                    : ranks.Contains(Rank.OwnedCustom) ? Rank.OwnedCustom : ranks.Max();
                groups.Add((rank, OwnersFirst(members, dependents)));
            }
        }
    }

    /// <summary>Depth first, so that a split parts few objects from their owners. Objects that own each other come last.</summary>
    private static List<PlannedObject> OwnersFirst(List<PlannedObject> members, ILookup<PlannedObject, PlannedObject> dependents)
    {
        var waiting = members.ToDictionary(static one => one, static one => one.Needs.Count);
        var ordered = new List<PlannedObject>();
        var ready = new Stack<PlannedObject>(members.Where(static one => one.Needs.Count == 0).Reverse());
        while (ready.TryPop(out var next))
        {
            ordered.Add(next);
            foreach (var dependent in dependents[next].Reverse().Where(dependent => --waiting[dependent] == 0))
            {
                ready.Push(dependent);
            }
        }

        return [.. ordered.Union(members)];
    }

    private static Rank RankOf(PlannedObject planned) => planned.Key switch
    {
        { Resource: ObjectKey.Namespaces } or ("serviceaccounts", _, "default") or ("configmaps", _, "kube-root-ca.crt") => Rank.Namespace,
        _ when !planned.Wanted.IsReadable => Rank.Last,
        { Resource: "secrets" } when planned.Wanted.Root["type"]?.Text == "kubernetes.io/service-account-token" => Rank.Last,
        { IsCustom: true } => planned.Wanted.Owners.Count > 0 ? Rank.OwnedCustom : Rank.Custom,
        { IsWorkload: true } => Rank.Workload,
        _ => Rank.Plain,
    };
}
