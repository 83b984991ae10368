using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Finds the owners outside a plan that the cluster lacks, and says how they come back.</summary>
internal sealed class MissingOwners(UndoContext context, ArchivedNamespace archived)
{
    private readonly Dictionary<string, (ObjectKey Key, long Revision)> _known = [];
    private readonly List<OwnerReference> _unknown = [];

    public IEnumerable<string> Uids => _known.Keys.Concat(_unknown.Select(static owner => owner.Uid));

    /// <summary>Returns those of an object's owners that the cluster lacks. It reads all keys, since only their names are known.</summary>
    public static async Task<List<OwnerReference>> FindAsync(Registry registry, string space, IReadOnlyList<OwnerReference> owners)
    {
        var missing = owners.ToList();
        if (missing is not [])
        {
            var keys = await registry.ListKeysAsync(path: "")
                .Where(key => (key.Namespace == "" || key.Namespace == space) && owners.Any(owner => owner.Name == key.Name)).ToListAsync();
            await foreach (var present in registry.GetAsync(keys).Where(static one => !one.IsTerminating))
            {
                missing.RemoveAll(owner => present.IsReadable ? owner.Uid == present.Uid : owner.Name == present.Key.Name);
            }
        }

        return missing;
    }

    /// <param name="deletions">An owner whose deletion has caused that of the namespace is gone at the point in time.</param>
    public async Task ReadAsync(IEnumerable<Deletion> deletions)
    {
        var wanted = archived.Objects.SelectMany(static one => one.Owners).Select(static owner => owner.Uid)
            .Except(archived.Objects.Select(static one => one.Uid)).ToHashSet();
        foreach (var related in archived.Related.Where(one => wanted.Contains(one.Uid)))
        {
            _known[related.Uid] = (related.Key, archived.RevisionOf(related));
        }

        foreach (var deletion in deletions.Where(one => wanted.Contains(one.Uid)).OrderBy(static one => one.Before.Revision))
        {
            _known[deletion.Uid] = (deletion.Key, deletion.Before.Revision);
        }

        if (!context.AllowsConflicts)
        {
            var unknown = archived.Objects[0].Owners.Where(owner => !_known.ContainsKey(owner.Uid));
            _unknown.AddRange(await FindAsync(context.Registry, space: "", [.. unknown]));
        }

        await foreach (var present in context.Registry.GetAsync([.. _known.Values.Select(static owner => owner.Key)]))
        {
            _known.Remove(present.IsTerminating ? "" : present.Uid);
        }
    }

    public void Advise(IReadOnlyList<PlannedObject> objects)
    {
        var needed = objects.Where(static one => one is { IsSelected: true, State: UndoState.Failed })
            .SelectMany(static one => one.Wanted.Owners).Select(static owner => owner.Uid).ToHashSet();
        var commands = _known.Where(owner => owner.Value.Key.Namespace == "" && needed.Contains(owner.Key))
            .Select(owner => context.Steps.UndoKey(owner.Value.Key, owner.Value.Revision)).ToList();
        if (commands is not [])
        {
            context.Steps.Add("These owners are missing. Put them back, and repeat the command:", commands);
        }

        foreach (var owner in _unknown.Where(owner => needed.Contains(owner.Uid)))
        {
            context.Steps.Add(
                $"{owner.Kind} {owner.Name} is not in {context.Source.Name} at this point in time. Put it back with --exact, from before "
                    + "the deletion that \"netcdctl archive changes\" shows. If another store has it, add --allow-conflicts.");
        }
    }
}
