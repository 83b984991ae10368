namespace Netcd.Ctl.Tools.Kubernetes.Objects;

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

    /// <summary>Whether a resource definition or an aggregated API server defines it. Only a group's name has a dot.</summary>
    public bool IsCustom => Resource.Contains('.', StringComparison.Ordinal);

    /// <summary>The resource as kubectl names it.</summary>
    public string Kind => Resource switch
    {
        Services => "services",
        Endpoints => "endpoints",
        "controllers" => "replicationcontrollers",
        "ingress" => "ingresses",
        _ => string.Join('.', Enumerable.Reverse(Resource.Split('/'))),
    };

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
}
