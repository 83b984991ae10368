using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>A namespace as a source has it at a point in time.</summary>
/// <param name="Point">That point.</param>
/// <param name="Objects">The namespace, and then its objects. Events lack their values.</param>
/// <param name="Related">The cluster-scoped objects that own one of them, define its resource, or are its volume.</param>
internal sealed record ArchivedNamespace(PastPoint Point, IReadOnlyList<StoredObject> Objects, IReadOnlyList<StoredObject> Related)
{
    public ObjectKey Key => Objects[0].Key;

    public static CommandException Unreadable(ObjectKey key) => CommandException.Usage(
        $"namespace {key.Name} is itself encrypted at rest, or is no Kubernetes object, so its state and the order of its objects are "
            + "unknown. docs/backup.md shows how to restore the entire cluster");

    /// <exception cref="CommandException">The namespace is not active at the source's point in time.</exception>
    public static async Task<ArchivedNamespace> ReadAsync(PastSource source, Registry registry, ObjectKey space)
    {
        var point = source.Point;
        var objects = (await registry.Keys.ReadAsync(source, registry.Keys.SelectNamespace(space, withEphemeral: true)))
            .Select(static one => one.Key.Resource == ObjectKey.Events ? new StoredObject(one.Key, new KeyValue()) : one)
            .OrderBy(one => one.Key != space).ToList();
        return objects.Find(one => one.Key == space) switch
        {
            null => throw CommandException.Usage(
                $"{source.Name} has no key {registry.Prefix}{space} at {point}. Check the name and the API server's --etcd-prefix. "
                    + "Without a point in time, undo finds the deletion"),
            { IsReadable: false } => throw Unreadable(space),
            { IsTerminating: true } => throw CommandException.Usage(
                $"namespace {space.Name} was already terminating at {point}. Give an earlier point in time, or none"),
            _ => new ArchivedNamespace(point, objects, await ReadRelatedAsync(source, registry, objects)),
        };
    }

    /// <summary>Returns a revision at which an object of this point in time was not yet being deleted.</summary>
    public long RevisionOf(StoredObject one) => one.IsTerminating ? one.Pair.ModRevision - 1 : Point.Revision;

    private static async Task<List<StoredObject>> ReadRelatedAsync(PastSource source, Registry registry, List<StoredObject> objects)
    {
        // An owner reference names a kind, and only the API server knows the key of that.
        var owners = objects.SelectMany(static one => one.Owners).ExceptBy(objects.Select(static one => one.Uid), owner => owner.Uid)
            .Select(static owner => (owner.Name, owner.Uid)).ToHashSet();
        var names = owners.Select(static owner => owner.Name).ToHashSet();
        var keys = objects.Select(static one => one.Key.IsCustom ? one.Key.Definition : one.Volume).OfType<ObjectKey>()
            .ToHashSet();
        if (owners.Count + keys.Count == 0)
        {
            return [];
        }

        var candidates = await registry.Keys.ReadAsync(
            source, registry.Keys.Select(key => key.Namespace == "" && (names.Contains(key.Name) || keys.Contains(key))));
        return [.. candidates.Where(one => keys.Contains(one.Key) || owners.Contains((one.Key.Name, one.Uid)))];
    }
}
