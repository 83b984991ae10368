using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes.Nodes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Turns an old version of an object that still exists into what the API server would store for that update.</summary>
/// <remarks>With its old status, a cron job repeats its last run. With its old generation, an operator sees nothing to do.</remarks>
internal static class LiveUpdate
{
    private const string Metadata = "metadata";
    private const string Spec = "spec";
    private const string Status = "status";
    private const string Generation = "generation";

    /// <summary>Returns why the live status cannot be combined with the old version; null if it can, or need not be.</summary>
    public static string? FindObstacle(StoredObject live, StoredObject old) =>
        live.Pair.Value == old.Pair.Value ? null
        : (live.EncryptionKey ?? old.EncryptionKey) is not null ? "encrypted at rest"
        : IsSameObject(live, old) && !HaveSameForm(live, old) && (live.Status ?? old.Status) is not null
            ? "stored in another version or encoding now"
        : null;

    /// <summary>Returns the old version as it is for another object, or after an obstacle. A second undo changes nothing.</summary>
    public static StoredObject Of(StoredObject live, StoredObject old)
    {
        if (!IsSameObject(live, old) || !HaveSameForm(live, old)
            || live.Root[Metadata] is not { } liveMetadata || old.Root[Metadata] is not { } metadata)
        {
            return old;
        }

        var root = WithBinding(old.Root, live);
        var changesContent = !AreEqual(root, live.Root, Metadata, Status);
        if (!changesContent && AreEqual(metadata, liveMetadata, Generation, "managedFields"))
        {
            return live;
        }

        // The status of a terminating object describes its deletion, as the phase of a namespace does. That of a job tells what has run.
        var cancelsDeletion = live.IsTerminating && !old.IsTerminating;
        if (!cancelsDeletion || live.Key.Resource is "jobs" or "cronjobs")
        {
            root = root.With(Status, live.Root.Stored(Status));
        }

        if (liveMetadata[Generation]?.Number is > 0 and var generation)
        {
            var changesAnnotations = !metadata.Stored("annotations").SelectMany(static part => part.Encoded.ToArray())
                .SequenceEqual(liveMetadata.Stored("annotations").SelectMany(static part => part.Encoded.ToArray()));
            var isRaised = changesContent || cancelsDeletion || (changesAnnotations && live.Key.Resource == "deployments");
            root = root.With(Metadata, metadata.WithNumber(Generation, isRaised ? generation + 1 : generation));
        }

        return AreEqual(root, old.Root, Status) && AreEqual(root, old.Root, Metadata) ? old : old.With(root);
    }

    private static bool IsSameObject(StoredObject live, StoredObject old) => live.Uid != "" && live.Uid == old.Uid;

    private static bool HaveSameForm(StoredObject live, StoredObject old) =>
        live.ApiVersion == old.ApiVersion && live.Root.GetType() == old.Root.GetType();

    /// <summary>The API server never unbinds a pod or a claim. It would get a second node, or another volume.</summary>
    private static ObjectNode WithBinding(ObjectNode root, StoredObject live) =>
        live.Key.Resource switch { "pods" => "nodeName", ObjectKey.Claims => "volumeName", _ => null } is { } field
        && root[Spec] is { } spec && spec[field]?.Text is null or "" && live.Spec?[field]?.Text is { Length: > 0 } bound
            ? root.With(Spec, spec.WithText(field, bound))
            : root;

    private static bool AreEqual(ObjectNode left, ObjectNode right, params string[] ignored) =>
        Without(left, ignored).Encoded.Span.SequenceEqual(Without(right, ignored).Encoded.Span);

    private static ObjectNode Without(ObjectNode node, string[] fields) => fields.Aggregate(node, static (rest, field) => rest.With(field));
}
