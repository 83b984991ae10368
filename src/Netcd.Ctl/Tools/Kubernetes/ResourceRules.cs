using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Decides by its resource whether a missing object should come back, and what the operator must know about it.</summary>
internal sealed class ResourceRules(Registry registry, ArchivedNamespace archived, bool allowsConflicts)
{
    private const string MadeAnew = "the cluster makes them anew";

    /// <summary>What a pod's status says of its former sandbox. Another pod may have that address by now.</summary>
    private static readonly Field[] SandboxStatus =
        [new(6, "podIP"), new(12, "podIPs"), new(2, "conditions"), new(8, "containerStatuses"), new(10, "initContainerStatuses")];

    private readonly Dictionary<ObjectKey, string[]?> _versions = [];
    private readonly HashSet<string> _selectingServices =
    [
        .. from service in archived.Objects
           where service.Key.Resource == ObjectKey.Services && service.Spec?[new(2, "selector")] is not null
           select service.Key.Name,
    ];

    public async Task ApplyAsync(PlannedObject planned)
    {
        var wanted = planned.Wanted;
        var controller = wanted.Owners.FirstOrDefault(static owner => owner.IsController);
        switch (wanted.Key.Resource)
        {
            case var _ when wanted.IsTerminating:
                planned.Set(UndoState.LeftOut, "they were already being deleted");
                break;
            case ObjectKey.Events or "leases":
            case "pods" when controller is not null:
            case "endpointslices" when controller is { Kind: "Service" or "Endpoints" }:
            case ObjectKey.Endpoints when _selectingServices.Contains(wanted.Key.Name):
                planned.Set(UndoState.LeftOut, MadeAnew);
                break;
            case var _ when wanted.Pair.Lease != 0:
                planned.Set(UndoState.LeftOut, "they had a time to live");
                break;
            case "pods" or "persistentvolumeclaims" or "jobs" or ObjectKey.Services when !wanted.IsReadable:
                planned.Conflict("it is encrypted at rest, so what it would run or claim cannot be checked", allowsConflicts);
                break;
            case "pods" when PhaseOf(wanted) is not ("Succeeded" or "Failed"):
                await CheckPodAsync(planned);
                break;
            case "jobs" when !IsFinished(wanted) && !IsSet(wanted, new(10, "suspend")):
                planned.Warn("it had not finished, and will run again");
                break;
            case "cronjobs" when !IsSet(wanted, new(4, "suspend")):
                planned.Warn("it may start a job at once, for the last run that it has missed");
                break;
            case "persistentvolumeclaims" when VolumeOf(wanted) is { Length: > 0 } volume:
                await CheckVolumeAsync(planned, volume);
                break;
            case ObjectKey.Services when ServiceAddresses.BalancerAddressesOf(wanted).Any():
            case "resourceclaims" when wanted.Status is not null:
                planned.Wanted = wanted.With(wanted.Root.With(StoredObject.StatusField)); // Others may have that address or device now.
                break;
            case var _ when wanted.Key.IsCustom:
                await CheckDefinitionAsync(planned);
                break;
        }
    }

    /// <summary>Whether the controller that cleans up finished jobs may delete it at once.</summary>
    public static bool MayHaveExpired(StoredObject wanted) =>
        wanted.Key.Resource == "jobs" && IsFinished(wanted)
        && (wanted.Spec?[new(8, "ttlSecondsAfterFinished")] is not null || wanted.Owners.Any(static owner => owner.Kind == "CronJob"));

    private static string? PhaseOf(StoredObject pod) => pod.Status?[new(1, "phase")]?.Text;

    private static string? VolumeOf(StoredObject claim) => claim.Spec?[new(3, "volumeName")]?.Text;

    private static bool IsSet(StoredObject wanted, Field flag) => wanted.Spec?[flag]?.Number == 1;

    private static bool IsFinished(StoredObject job) => job.Status?.Items(new(1, "conditions"))
        .Any(static found => found[new(1, "type")]?.Text is "Complete" or "Failed" && found[new(2, "status")]?.Text == "True") == true;

    private async Task CheckPodAsync(PlannedObject planned)
    {
        var pod = planned.Wanted;
        if (pod.Spec?[new(10, "nodeName")]?.Text is { Length: > 0 } node
            && await registry.GetAsync(new ObjectKey("minions", "", node)) is null)
        {
            planned.Warn($"its node {node} does not exist, so Kubernetes will delete it again");
            return;
        }

        planned.Warn("it has no controller, and its containers start again");
        if (pod.Status is { } status && status[SandboxStatus[0]]?.Text is { Length: > 0 })
        {
            var cleared = SandboxStatus.Aggregate(status, static (rest, field) => rest.With(field));
            planned.Wanted = pod.With(pod.Root.With(StoredObject.StatusField, cleared));
        }
    }

    /// <summary>A claim without its volume still comes back, or its stateful set would start on an empty one.</summary>
    private async Task CheckVolumeAsync(PlannedObject claim, string name)
    {
        var volume = await registry.GetAsync(new ObjectKey("persistentvolumes", "", name));
        var holder = volume?.Spec?[new(4, "claimRef")];
        var holderName = $"{holder?[new(2, "namespace")]?.Text}/{holder?[new(3, "name")]?.Text}";
        var holderUid = holder?[new(4, "uid")]?.Text ?? "";
        if (volume is null or { IsTerminating: true })
        {
            claim.Warn($"its volume {name} was deleted, so its pods will wait; docs/kubernetes.md has the choices");
        }
        else if (!volume.IsReadable)
        {
            claim.Warn($"its volume {name} is encrypted at rest, and was not checked");
        }
        else if (holderUid == "" && holderName == $"{claim.Key.Namespace}/{claim.Key.Name}")
        {
            claim.Warn($"it stays Lost until the claimRef of its volume {name} has the uid {claim.Wanted.Uid}");
        }
        else if (holder is not null && holderUid != claim.Wanted.Uid)
        {
            claim.Conflict($"its volume {name} is now claimed by {holderName}", allowsConflicts);
        }
        else if (volume.Spec?[new(5, "persistentVolumeReclaimPolicy")]?.Text is ("Delete" or "Recycle") and var policy)
        {
            claim.Warn($"its volume {name} has the reclaim policy {policy}, so its contents may be gone");
        }
    }

    /// <summary>One object of an unknown version would fail the lists of that resource in all namespaces.</summary>
    private async Task CheckDefinitionAsync(PlannedObject planned)
    {
        var key = ArchivedNamespace.DefinitionOf(planned.Key);
        if (!_versions.TryGetValue(key, out var versions))
        {
            _versions[key] = versions = await registry.GetAsync(key) is { IsTerminating: false } definition
                ? [.. definition.Spec?.Items(new(7, "versions")).Select(static version => version[new(1, "name")]?.Text ?? "") ?? []]
                : null;
        }

        var stored = (planned.Wanted.Root as JsonTextNode)?[new(0, "apiVersion")]?.Text.Split('/')[^1];
        if (versions is null && archived.Related.Any(related => related.Key == key))
        {
            planned.Set(UndoState.Failed, $"its resource definition {key.Name} is missing. Install that, and repeat the command");
        }
        else if (versions is null)
        {
            planned.Warn($"there is no resource definition {key.Name}, so only an aggregated API server can serve it");
        }
        else if (versions.Length > 0 && stored is not null && !versions.Contains(stored))
        {
            planned.Set(UndoState.Failed, $"its resource definition no longer has the version {stored}. Add that, and repeat the command");
        }
    }
}
