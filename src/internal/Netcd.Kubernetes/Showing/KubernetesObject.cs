using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>A decoded object, as a tree that its owner may change.</summary>
public sealed class KubernetesObject
{
    internal const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    internal KubernetesObject(JsonObject tree, IReadOnlyList<(JsonObject Parent, string Name)> unknownFields) =>
        (Tree, UnknownFields) = (tree, unknownFields);

    public JsonObject Tree { get; }

    public string Kind => Tree.TextOf("kind");

    /// <summary>Empty if it is cluster-scoped.</summary>
    public string Namespace => Metadata.TextOf("namespace");

    /// <summary>Empty for the API server's own records, which it does not serve.</summary>
    public string Name => Metadata.TextOf("name");

    /// <summary>Whether a controller has made it, and would make it again. Each new namespace gets the last two at once.</summary>
    public bool IsMadeByCluster =>
        (Metadata?["ownerReferences"] as JsonArray ?? []).Any(static owner => (owner as JsonObject)?["controller"]?.ToString() == "true")
        || (Is("v1", "ConfigMap") && Name == "kube-root-ca.crt")
        || (Is("v1", "ServiceAccount") && Name == "default" && HasOnlyItsName);

    internal JsonObject? Metadata => Tree["metadata"] as JsonObject;

    internal IReadOnlyList<(JsonObject Parent, string Name)> UnknownFields { get; }

    private bool HasOnlyItsName => Tree.All(static part => part.Key is "apiVersion" or "kind" or "metadata")
        && (Metadata?["labels"] ?? Metadata?["annotations"]) is null;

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

    internal bool Is(string apiVersion, string kind) => Kind == kind && Tree.TextOf("apiVersion") == apiVersion;
}
