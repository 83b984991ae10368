using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>Tells the objects that a cluster makes by itself. A copy of one is useless, or describes the wrong cluster.</summary>
public static class ClusterMade
{
    public static bool Includes(KubernetesObject one)
    {
        ArgumentNullException.ThrowIfNull(one);
        var labels = one.Metadata?["labels"] as JsonObject;
        return (one.Tree.TextOf("apiVersion").Split('/')[0], one.Kind, one.Namespace, one.Name) switch
        {
            // Their owner would make another password, or an empty volume.
            ("v1", "Secret" or "PersistentVolumeClaim" or "PersistentVolume", _, _) => false,
            ("v1", "ServiceAccount", _, "default") when HasOnlyItsName(one) => true,
            ("v1", "ConfigMap", _, "kube-root-ca.crt") => true,
            ("v1", "ConfigMap", "kube-system", "extension-apiserver-authentication") => true,
            ("v1", "ConfigMap", "kube-public", "cluster-info") => true,
            ("v1" or "discovery.k8s.io", "Service" or "Endpoints" or "EndpointSlice", "default", "kubernetes") => true,
            ("networking.k8s.io", "IPAddress", _, _) or ("networking.k8s.io", "ServiceCIDR", _, "kubernetes") => true,
            ("storage.k8s.io", "VolumeAttachment" or "CSINode", _, _) => true,
            ("apiregistration.k8s.io", _, _, _) when labels?["kube-aggregator.kubernetes.io/automanaged"] is not null => true,
            ("flowcontrol.apiserver.k8s.io", _, _, _) when one.Annotations.TextOf("apf.kubernetes.io/autoupdate-spec") == "true" => true,
            _ => one.HasController,
        };
    }

    private static bool HasOnlyItsName(KubernetesObject one) =>
        one.Tree.All(static part => part.Key is "apiVersion" or "kind" or "metadata")
        && (one.Metadata?["labels"] ?? one.Annotations) is null;
}
