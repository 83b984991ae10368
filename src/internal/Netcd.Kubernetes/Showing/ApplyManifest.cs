using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>An object in a form that <c>kubectl apply</c> accepts: without what the cluster has assigned to it.</summary>
/// <param name="Yaml">The manifest.</param>
/// <param name="UnknownFields">The paths of the fields that it lacks, because their names are unknown.</param>
public sealed record ApplyManifest(string Yaml, IReadOnlyList<string> UnknownFields)
{
    private static readonly string[] AssignedMetadata =
    [
        "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink",
        "managedFields", "ownerReferences",
    ];

    private static readonly string[] JobUidLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

    /// <summary>Changes the object.</summary>
    public static ApplyManifest Of(KubernetesObject source)
    {
        ArgumentNullException.ThrowIfNull(source);
        var (tree, spec) = (source.Tree, source.Tree["spec"] as JsonObject);
        tree.Remove("status");
        Remove(source.Metadata, AssignedMetadata);
        Remove(source.Metadata?["annotations"], KubernetesObject.LastApplied);
        if (source.Is("v1", "Service") && spec.TextOf("clusterIP") != "None")
        {
            Remove(spec, "clusterIP", "clusterIPs");
        }
        else if (source.Is("batch/v1", "Job") && spec?["manualSelector"]?.ToString() != "true")
        {
            Remove(spec, "selector");
            Remove(source.Metadata?["labels"], JobUidLabels);
            Remove(((spec?["template"] as JsonObject)?["metadata"] as JsonObject)?["labels"], JobUidLabels);
        }

        var unknown = source.UnknownFields.Where(field => field.Parent.Root == tree).ToList();
        var paths = unknown.ConvertAll(static field => $"{field.Parent.GetPath()}.{field.Name}"["$.".Length..]);
        unknown.ForEach(static field => field.Parent.Remove(field.Name));
        return new(KubectlYaml.Write(tree), paths);
    }

    private static void Remove(JsonNode? parent, params string[] names) =>
        Array.ForEach(names, name => (parent as JsonObject)?.Remove(name));
}
