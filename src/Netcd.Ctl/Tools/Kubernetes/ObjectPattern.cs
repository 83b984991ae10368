namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>What one <c>--only</c> means.</summary>
/// <param name="Resource">As <see cref="ObjectKey.Resource"/>.</param>
/// <param name="Namespace">Empty for a cluster-scoped kind; null for all namespaces.</param>
/// <param name="Name">Null for all objects of the kind.</param>
internal sealed record ObjectPattern(string Resource, string? Namespace, string? Name)
{
    /// <summary>Null unless it is exactly one object.</summary>
    public ObjectKey? Key => Namespace is null || Name is null ? null : new(Resource, Namespace, Name);

    /// <summary>The part that the keys of all its objects begin with.</summary>
    public ObjectKey Start => Key ?? new(Resource, Namespace ?? "", Name: "");

    public bool Matches(ObjectKey key) =>
        key.Resource == Resource && key.Namespace == (Namespace ?? key.Namespace) && key.Name == (Name ?? key.Name);

    public override string ToString() =>
        (Name is null ? Start.Kind : $"{Start.Kind}/{Name}") + (Namespace is null or "" ? "" : $" in {Namespace}");
}
