using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Checks that each claim gets its volume back, and says where the data is if it does not.</summary>
internal sealed class ClaimRules(UndoContext context, ArchivedNamespace archived)
{
    private const string ClaimRef = "claimRef";

    private readonly Dictionary<ObjectKey, StoredObject> _archivedVolumes =
        archived.Related.Where(static one => one.Key.Resource == ObjectKey.Volumes).ToDictionary(static one => one.Key);

    private readonly List<ObjectKey> _lostVolumes = [];

    public static bool IsRetained(StoredObject? volume) => PolicyOf(volume) == "Retain";

    /// <summary>Whether its data goes with its claim.</summary>
    public static bool IsReclaimed(StoredObject volume) => PolicyOf(volume) is "Delete" or "Recycle";

    public static string HolderUidOf(StoredObject volume) => volume.Spec?[ClaimRef]?["uid"]?.Text ?? "";

    public static ObjectKey? HolderOf(StoredObject? volume) => volume?.Spec?[ClaimRef] is { } holder
        ? new ObjectKey(ObjectKey.Claims, holder["namespace"]?.Text ?? "", holder["name"]?.Text ?? "")
        : null;

    /// <summary>Returns the claim that a volume is bound to, if that is gone and Kubernetes would therefore delete the data.</summary>
    public static async Task<ObjectKey?> FindLostHolderAsync(Registry registry, StoredObject volume) =>
        IsReclaimed(volume) && HolderOf(volume) is { } holder && HolderUidOf(volume) is { Length: > 0 } uid
        && await registry.GetAsync(holder) is var claim && (claim is null || (claim.IsReadable && claim.Uid != uid))
            ? holder
            : null;

    public async Task ApplyAsync(IReadOnlyList<PlannedObject> objects)
    {
        var replaced = new List<PlannedObject>();
        foreach (var claim in objects.Where(static one => one is { IsSelected: true, State: UndoState.Create or UndoState.Exists }))
        {
            if (claim.Wanted.Volume is not { } key)
            {
                continue;
            }

            var volume = await context.Registry.GetAsync(key);
            if (claim.Present is not { } present || claim.IsSameObject)
            {
                CheckVolume(claim, key, volume);
            }
            else if (present.Volume != key && HasDataOf(claim, key, volume))
            {
                claim.Set(UndoState.Failed, $"a new claim has this name, but the data is on the volume {key.Name}");
                replaced.Add(claim);
            }
        }

        if (_lostVolumes is not [])
        {
            context.Steps.AreRequired = true;
            context.Steps.Add(
                "These volumes were retained, so their data is intact, and only their objects are deleted. Put those back:",
                _lostVolumes.Select(key => context.Steps.UndoKey(key, archived.RevisionOf(_archivedVolumes[key]))));
        }

        if (replaced is not [])
        {
            AdviseSwap(replaced, objects);
        }
    }

    private static string? PolicyOf(StoredObject? volume) => volume?.Spec?["persistentVolumeReclaimPolicy"]?.Text;

    /// <summary>A claim without its volume still comes back, or its stateful set would start on an empty one.</summary>
    private void CheckVolume(PlannedObject claim, ObjectKey key, StoredObject? volume)
    {
        var holder = HolderOf(volume);
        if (volume is null or { IsTerminating: true })
        {
            claim.Warn(AddIfRetained(key)
                ? $"its pods wait for its retained volume {key.Name}, whose object was deleted"
                : $"its volume {key.Name} was deleted, so its pods will wait; docs/undo.md has the choices");
        }
        else if (claim.State != UndoState.Create)
        {
            // An earlier run has said the rest.
        }
        else if (!volume.IsReadable)
        {
            claim.Warn($"its volume {key.Name} is {volume.Problem}, and was not checked");
        }
        else if (HolderUidOf(volume) == "" && holder == claim.Key)
        {
            claim.Warn($"it stays Lost until the claimRef of its volume {key.Name} has the uid {claim.Wanted.Uid}");
        }
        else if (holder is { } other && HolderUidOf(volume) != claim.Wanted.Uid)
        {
            claim.Conflict($"its volume {key.Name} is now claimed by {other.Namespace}/{other.Name}", context.AllowsConflicts);
        }
        else if (IsReclaimed(volume))
        {
            claim.Warn($"its volume {key.Name} has the reclaim policy {PolicyOf(volume)}, so its contents may be gone");
        }
    }

    /// <summary>Whether the former volume of a claim that was created anew still waits for it.</summary>
    private bool HasDataOf(PlannedObject claim, ObjectKey key, StoredObject? volume)
    {
        var holderUid = volume is { IsTerminating: false } ? HolderUidOf(volume) : null;
        if (holderUid is null ? AddIfRetained(key) : holderUid == "" || holderUid == claim.Wanted.Uid)
        {
            return true;
        }

        claim.Warn($"its former volume {key.Name} {(holderUid is null ? "was deleted" : "has another claim")}");
        return false;
    }

    private bool AddIfRetained(ObjectKey key)
    {
        var isRetained = IsRetained(_archivedVolumes.GetValueOrDefault(key));
        _lostVolumes.AddRange(isRetained ? [key] : []);
        return isRetained;
    }

    /// <summary>A stateful set would make its claim again at once. Without it as their owner, its other pods and claims stay.</summary>
    private void AdviseSwap(List<PlannedObject> claims, IEnumerable<PlannedObject> objects)
    {
        var setsByStem = objects.Where(static one => one.Key.Resource == ObjectKey.StatefulSets)
            .SelectMany(static set => set.Wanted.Spec?.Items("volumeClaimTemplates") ?? [], static (set, template) =>
                (Stem: $"{template["metadata"]?["name"]?.Text}-{set.Key.Name}", set.Key))
            .ToLookup(static one => one.Stem, static one => one.Key);
        var users = (
            from claim in claims
            let dash = Math.Max(0, claim.Key.Name.LastIndexOf('-'))
            from set in setsByStem[claim.Key.Name[..dash]]
            select (Set: set, Pod: $"pods/{set.Name}{claim.Key.Name[dash..]}")).ToList();
        string[] delete = ["delete", "--namespace", archived.Key.Name, "--ignore-not-found"];
        context.Steps.Add(
            "To run on the old volumes, stop whatever else creates or uses the new claims, such as a GitOps tool or a deployment. "
                + "Then delete the new claims; their volumes are kept:",
            [
                .. claims.SelectMany(static claim => new[] { claim.Present, claim.Wanted }).Select(static one => one?.Volume)
                    .OfType<ObjectKey>().Select(static volume => UndoSteps.Retain(volume.Name)),
                .. users.Select(user => UndoSteps.Kubectl([.. delete, "--cascade=orphan", user.Set.KindAndName])),
                UndoSteps.Kubectl(
                    [.. delete, .. users.Select(static user => user.Pod).Distinct(), .. claims.Select(static one => one.Key.KindAndName)]),
                context.Steps.UndoNamespace(
                    archived.Key.Name, archived.Point.Revision,
                    claims.Select(static one => one.Key).Union(users.Select(static user => user.Set))),
            ]);
    }
}
