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

    /// <summary>Whether it is a Secret that Kubernetes fills with the token of a service account.</summary>
    public bool IsAccountToken => Is("v1", "Secret") && Tree.TextOf("type") == "kubernetes.io/service-account-token";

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

    internal bool Is(string apiVersion, string kind) => Kind == kind && Tree.TextOf("apiVersion") == apiVersion;
}
