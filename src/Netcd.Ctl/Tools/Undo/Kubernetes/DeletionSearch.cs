using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Finds the point in time just before the last deletion of a namespace, or of some objects.</summary>
/// <remarks>
/// A snapshot may have been saved before the deletion. Its end is then that point. For cluster-scoped objects alone, the namespace has an
/// empty name.
/// </remarks>
internal sealed class DeletionSearch(PastSource source, Registry registry, ObjectKey space, IReadOnlyList<ObjectKey> targets)
{
    private readonly Dictionary<ObjectKey, Deletion> _found = [];

    /// <summary>The changes that the search has read: the deletion, and the ten minutes before it.</summary>
    public NamespaceHistory History { get; } = new(registry, space, targets);

    /// <summary>Whether the result is the end of a source that lacks the deletion.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>Whether the source has a deletion of any target.</summary>
    public bool HasFoundDeletion { get; private set; }

    /// <exception cref="CommandException">The source has no such point.</exception>
    public async Task<PastPoint> RunAsync()
    {
        var createdAt = await registry.GetAsync(targets).Where(static one => !one.IsTerminating)
            .ToDictionaryAsync(static one => one.Key, static one => one.Pair.CreateRevision);
        if (source.IsCurrent && createdAt.FirstOrDefault(one => one.Value <= source.Oldest.Revision) is { Value: > 0 } neverDeleted)
        {
            throw NotFound(neverDeleted.Key, exists: true);
        }

        // A deletion that is not found yet is older than the end of the next period.
        var periods = source.ReadPeriodsAsync(History.Keys, History.Add, end => NeededSince() ?? end - NamespaceHistory.Mistake);
        await foreach (var start in periods)
        {
            await ExamineAsync([.. targets.Except(_found.Keys)], createdAt);
            if (_found.Count == targets.Count && !(start.Time > NeededSince()))
            {
                return ChoosePoint();
            }
        }

        return targets.Except(_found.Keys).ToList() is [var lacking, ..]
            ? throw NotFound(lacking, createdAt.ContainsKey(lacking))
            : ChoosePoint();

        DateTimeOffset? NeededSince() =>
            _found.Count == targets.Count ? _found.Values.Min(deletion => StartOf(deletion).Time) - NamespaceHistory.Mistake : null;
    }

    private static string Describe(ObjectKey key) =>
        key.Resource == ObjectKey.Namespaces ? $"namespace {key.Name}" : SingleLine.Escape(key.KindAndName);

    /// <summary>Looks at the period that was just read, and at its end.</summary>
    private async Task ExamineAsync(List<ObjectKey> open, Dictionary<ObjectKey, long> createdAt)
    {
        var active = open is [] ? [] : (await registry.Keys.ReadAsync(source, registry.Keys.Select(open)))
            .Where(static one => !one.IsTerminating).ToDictionary(static one => one.Key);
        foreach (var key in open)
        {
            var last = active.GetValueOrDefault(key);
            var isDeletedLater = last is not null && last.Pair.CreateRevision != createdAt.GetValueOrDefault(key);
            if (isDeletedLater && source.IsCurrent)
            {
                throw CommandException.Usage(
                    $"{source.Name} has {Describe(key)} until {source.Point}, but not its deletion. If that was just now, repeat the "
                        + $"command. To take it as it was then, give --revision {source.Point.Revision}");
            }

            if (!isDeletedLater && History.DeletionsOf(key).FirstOrDefault() is { } deletion)
            {
                _found[key] = deletion;
                HasFoundDeletion = true;
            }
            else if (last is not null && !source.IsCurrent)
            {
                _found[key] = Deletion.Of(last, source.Point);
                IsAtEnd = true;
            }
        }
    }

    /// <summary>What an object owns may have gone before it, if the whole namespace was deleted.</summary>
    private PastPoint StartOf(Deletion deletion) => (History.NamespaceDeletionAt(deletion.Before) ?? deletion).Before;

    private PastPoint ChoosePoint()
    {
        var point = _found.Values.Select(StartOf).OrderBy(static start => start.Revision).First();
        return _found.Values.FirstOrDefault(one => StartOf(one).Revision > point.Revision && one.ModRevision > point.Revision) is { } later
            ? throw CommandException.Usage(
                $"{Describe(later.Key)} was changed after the first of these objects was deleted, so no point in time has the last "
                    + $"version of all. Give it a command of its own, or give --revision {point.Revision}")
            : point;
    }

    private CommandException NotFound(ObjectKey key, bool exists) => CommandException.Usage((exists, key.Resource) switch
    {
        (true, ObjectKey.Namespaces) => $"namespace {key.Name} exists, and {source.Name} has no deletion of it. To put back objects that "
            + "were deleted from it, name them with --only, or give a point in time before that with --at or --revision; "
            + $"\"netcdctl archive changes --namespace {space.Name}\" lists both",
        (true, _) => $"{Describe(key)} exists, and {source.Name} has no deletion of it. To revert a change, add --at or --revision",
        (false, ObjectKey.Namespaces) => $"{source.Name} has no deletion of {registry.Prefix}{key} since {source.Oldest}. Check the name "
            + "and the API server's --etcd-prefix",
        _ => $"{source.Name} has no deletion of {Describe(key)} since {source.Oldest}. Check the kind and the name against "
            + $"\"netcdctl archive changes {(space.Name == "" ? "--all-namespaces" : $"--namespace {space.Name}")}\""
            + (source is BackupSource { IsCurrent: true } ? ". If it was deleted just now, repeat the command" : ""),
    } + source.OtherSources);
}
