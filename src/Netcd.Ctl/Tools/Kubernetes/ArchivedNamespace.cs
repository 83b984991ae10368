using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes.Objects;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>A namespace as the backup has it at a point in time.</summary>
/// <param name="Point">That point.</param>
/// <param name="Objects">The namespace, and then its objects. Events lack their values.</param>
/// <param name="Related">The cluster-scoped objects that own one of them, or define its resource.</param>
internal sealed record ArchivedNamespace(ArchivePoint Point, IReadOnlyList<StoredObject> Objects, IReadOnlyList<StoredObject> Related)
{
    public ObjectKey Key => Objects[0].Key;

    public static ObjectKey DefinitionOf(ObjectKey key) => new("apiextensions.k8s.io/customresourcedefinitions", "", key.Kind);

    public static CommandException Unreadable(ObjectKey key) => ArchiveFlags.Error(
        $"namespace {key.Name} is itself encrypted at rest, or is no Kubernetes object, so its state and the order of its objects are "
            + "unknown. docs/backup.md shows how the whole cluster goes back");

    public static StoredObject? Get(MvccReader store, Registry registry, ObjectKey key, long revision) =>
        store.Range(new(KeyRange.Of(registry.Encode(key).Memory)) { Revision = revision }) is V3Result.Found { Keys: [var record] }
            ? new StoredObject(key, KeyValue.Parser.ParseFrom(record.ReadStored()))
            : null;

    /// <exception cref="CommandException">The namespace is not active at that point.</exception>
    public static ArchivedNamespace Read(MvccReader store, Registry registry, ObjectKey space, ArchivePoint point)
    {
        List<StoredObject> objects =
        [
            Get(store, registry, space, point.Revision) switch
            {
                null => throw ArchiveFlags.Error(
                    $"the backup has no key {registry.Prefix}{space} at {point}. Check the name and the API server's --etcd-prefix. "
                        + "Without a point in time, undo finds the deletion"),
                { IsReadable: false } => throw Unreadable(space),
                { IsTerminating: true } => throw ArchiveFlags.Error(
                    $"namespace {space.Name} was already terminating at {point}. Give an earlier point in time, or none"),
                var found => found,
            },
        ];
        var clusterResources = new HashSet<string>();
        foreach (var record in V3Undo.ReadArchived(store, V3KeyRange.Prefix(ArgumentBytes.Encode(registry.Prefix)), point.Revision))
        {
            var decoded = registry.Decode(record.Key);
            if (decoded is { Namespace: "", Resource: var resource })
            {
                clusterResources.Add(resource);
            }
            else if (decoded is { } key && key.Namespace == space.Name)
            {
                objects.Add(new(key, key.Resource == ObjectKey.Events ? new KeyValue() : KeyValue.Parser.ParseFrom(record.ReadStored())));
            }
        }

        // An owner reference names a kind, and only the API server knows the key of that.
        var owners =
            from owner in objects.SelectMany(static one => one.Owners).ExceptBy(objects.Select(static one => one.Uid), owner => owner.Uid)
            from resource in clusterResources
            let candidate = Get(store, registry, new(resource, "", owner.Name), point.Revision)
            where candidate?.Uid == owner.Uid
            select candidate;
        var definitions = objects.Where(static one => one.Key.IsCustom).Select(static one => DefinitionOf(one.Key)).Distinct()
            .Select(key => Get(store, registry, key, point.Revision));
        return new ArchivedNamespace(point, objects, [.. owners.Concat(definitions).OfType<StoredObject>()]);
    }
}
