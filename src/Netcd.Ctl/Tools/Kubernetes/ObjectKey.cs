namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>An object's key below the API server's <c>--etcd-prefix</c>.</summary>
/// <param name="Resource">One part, such as <c>pods</c>; two for services, and for a group: <c>example.com/widgets</c>.</param>
/// <param name="Namespace">Empty if the object is cluster-scoped.</param>
/// <param name="Name">It has no slash.</param>
internal readonly record struct ObjectKey(string Resource, string Namespace, string Name)
{
    public const string Namespaces = "namespaces";
    public const string Services = "services/specs";
    public const string Endpoints = "services/endpoints";
    public const string Events = "events";
    public const string Nodes = "minions";
    public const string Claims = "persistentvolumeclaims";
    public const string Volumes = "persistentvolumes";
    public const string StatefulSets = "statefulsets";
    public const string Definitions = "apiextensions.k8s.io/customresourcedefinitions";
    public const string ApiServices = "apiregistration.k8s.io/apiservices";

    /// <summary>Begins each resource that OpenShift's own API server stores, as if its prefix were a group.</summary>
    public const string OpenShift = "openshift.io/";

    private static readonly (string Resource, string Kind)[] Renamed =
    [
        (Services, "services"), (Endpoints, "endpoints"), ("controllers", "replicationcontrollers"), ("ingress", "ingresses"),
        (Nodes, "nodes"),
    ];

    /// <summary>The resources of OpenShift's own API server that a namespace can contain: the group, the plural, and other names.</summary>
    public static IReadOnlyList<(string Group, string[] Names)> OfOpenShift { get; } =
    [
        ("apps.openshift.io", ["deploymentconfigs", "deploymentconfig", "dc"]),
        ("build.openshift.io", ["buildconfigs", "buildconfig", "bc"]),
        ("build.openshift.io", ["builds", "build"]),
        ("image.openshift.io", ["imagestreams", "imagestream", "is"]),
        ("route.openshift.io", ["routes", "route"]),
        ("template.openshift.io", ["templateinstances", "templateinstance"]),
        ("template.openshift.io", ["templates", "template"]),
    ];

    public bool IsOfOpenShift => Resource.StartsWith(OpenShift, StringComparison.Ordinal);

    /// <summary>Whether the key has the name of its API group, which alone has a dot.</summary>
    public bool HasGroup => Resource.Contains('.', StringComparison.Ordinal) && !IsOfOpenShift;

    /// <summary>Whether a resource definition or an aggregated API server defines it.</summary>
    public bool IsCustom => HasGroup && Resource is not (Definitions or ApiServices);

    /// <summary>Whether it is one of the API server's own records, which it does not serve.</summary>
    public bool IsInternal => Resource is "ranges" or "masterleases" or "peerserverleases";

    /// <summary>Whether it makes containers run.</summary>
    public bool IsWorkload =>
        Resource is "deployments" or "replicasets" or StatefulSets or "daemonsets" or "controllers" or "jobs" or "cronjobs" or "pods"
            or $"{OpenShift}deploymentconfigs";

    /// <summary>Whether it changes all the time, and never comes back.</summary>
    public bool IsEphemeral => Resource is Events or "leases";

    /// <summary>The resource as kubectl names it.</summary>
    public string Kind => KindOf(Resource);

    /// <summary>Such as <c>deployments/web</c>.</summary>
    public string KindAndName => $"{Kind}/{Name}";

    /// <summary>Such as <c>deployments/web in prod</c>, which <c>--only</c> takes too.</summary>
    public string FullName => Namespace == "" ? KindAndName : $"{KindAndName} in {Namespace}";

    /// <summary>The resource definition of a custom resource.</summary>
    public ObjectKey Definition => new(Definitions, "", Kind);

    public static ObjectKey OfNamespace(string name) => new(Namespaces, Namespace: "", name);

    /// <summary>The reverse of <see cref="Kind"/>.</summary>
    public static string ResourceOf(string kind) =>
        Array.Find(Renamed, one => one.Kind == kind).Resource ?? string.Join('/', Enumerable.Reverse(kind.Split('.', count: 2)));

    /// <summary>Returns null for any other key, such as that of an API server with a longer prefix.</summary>
    public static ObjectKey? Parse(string path)
    {
        var parts = path.Split('/');
        var count = parts[0] == "services" || parts[0].Contains('.', StringComparison.Ordinal) ? 2 : 1;
        return parts.Length - count is 1 or 2 && !parts.Contains("")
            ? new(string.Join('/', parts[..count]), parts.Length - count == 2 ? parts[count] : "", parts[^1])
            : null;
    }

    public override string ToString() => Namespace == "" ? $"{Resource}/{Name}" : $"{Resource}/{Namespace}/{Name}";

    private static string KindOf(string resource) =>
        Array.Find(Renamed, one => one.Resource == resource).Kind
        ?? OfOpenShift.Select(static one => one.Names[0]).FirstOrDefault(plural => resource == OpenShift + plural)
        ?? string.Join('.', Enumerable.Reverse(resource.Split('/')));
}
