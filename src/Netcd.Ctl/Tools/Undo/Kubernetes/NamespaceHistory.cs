using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The start of an object's deletion: it became terminating, or went at once.</summary>
/// <param name="Key">The object.</param>
/// <param name="Uid">Its UID; empty if it is encrypted.</param>
/// <param name="ModRevision">Its last change before that.</param>
/// <param name="Before">The last point in time at which it was whole.</param>
/// <param name="IsRoutine">Whether controllers delete such an object in the normal course.</param>
internal sealed record Deletion(ObjectKey Key, string Uid, long ModRevision, PastPoint Before, bool IsRoutine)
{
    public static Deletion Of(StoredObject last, PastPoint before) => new(
        last.Key, last.Uid, last.Pair.ModRevision, before,
        IsRoutine: last.Controller is not null || last.Pair.Lease != 0 || last.HasFinished);
}

/// <summary>The creations and deletions in a namespace, and of what may own its objects. It keeps no value.</summary>
internal sealed class NamespaceHistory(Registry registry, ObjectKey space, IReadOnlyList<ObjectKey> targets)
{
    /// <summary>How long before the namespace an object may have been deleted by the same mistake.</summary>
    public static readonly TimeSpan Mistake = TimeSpan.FromMinutes(10);

    private const string HelmRelease = "sh.helm.release.v1.";

    private readonly Dictionary<ObjectKey, List<Deletion>> _deletions = [];
    private readonly Dictionary<ObjectKey, long> _createdAt = [];
    private readonly Dictionary<string, Deletion?> _releaseUpdates = [];
    private readonly HashSet<string> _selectingServices = [];
    private readonly List<long> _activeAt = [];

    public KeySelection Keys => registry.Keys.Select(
        key => key.Namespace == ""
            ? key.Resource != ObjectKey.Nodes || targets.Contains(key)
            : key.Namespace == space.Name && !key.IsEphemeral);

    public IEnumerable<Deletion> Deletions => _deletions.Values.SelectMany(static deletions => deletions);

    /// <summary>Takes the changes of one period in their order. The periods may come in any.</summary>
    public void Add(PastChange change)
    {
        var now = registry.Keys.Decode(change.Pair);
        var old = change.Previous is { } previous ? new StoredObject(now.Key, previous) : null;
        var isActive = !change.IsDeletion && !now.IsTerminating;
        if (now.Key.Resource == "pods" && old?.Controller is not null)
        {
            return;
        }

        if (isActive && now.Key == space)
        {
            _activeAt.Add(now.Pair.ModRevision);
        }

        if (isActive && old is null && (now.Key.Resource != "pods" || now.Controller is null))
        {
            _createdAt[now.Key] = Math.Max(_createdAt.GetValueOrDefault(now.Key), now.Pair.ModRevision);
        }

        if (isActive && ReleaseOf(now.Key) is { } release)
        {
            // A release is created as pending, and updated to deployed. "helm uninstall" begins with one more update.
            _releaseUpdates[release] = old is not null && now.Pair.Version > 2 ? Deletion.Of(old, change.Before) : null;
        }

        if (!isActive && old is { IsTerminating: false })
        {
            AddDeletion(old, change.Before);
        }
    }

    /// <summary>Newest first.</summary>
    public IEnumerable<Deletion> DeletionsOf(ObjectKey key) =>
        _deletions.GetValueOrDefault(key, []).OrderByDescending(static deletion => deletion.Before.Revision);

    public bool WasCreatedAfter(ObjectKey key, PastPoint point) => _createdAt.GetValueOrDefault(key) > point.Revision;

    /// <summary>Returns the deletion of the namespace that was under way at a point in time; null if it was active.</summary>
    public Deletion? NamespaceDeletionAt(PastPoint point) =>
        DeletionsOf(space).FirstOrDefault(deletion => deletion.Before.Revision < point.Revision) is { } last
        && !_activeAt.Exists(revision => revision > last.Before.Revision && revision <= point.Revision)
            ? last
            : null;

    /// <summary>Returns what people have deleted from a namespace shortly before its point in time, oldest first.</summary>
    public List<Deletion> DeletedBefore(ArchivedNamespace archived)
    {
        var whole = archived.Objects.Where(static one => !one.IsTerminating).Select(static one => one.Key).ToHashSet();
        var selecting = archived.Objects.Where(static one => one.HasSelector).Select(static one => one.Key.Name).Concat(_selectingServices)
            .ToHashSet();
        return
        [
            .. from key in _deletions.Keys
               where key.Namespace != "" && !whole.Contains(key) && !(key.Resource == ObjectKey.Endpoints && selecting.Contains(key.Name))
               let last = DeletionsOf(key).FirstOrDefault(deletion => deletion.Before.Revision < archived.Point.Revision)
               where last is { IsRoutine: false } && last.Before.Revision >= archived.Objects[0].Pair.CreateRevision
                   && !(last.Before.Time < archived.Point.Time - Mistake)
               orderby last.Before.Revision
               select last,
        ];
    }

    private static string? ReleaseOf(ObjectKey key) =>
        key.Resource is "secrets" or "configmaps" && key.Name.StartsWith(HelmRelease, StringComparison.Ordinal)
            ? key.Name[..key.Name.LastIndexOf('.')]
            : null;

    private void AddDeletion(StoredObject last, PastPoint before)
    {
        var update = _releaseUpdates.GetValueOrDefault(ReleaseOf(last.Key) ?? "");
        var isUninstall = update?.Key == last.Key && update.Before.Revision < before.Revision;
        _deletions.TryAdd(last.Key, []);
        _deletions[last.Key].Add(isUninstall ? update! : Deletion.Of(last, before)); // Only an update has a key.
        if (last.HasSelector)
        {
            _selectingServices.Add(last.Key.Name);
        }
    }
}
