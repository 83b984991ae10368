using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Deletions that have begun, and wait for a finalizer. Their data is still whole, and nothing here may finish them.</summary>
internal static class PendingDeletions
{
    /// <summary>Adds the step that saves the volumes which a deletion in the namespace is about to take.</summary>
    public static async Task AdviseRetainAsync(UndoContext context, ObjectKey space, bool isNamespaceActive)
    {
        var claims = await context.Registry.ListAsync(ObjectKey.Claims, space.Name).ToListAsync();
        var safe = claims.Where(claim => isNamespaceActive && !claim.IsTerminating).Select(static claim => claim.Key).ToHashSet();
        var ofUnsafe = claims.Where(claim => !safe.Contains(claim.Key)).Select(static one => one.Volume).ToHashSet(); // If it is encrypted.
        var commands = await context.Registry.ListAsync(ObjectKey.Volumes, space: "")
            .Where(volume => !ClaimRules.IsRetained(volume) && (ofUnsafe.Contains(volume.Key)
                || (ClaimRules.HolderOf(volume) is { } holder && holder.Namespace == space.Name && !safe.Contains(holder))))
            .Select(static volume => UndoSteps.Retain(volume.Key.Name)).ToListAsync();
        if (commands is not [])
        {
            context.Steps.Add("First, save the data. Kubernetes deletes these volumes as soon as their claims are gone:", commands);
        }
    }

    /// <summary>Returns the resources whose finished deletion takes data with it: claims, and all custom resources.</summary>
    public static async Task<List<string>> ListResourcesAsync(Registry registry) =>
        await registry.ListKeysAsync($"{ObjectKey.Definitions}/").Select(static key => ObjectKey.ResourceOf(key.Name))
            .Append(ObjectKey.Claims).ToListAsync();

    /// <summary>Holds back the workloads, since one may be the operator whose absence has stopped a deletion.</summary>
    /// <param name="context">The undo.</param>
    /// <param name="archived">The namespace.</param>
    /// <param name="objects">The plan.</param>
    /// <param name="pending">The terminating objects of the namespace, but for pods.</param>
    public static void Apply(UndoContext context, ArchivedNamespace archived, List<PlannedObject> objects, List<ObjectKey> pending)
    {
        var cancellable = objects.FindAll(
            static one => one is { State: UndoState.Failed, Present.IsTerminating: true, IsSameObject: true });
        if (cancellable is not [])
        {
            context.Steps.Add(
                "Restart no workload in the namespace while a deletion is pending: an operator would carry it out. "
                    + "To cancel the deletions, run these commands. Then repeat this one:",
                cancellable.Select(one => context.Steps.UndoKey(one.Key, archived.Point.Revision)));
        }

        if (pending is not [var first, ..])
        {
            return;
        }

        foreach (var workload in objects.Where(
            static one => one is { State: UndoState.Create, Key.IsWorkload: true } && !one.Wanted.HasFinished))
        {
            workload.Conflict($"it could finish the pending deletion of {first.KindAndName}", context.AllowsConflicts);
        }
    }
}
