namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Holds back an object that is encrypted with a key which the API server may no longer have.</summary>
/// <remarks>One such object fails every list of its resource, and kubectl cannot delete it. Only other objects show the keys.</remarks>
internal static class EncryptionKeys
{
    public static async Task CheckAsync(UndoContext context, IEnumerable<PlannedObject> objects)
    {
        foreach (var resource in objects.Where(static one => one is { State: UndoState.Create, Wanted.EncryptionKey: not null })
            .GroupBy(static one => one.Key.Resource))
        {
            var unseen = resource.Select(static one => one.Wanted.EncryptionKey).ToHashSet();
            var hasOthers = false;
            await foreach (var other in context.Registry.ListAsync(resource.Key, space: ""))
            {
                hasOthers = true;
                if (unseen.Remove(other.EncryptionKey) && unseen.Count == 0)
                {
                    break;
                }
            }

            foreach (var planned in resource.Where(one => unseen.Contains(one.Wanted.EncryptionKey)))
            {
                var (key, kind) = (planned.Wanted.EncryptionKey, planned.Key.Kind);
                if (hasOthers)
                {
                    planned.Conflict(
                        $"none of the cluster's {kind} has its encryption key {key}. If the API server lacks that, all lists of {kind} "
                            + "would fail",
                        context.AllowsConflicts);
                }
                else
                {
                    planned.Warn($"the cluster has no {kind} that show whether the API server still has the encryption key {key}");
                }
            }
        }
    }
}
