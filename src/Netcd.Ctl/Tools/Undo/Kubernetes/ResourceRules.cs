using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Decides by its resource whether a missing object should come back, and what the operator must know about it.</summary>
internal sealed class ResourceRules(UndoContext context, ArchivedNamespace archived)
{
    public const string Expired = "they had finished, and have expired";

    private const string Recreated = "the cluster makes them anew";

    /// <summary>What a pod's status says of its former sandbox. Another pod may have that address by now.</summary>
    private static readonly string[] SandboxStatus = ["podIP", "podIPs", "conditions", "containerStatuses", "initContainerStatuses"];

    private readonly Dictionary<ObjectKey, string[]?> _versions = [];
    private readonly HashSet<string> _selectingServices =
        [.. archived.Objects.Where(static one => one.HasSelector).Select(static service => service.Key.Name)];

    public async Task ApplyAsync(PlannedObject planned)
    {
        var wanted = planned.Wanted;
        var controller = wanted.Controller;
        switch (wanted.Key.Resource)
        {
            case var _ when wanted.IsTerminating:
                planned.Set(UndoState.LeftOut, "they were already being deleted");
                break;
            case var _ when wanted.Key.IsEphemeral:
            case "pods" when controller is not null:
            case "endpointslices" when controller is { Kind: "Service" or "Endpoints" }:
            case ObjectKey.Endpoints when _selectingServices.Contains(wanted.Key.Name):
                planned.Set(UndoState.LeftOut, Recreated);
                break;
            case var _ when wanted.Pair.Lease != 0:
                planned.Set(UndoState.LeftOut, "they had a time to live");
                break;
            case "pods" or ObjectKey.Claims or "jobs" or ObjectKey.Services when !wanted.IsReadable:
                planned.Conflict($"it is {wanted.Problem}, so what it would run or claim cannot be checked", context.AllowsConflicts);
                break;
            case "pods" when !wanted.HasFinished:
                await CheckPodAsync(planned);
                break;
            case "jobs" when !wanted.HasFinished && !IsSet(wanted, "suspend"):
                planned.Warn("it had not finished, and will run again");
                break;
            case "cronjobs" when !IsSet(wanted, "suspend"):
                planned.Warn("it may start a job at once, for the last run that it has missed");
                break;
            case ObjectKey.Services when ServiceAddresses.BalancerAddressesOf(wanted).Any():
            case "resourceclaims" when wanted.Status is not null:
                planned.Wanted = wanted.With(wanted.Root.With("status")); // Others may have that address or device now.
                break;
            case var _ when wanted.Key.IsCustom:
                await CheckDefinitionAsync(planned);
                break;
        }
    }

    /// <summary>Whether the controller that cleans up finished jobs may delete it at once.</summary>
    public static bool MayHaveExpired(StoredObject wanted) =>
        wanted.Key.Resource == "jobs" && wanted.HasFinished
        && (wanted.Spec?["ttlSecondsAfterFinished"] is not null || wanted.Owners.Any(static owner => owner.Kind == "CronJob"));

    /// <summary>Returns the revision that the pods below the partition of a stateful set run; null if it has none.</summary>
    public static string? PartitionRevisionOf(StoredObject one) => one.Key.Resource == ObjectKey.StatefulSets
        && one.Spec?["updateStrategy"]?["rollingUpdate"]?["partition"]?.Number > 0
            ? one.Status?["currentRevision"]?.Text
            : null;

    private static bool IsSet(StoredObject wanted, string flag) => wanted.Spec?[flag]?.Number == 1;

    private async Task CheckPodAsync(PlannedObject planned)
    {
        var pod = planned.Wanted;
        if (pod.Spec?["nodeName"]?.Text is { Length: > 0 } node
            && await context.Registry.GetAsync(new ObjectKey(ObjectKey.Nodes, "", node)) is null)
        {
            planned.Warn($"its node {node} does not exist, so Kubernetes will delete it again");
            return;
        }

        planned.Warn("it has no controller, and its containers start again");
        if (pod.Status is { } status && status[SandboxStatus[0]]?.Text is { Length: > 0 })
        {
            var cleared = SandboxStatus.Aggregate(status, static (rest, field) => rest.With(field));
            planned.Wanted = pod.With(pod.Root.With("status", cleared));
        }
    }

    /// <summary>One object of an unknown version would fail the lists of that resource in all namespaces.</summary>
    private async Task CheckDefinitionAsync(PlannedObject planned)
    {
        var key = planned.Key.Definition;
        if (!_versions.TryGetValue(key, out var versions))
        {
            _versions[key] = versions = await context.Registry.GetAsync(key) is { IsTerminating: false } definition
                ? [.. definition.Spec?.Items("versions").Select(static version => version["name"]?.Text ?? "") ?? []]
                : null;
        }

        var stored = planned.Wanted.ApiVersion is { Length: > 0 } version ? version.Split('/')[^1] : null;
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
