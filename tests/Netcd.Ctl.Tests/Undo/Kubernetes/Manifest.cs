using System.Text;
using Google.Protobuf;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>Builds an object in both encodings of the API server. A field whose name ends in <c>[]</c> is a list of one item.</summary>
internal sealed class Manifest(params (int Number, string Name, object? Value)[] fields)
{
    /// <summary>Its owner, if it has one, is its controller.</summary>
    public static Manifest Of(string uid, string? owner = null, Manifest? spec = null, Manifest? status = null, bool isTerminating = false)
    {
        var reference = owner is null ? null
            : new Manifest((1, "kind", "Thing"), (3, "name", owner), (4, "uid", owner), (6, "controller", true));
        var metadata = new Manifest(
            (5, "uid", uid), (9, "deletionTimestamp", isTerminating ? "now" : null), (13, "ownerReferences[]", reference));
        return new((1, "metadata", metadata), (2, "spec", spec), (3, "status", status));
    }

    public static Manifest Service(string uid, int port) => Of(uid, spec: new((1, "ports[]", new Manifest((5, "nodePort", port)))));

    public static Manifest Claim(string uid, string volume, bool isTerminating = false) =>
        Of(uid, spec: new((3, "volumeName", volume)), isTerminating: isTerminating);

    /// <summary>It is bound to a claim in prod.</summary>
    public static Manifest Volume(string policy, string claim, string claimUid) => Of($"of-{claimUid}", spec: new(
        (4, "claimRef", new Manifest((2, "namespace", "prod"), (3, "name", claim), (4, "uid", claimUid))),
        (5, "persistentVolumeReclaimPolicy", policy)));

    /// <summary>In protobuf, the type tells what the numbers of the fields mean.</summary>
    public byte[] Encode(bool isJson, string apiVersion = "v1", string kind = "Thing") => isJson
        ? Encoding.UTF8.GetBytes($"{{\"apiVersion\":\"example.com/v1\",{ToJson()[1..]}\n")
        :
        [
            .. "k8s\0"u8,
            .. new Manifest((1, "typeMeta", new Manifest((1, "apiVersion", apiVersion), (2, "kind", kind))), (2, "raw", this)).ToProtobuf(),
        ];

    public byte[] Encode(string key, bool isJson)
    {
        var (apiVersion, kind) = key.Split('/')[0] switch
        {
            "deployments" => ("apps/v1", "Deployment"),
            "replicasets" => ("apps/v1", "ReplicaSet"),
            "statefulsets" => ("apps/v1", "StatefulSet"),
            "jobs" => ("batch/v1", "Job"),
            "cronjobs" => ("batch/v1", "CronJob"),
            "leases" => ("coordination.k8s.io/v1", "Lease"),
            "resourceclaims" => ("resource.k8s.io/v1", "ResourceClaim"),
            "namespaces" => ("v1", "Namespace"),
            "configmaps" => ("v1", "ConfigMap"),
            "pods" => ("v1", "Pod"),
            "secrets" => ("v1", "Secret"),
            "services" => ("v1", "Service"),
            "ranges" => ("v1", "RangeAllocation"),
            "persistentvolumes" => ("v1", "PersistentVolume"),
            "persistentvolumeclaims" => ("v1", "PersistentVolumeClaim"),
            _ => ("v1", "Thing"),
        };
        return Encode(isJson, apiVersion, kind);
    }

    private string ToJson() => "{" + string.Join(
        ',',
        from entry in fields
        where entry.Value is not null
        let text = entry.Value switch
        {
            Manifest nested => nested.ToJson(),
            byte[] bytes => $"\"{Convert.ToBase64String(bytes)}\"",
            true => "true",
            int number => $"{number}",
            var other => $"\"{other}\"",
        }
        select entry.Name.EndsWith(']') ? $"\"{entry.Name[..^2]}\":[{text}]" : $"\"{entry.Name}\":{text}") + "}";

    private byte[] ToProtobuf()
    {
        using var buffer = new MemoryStream();
        using var output = new CodedOutputStream(buffer);
        foreach (var (number, _, value) in fields.Where(static entry => entry.Value is not null))
        {
            if (value is int or bool)
            {
                output.WriteTag(number, WireFormat.WireType.Varint);
                output.WriteInt32(value as int? ?? 1);
            }
            else
            {
                output.WriteTag(number, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(
                    (value as Manifest)?.ToProtobuf() ?? value as byte[] ?? Encoding.UTF8.GetBytes($"{value}")));
            }
        }

        output.Flush();
        return buffer.ToArray();
    }
}
