using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>An object in a form that <c>kubectl apply</c> accepts: without what the cluster has assigned to it.</summary>
/// <param name="Yaml">The manifest.</param>
/// <param name="UnknownFields">The paths of the fields whose names are unknown. With any, the manifest cannot be applied.</param>
/// <param name="IsLarge">Whether it exceeds the annotation in which <c>kubectl apply</c> keeps a copy.</param>
public sealed record ApplyManifest(string Yaml, IReadOnlyList<string> UnknownFields, bool IsLarge)
{
    /// <summary>A little less than the 256 KiB that all annotations of an object may have.</summary>
    private const int AnnotationBytesMax = 250_000;

    private const string BoundByController = "pv.kubernetes.io/bound-by-controller";

    private static readonly string[] AssignedMetadata =
    [
        "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink",
        "managedFields", "ownerReferences",
    ];

    private static readonly string[] JobUidLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

    /// <summary>With these, a claim counts as bound, or gets a new volume while its old one waits for it.</summary>
    private static readonly string[] BindingAnnotations =
    [
        BoundByController, "pv.kubernetes.io/bind-completed", "volume.kubernetes.io/selected-node",
        "volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner",
    ];

    /// <summary>Changes the object.</summary>
    /// <param name="source">The object.</param>
    /// <param name="isVolumeWritten">Tells by its name whether a volume is applied together with the object.</param>
    public static ApplyManifest Of(KubernetesObject source, Func<string, bool> isVolumeWritten)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(isVolumeWritten);
        var tree = source.Tree;
        RemoveAssigned(source, tree["spec"] as JsonObject, isVolumeWritten);
        tree.Remove("status");
        Remove(source.Metadata, AssignedMetadata);
        Remove(source.Annotations, KubernetesObject.LastApplied);

        var unknown = source.UnknownFields.Where(field => field.Parent.Root == tree).ToLookup(IsEmptyClusterName);
        unknown[true].ToList().ForEach(static field => field.Parent.Remove(field.Name));
        return new(
            KubectlYaml.Write(tree), [.. unknown[false].Select(static field => $"{field.Parent.GetPath()}.{field.Name}"["$.".Length..])],
            IsLarge: tree.ToJsonString().Length + (source.Annotations?.ToJsonString().Length ?? 0) > AnnotationBytesMax);
    }

    private static void RemoveAssigned(KubernetesObject source, JsonObject? spec, Func<string, bool> isVolumeWritten)
    {
        switch (source.Tree.TextOf("apiVersion"), source.Kind)
        {
            case ("v1", "Service") when spec.TextOf("clusterIP") != "None":
                Remove(spec, "clusterIP", "clusterIPs");
                break;
            case ("batch/v1", "Job") when (spec?["manualSelector"]?.ToString()) != "true":
                Remove(spec, "selector");
                Remove(source.Metadata?["labels"], JobUidLabels);
                Remove(((spec?["template"] as JsonObject)?["metadata"] as JsonObject)?["labels"], JobUidLabels);
                break;
            case ("v1", "PersistentVolume"):
                // Kubernetes releases a volume whose claim has another UID, and any other policy then deletes the data.
                spec?["persistentVolumeReclaimPolicy"] = "Retain";
                Remove(spec?["claimRef"], "uid", "resourceVersion");
                Remove(source.Annotations, BoundByController);
                break;
            case ("v1", "PersistentVolumeClaim"):
                // A volume that the claim's author has named stays, since any other could hold somebody else's data.
                if (source.Annotations?[BoundByController] is not null && !isVolumeWritten(spec.TextOf("volumeName")))
                {
                    Remove(spec, "volumeName");
                }

                Remove(source.Annotations, BindingAnnotations);
                break;
            case ("v1", "Secret") when source.IsAccountToken:
                // Kubernetes deletes a token that has the UID of another account, and fills in one that is empty.
                Remove(source.Annotations, "kubernetes.io/service-account.uid");
                Remove(source.Tree["data"], "token", "ca.crt", "namespace");
                break;
            case ("v1", "Pod"):
                // No pod can be created with the containers of "kubectl debug", and one whose node is missing is deleted.
                Remove(spec, IsNodeOfScheduler(source) ? ["ephemeralContainers", "nodeName"] : ["ephemeralContainers"]);
                break;
        }
    }

    /// <summary>The scheduler's choice is the one field that has no manager.</summary>
    private static bool IsNodeOfScheduler(KubernetesObject pod) => pod.Metadata?["managedFields"] is JsonArray managers
        && !managers.Any(static manager => (((manager as JsonObject)?["fieldsV1"] as JsonObject)?["f:spec"] as JsonObject)
            ?.ContainsKey("f:nodeName") == true);

    /// <summary>Until Kubernetes 1.24, all metadata was stored with this unused field, and an object that never changes keeps it.</summary>
    private static bool IsEmptyClusterName((JsonObject Parent, string Name) field) =>
        field.Name == "field 15" && field.Parent[field.Name]?.ToString() == ""
        && field.Parent.GetPath().EndsWith(".metadata", StringComparison.Ordinal);

    private static void Remove(JsonNode? parent, params string[] names) =>
        Array.ForEach(names, name => (parent as JsonObject)?.Remove(name));
}
