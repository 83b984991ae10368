using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Nodes;

namespace Netcd.Ctl.Tools.Kubernetes;

internal sealed record OwnerReference(string Kind, string Name, string Uid, bool IsController);

/// <summary>An object as the API server stores it. Of one that is encrypted, compressed or damaged, only the key is known.</summary>
internal sealed class StoredObject
{
    private const string Metadata = "metadata";
    private const string OwnerReferences = "ownerReferences";

    private readonly EncodedValue _value;

    public StoredObject(ObjectKey key, KeyValue pair)
    {
        (Key, Pair, _value) = (key, pair, new EncodedValue(pair.Value.Memory));
        var metadata = Root[Metadata];
        IsReadable = metadata is not null;
        Uid = metadata?["uid"]?.Text ?? "";
        IsTerminating = metadata?["deletionTimestamp"] is not null;
        Owners =
        [
            .. from owner in metadata?.Items(OwnerReferences) ?? []
               select new OwnerReference(
                   owner["kind"]?.Text ?? "", owner["name"]?.Text ?? "", owner["uid"]?.Text ?? "",
                   IsController: owner["controller"]?.Number == 1),
        ];
    }

    public ObjectKey Key { get; }

    public KeyValue Pair { get; }

    public ObjectNode Root => _value.Root;

    public bool IsReadable { get; }

    /// <summary>Why it is not readable, such as "encrypted at rest".</summary>
    public string Problem => EncryptionKey is not null ? "encrypted at rest"
        : _value.Decode(out var problem) is null && problem is not null ? problem
        : "no Kubernetes object";

    public string ApiVersion => _value.ApiVersion;

    public string Uid { get; }

    public bool IsTerminating { get; }

    public IReadOnlyList<OwnerReference> Owners { get; }

    public OwnerReference? Controller => Owners.FirstOrDefault(static owner => owner.IsController);

    /// <inheritdoc cref="EncodedValue.EncryptionKey"/>
    public string? EncryptionKey => _value.EncryptionKey;

    public ObjectNode? Spec => Root["spec"];

    public ObjectNode? Status => Root["status"];

    /// <summary>Whether it is a job or a pod that will not run again.</summary>
    public bool HasFinished => Key.Resource switch
    {
        "pods" => Status?["phase"]?.Text is "Succeeded" or "Failed",
        "jobs" => Status?.Items("conditions").Any(
            static found => found["type"]?.Text is "Complete" or "Failed" or "SuccessCriteriaMet" or "FailureTarget"
                && found["status"]?.Text == "True") == true,
        _ => false,
    };

    /// <summary>Whether it is a service whose endpoints a controller makes.</summary>
    public bool HasSelector => Key.Resource == ObjectKey.Services && Spec?["selector"] is not null;

    /// <summary>Null for an object that is no bound claim.</summary>
    public ObjectKey? Volume =>
        Key.Resource == ObjectKey.Claims && Spec?["volumeName"]?.Text is { Length: > 0 } name ? new(ObjectKey.Volumes, "", name) : null;

    public StoredObject With(ObjectNode root) =>
        new(Key, new KeyValue(Pair) { Value = UnsafeByteOperations.UnsafeWrap(_value.With(root)) });

    /// <summary>Returns it with the owner references of another version; with none for null.</summary>
    public StoredObject WithOwnersOf(StoredObject? other) => Root[Metadata] is { } metadata
        ? With(Root.With(Metadata, metadata.With(OwnerReferences, other?.Root[Metadata]?.Stored(OwnerReferences) ?? [])))
        : this;
}
