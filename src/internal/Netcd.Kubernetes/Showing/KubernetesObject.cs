using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>A decoded object, as a tree that its owner may change.</summary>
public sealed class KubernetesObject
{
    internal const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>The deployment controller writes it together with the status.</summary>
    private const string RolloutRevision = "deployment.kubernetes.io/revision";

    internal KubernetesObject(JsonObject tree, IReadOnlyList<(JsonObject Parent, string Name)> unknownFields) =>
        (Tree, UnknownFields) = (tree, unknownFields);

    public JsonObject Tree { get; }

    public string Kind => Tree.TextOf("kind");

    /// <summary>Empty if it is cluster-scoped.</summary>
    public string Namespace => Metadata.TextOf("namespace");

    /// <summary>Empty for the API server's own records, which it does not serve.</summary>
    public string Name => Metadata.TextOf("name");

    /// <summary>Whether it is a Secret that Kubernetes fills with the token of a service account.</summary>
    public bool IsAccountToken => Is("v1", "Secret") && Tree.TextOf("type") == "kubernetes.io/service-account-token";

    /// <summary>Whether a controller maintains it, so that its changes follow from those of another object.</summary>
    public bool HasController => (Metadata?["ownerReferences"] as JsonArray ?? [])
        .Any(static owner => (owner as JsonObject)?["controller"]?.ToString() == "true");

    /// <summary>Whether it is the Endpoints of a service with a selector, or an address of a service. Neither names an owner.</summary>
    public bool FollowsService => Kind == "IPAddress"
        ? Labels.GetValueOrDefault("ipaddress.kubernetes.io/managed-by") == "ipallocator.k8s.io"
        : Is("v1", "Endpoints") && Metadata?["managedFields"] is JsonArray { Count: > 0 } managers
            && managers.All(static entry => (entry as JsonObject).TextOf("manager") is "kube-controller-manager" or "k3s");

    public IReadOnlyDictionary<string, string> Labels => Metadata?["labels"] is JsonObject labels
        ? labels.ToDictionary(static label => label.Key, label => labels.TextOf(label.Key))
        : [];

    /// <summary>The unpacked Helm release that it stores; null if it is none.</summary>
    internal JsonObject? Release => field ??= HelmRelease.IsIn(this) ? HelmRelease.Unpack(this) : null;

    internal JsonObject? Metadata => Tree["metadata"] as JsonObject;

    internal JsonObject? Annotations => Metadata?["annotations"] as JsonObject;

    internal IReadOnlyList<(JsonObject Parent, string Name)> UnknownFields { get; }

    /// <summary>Returns what <c>kubectl get -o yaml</c> prints.</summary>
    /// <param name="revision">The key's mod revision, which the API server does not store in the value.</param>
    /// <param name="withManagedFields">As kubectl's <c>--show-managed-fields</c>.</param>
    public string ToYaml(long revision, bool withManagedFields)
    {
        Metadata?["resourceVersion"] = revision.ToString(CultureInfo.InvariantCulture);
        if (!withManagedFields)
        {
            Metadata?.Remove("managedFields");
        }

        return KubectlYaml.Write(Tree);
    }

    /// <summary>Returns the Helm release that it stores, as comments; nothing if it is none.</summary>
    public IEnumerable<string> DescribeRelease() => Release is null ? [] : KubectlYaml.Write(Release).Split('\n')[..^1]
        .Select(static line => $"#   {line}".TrimEnd()).Prepend("# The Helm release, unpacked:");

    /// <summary>Whether two versions are equal, except for what the cluster reports in them.</summary>
    public bool DiffersOnlyInStatus(KubernetesObject other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return JsonNode.DeepEquals(ToIntent(), other.ToIntent());
    }

    public bool HasStatusOf(KubernetesObject other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return JsonNode.DeepEquals(Tree["status"], other.Tree["status"]) && JsonNode.DeepEquals(Annotations, other.Annotations);
    }

    /// <summary>Returns a copy of the tree without the status, and without the metadata that changes with any write.</summary>
    internal JsonObject ToIntent()
    {
        var tree = Tree.DeepClone().AsObject();
        tree.Remove("status");
        if (tree["metadata"] is JsonObject metadata)
        {
            metadata.Remove("managedFields");
            metadata.Remove("generation");
            if (metadata["annotations"] is JsonObject annotations && annotations.Remove(RolloutRevision) && annotations.Count == 0)
            {
                metadata.Remove("annotations");
            }
        }

        return tree;
    }

    internal bool Is(string apiVersion, string kind) => Kind == kind && Tree.TextOf("apiVersion") == apiVersion;
}
