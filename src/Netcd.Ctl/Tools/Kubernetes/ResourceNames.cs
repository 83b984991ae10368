using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Resolves a kind as kubectl accepts it: plural, singular or short, in any case, with or without its API group.</summary>
internal static class ResourceNames
{
    /// <summary>The namespace, and the built-in resources that it can contain: the group, the plural, and the other names.</summary>
    private static readonly (string Group, string[] Names)[] BuiltIn =
    [
        ("", ["namespaces", "namespace", "ns"]),
        ("", ["configmaps", "configmap", "cm"]),
        ("", ["endpoints", "ep"]),
        ("", ["events", "event", "ev"]),
        ("", ["limitranges", "limitrange", "limits"]),
        ("", ["persistentvolumeclaims", "persistentvolumeclaim", "pvc"]),
        ("", ["pods", "pod", "po"]),
        ("", ["podtemplates", "podtemplate"]),
        ("", ["replicationcontrollers", "replicationcontroller", "rc"]),
        ("", ["resourcequotas", "resourcequota", "quota"]),
        ("", ["secrets", "secret"]),
        ("", ["serviceaccounts", "serviceaccount", "sa"]),
        ("", ["services", "service", "svc"]),
        ("apps", ["controllerrevisions", "controllerrevision"]),
        ("apps", ["daemonsets", "daemonset", "ds"]),
        ("apps", ["deployments", "deployment", "deploy"]),
        ("apps", ["replicasets", "replicaset", "rs"]),
        ("apps", ["statefulsets", "statefulset", "sts"]),
        ("autoscaling", ["horizontalpodautoscalers", "horizontalpodautoscaler", "hpa"]),
        ("batch", ["cronjobs", "cronjob", "cj"]),
        ("batch", ["jobs", "job"]),
        ("coordination.k8s.io", ["leases", "lease"]),
        ("discovery.k8s.io", ["endpointslices", "endpointslice"]),
        ("networking.k8s.io", ["ingresses", "ingress", "ing"]),
        ("networking.k8s.io", ["networkpolicies", "networkpolicy", "netpol"]),
        ("policy", ["poddisruptionbudgets", "poddisruptionbudget", "pdb"]),
        ("rbac.authorization.k8s.io", ["rolebindings", "rolebinding"]),
        ("rbac.authorization.k8s.io", ["roles", "role"]),
        ("resource.k8s.io", ["resourceclaims", "resourceclaim"]),
        ("resource.k8s.io", ["resourceclaimtemplates", "resourceclaimtemplate"]),
        ("storage.k8s.io", ["csistoragecapacities", "csistoragecapacity"]),
    ];

    /// <summary>Returns the <see cref="ObjectKey.Resource"/> of a kind. An unknown kind is taken as a plural.</summary>
    /// <exception cref="CommandException">Several resource definitions have that name.</exception>
    public static async Task<string> ResolveAsync(string typed, RegistryKeys keys, Func<Task<List<StoredObject>>> listDefinitions)
    {
        var kind = typed.ToLowerInvariant();
        if (Array.Find(BuiltIn, resource => Matches(kind, resource.Group, resource.Names)).Names is [var plural, ..])
        {
            return ObjectKey.ResourceOf(plural);
        }

        var definitions = (await listDefinitions()).Where(definition => Defines(definition, kind))
            .Select(static definition => definition.Key.Name).ToList();
        if (keys.IsOnOpenShift
            && ObjectKey.OfOpenShift.FirstOrDefault(one => Matches(kind, one.Group, one.Names)) is (var group, [var own, ..])
            && !definitions.Contains($"{own}.{group}"))
        {
            return ObjectKey.OpenShift + own;
        }

        return definitions.Count > 1 && !definitions.Contains(kind)
            ? throw CommandException.Usage(SingleLine.Escape($"--only {typed} is ambiguous. Give {string.Join(" or ", definitions)}"))
            : ObjectKey.ResourceOf(definitions is [var only] ? only : kind);
    }

    /// <summary>The name of a definition is its plural, a dot and its group.</summary>
    private static bool Defines(StoredObject definition, string kind)
    {
        var names = definition.Spec?["names"];
        var shortNames = names?.Items("shortNames").Select(static name => name.Text) ?? [];
        return definition.Key.Name.Split('.', count: 2) is [var plural, var group]
            && Matches(kind, group, [plural, names?["singular"]?.Text, names?["kind"]?.Text, .. shortNames]);
    }

    private static bool Matches(string kind, string group, IEnumerable<string?> names) =>
        kind.Split('.', count: 2) is [var name, .. var rest]
        && (rest is [] || rest[0] == group) && names.Contains(name, StringComparer.OrdinalIgnoreCase);
}
