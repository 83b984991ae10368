using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Resolves a kind as kubectl accepts it: plural, singular or short, in any case, with or without its API group.</summary>
internal static class ResourceNames
{
    private const string Admission = "admissionregistration.k8s.io";

    /// <summary>The built-in resources that a namespace can contain: the group, the plural, and the other names.</summary>
    private static readonly (string Group, string[] Names)[] Namespaced =
    [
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

    private static readonly (string Group, string[] Names)[] ClusterScoped =
    [
        ("", ["namespaces", "namespace", "ns"]),
        ("", ["nodes", "node", "no"]),
        ("", ["persistentvolumes", "persistentvolume", "pv"]),
        (Admission, ["mutatingadmissionpolicies", "mutatingadmissionpolicy"]),
        (Admission, ["mutatingadmissionpolicybindings", "mutatingadmissionpolicybinding"]),
        (Admission, ["mutatingwebhookconfigurations", "mutatingwebhookconfiguration"]),
        (Admission, ["validatingadmissionpolicies", "validatingadmissionpolicy"]),
        (Admission, ["validatingadmissionpolicybindings", "validatingadmissionpolicybinding"]),
        (Admission, ["validatingwebhookconfigurations", "validatingwebhookconfiguration"]),
        ("apiextensions.k8s.io", ["customresourcedefinitions", "customresourcedefinition", "crd", "crds"]),
        ("apiregistration.k8s.io", ["apiservices", "apiservice"]),
        ("certificates.k8s.io", ["certificatesigningrequests", "certificatesigningrequest", "csr"]),
        ("certificates.k8s.io", ["clustertrustbundles", "clustertrustbundle"]),
        ("flowcontrol.apiserver.k8s.io", ["flowschemas", "flowschema"]),
        ("flowcontrol.apiserver.k8s.io", ["prioritylevelconfigurations", "prioritylevelconfiguration"]),
        ("networking.k8s.io", ["ingressclasses", "ingressclass"]),
        ("networking.k8s.io", ["ipaddresses", "ipaddress", "ip"]),
        ("networking.k8s.io", ["servicecidrs", "servicecidr"]),
        ("node.k8s.io", ["runtimeclasses", "runtimeclass"]),
        ("rbac.authorization.k8s.io", ["clusterrolebindings", "clusterrolebinding"]),
        ("rbac.authorization.k8s.io", ["clusterroles", "clusterrole"]),
        ("resource.k8s.io", ["deviceclasses", "deviceclass"]),
        ("resource.k8s.io", ["resourceslices", "resourceslice"]),
        ("scheduling.k8s.io", ["priorityclasses", "priorityclass", "pc"]),
        ("storage.k8s.io", ["csidrivers", "csidriver"]),
        ("storage.k8s.io", ["csinodes", "csinode"]),
        ("storage.k8s.io", ["storageclasses", "storageclass", "sc"]),
        ("storage.k8s.io", ["volumeattachments", "volumeattachment"]),
        ("storage.k8s.io", ["volumeattributesclasses", "volumeattributesclass", "vac"]),
    ];

    /// <summary>Returns null if Kubernetes itself has no such kind.</summary>
    public static Resource? FindBuiltIn(string kind)
    {
        return Find(Namespaced, isNamespaced: true) ?? Find(ClusterScoped, isNamespaced: false);

        Resource? Find((string Group, string[] Names)[] resources, bool isNamespaced) =>
            Array.Find(resources, one => Matches(kind, one.Group, one.Names)) is (var group, [var plural, ..])
                ? new(
                    $"{group}/{plural}" is ObjectKey.Definitions or ObjectKey.ApiServices
                        ? $"{group}/{plural}"
                        : ObjectKey.ResourceOf(plural),
                    isNamespaced)
                : null;
    }

    /// <summary>For any other kind. One that has no definition is taken as a plural.</summary>
    /// <exception cref="CommandException">Several resource definitions have that name.</exception>
    public static Resource FindCustom(string typed, RegistryKeys keys, List<StoredObject> allDefinitions)
    {
        var kind = typed.ToLowerInvariant();
        var definitions = allDefinitions.FindAll(definition => Defines(definition, kind));
        var names = definitions.ConvertAll(static definition => definition.Key.Name);
        if (keys.IsOnOpenShift
            && ObjectKey.OfOpenShift.FirstOrDefault(one => Matches(kind, one.Group, one.Names)) is (var group, [var own, ..])
            && !names.Contains($"{own}.{group}"))
        {
            return new(ObjectKey.OpenShift + own, IsNamespaced: true);
        }

        return (definitions is [var only] ? only : definitions.Find(definition => definition.Key.Name == kind)) is { } found
            ? new(ObjectKey.ResourceOf(found.Key.Name), found.Spec?["scope"]?.Text is { } scope ? scope != "Cluster" : null)
            : definitions is [] ? new(ObjectKey.ResourceOf(kind), IsNamespaced: null)
            : throw CommandException.Usage(SingleLine.Escape($"--only {typed} is ambiguous. Give {string.Join(" or ", names)}"));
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
        && (rest is [] || rest[0].Equals(group, StringComparison.OrdinalIgnoreCase))
        && names.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <param name="Name">As <see cref="ObjectKey.Resource"/>.</param>
    /// <param name="IsNamespaced">Null if nothing is known of the kind.</param>
    public sealed record Resource(string Name, bool? IsNamespaced);
}
