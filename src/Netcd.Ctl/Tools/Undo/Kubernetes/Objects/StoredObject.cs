using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Tools.Undo.Kubernetes.Objects;

internal sealed record OwnerReference(string Kind, string Name, string Uid, bool IsController);

/// <summary>An object as the API server stores it. Of one that is encrypted at rest, or in CBOR, only the key is known.</summary>
internal sealed class StoredObject
{
    private const int HeaderBytesMax = 512;

    public static readonly Field StatusField = new(3, "status");

    private static readonly Field Raw = new(2, "raw"); // Of runtime.Unknown, which follows the magic number.
    private static readonly Field Metadata = new(1, "metadata");
    private static readonly Field OwnerReferences = new(13, "ownerReferences");

    private readonly ProtobufNode? _envelope;

    public StoredObject(ObjectKey key, KeyValue pair)
    {
        (Key, Pair) = (key, pair);
        var value = pair.Value.Memory;
        _envelope = value.Span.StartsWith(Magic) ? new ProtobufNode(value[Magic.Length..]) : null;
        Root = value.Span is [(byte)'{', ..] ? new JsonTextNode(value) : _envelope?[Raw] ?? new ProtobufNode(default);
        var metadata = Root[Metadata];
        IsReadable = metadata is not null;
        Uid = metadata?[new(5, "uid")]?.Text ?? "";
        IsTerminating = metadata?[new(9, "deletionTimestamp")] is not null;
        Owners =
        [
            .. from owner in metadata?.Items(OwnerReferences) ?? []
               select new OwnerReference(
                   owner[new(1, "kind")]?.Text ?? "", owner[new(3, "name")]?.Text ?? "", owner[new(4, "uid")]?.Text ?? "",
                   IsController: owner[new(6, "controller")]?.Number == 1),
        ];
    }

    public ObjectKey Key { get; }

    public KeyValue Pair { get; }

    public ObjectNode Root { get; }

    public bool IsReadable { get; }

    public string Uid { get; }

    public bool IsTerminating { get; }

    public IReadOnlyList<OwnerReference> Owners { get; }

    public OwnerReference? Controller => Owners.FirstOrDefault(static owner => owner.IsController);

    /// <summary>The provider and the key, such as <c>aesgcm:v1:key1</c>, which stand in clear text before an encrypted value.</summary>
    public string? EncryptionKey => Pair.Value.Span.StartsWith(Encrypted)
        ? string.Join(':', Encoding.UTF8.GetString(Pair.Value.Span[..Math.Min(Pair.Value.Length, HeaderBytesMax)]).Split(':')[2..].Take(3))
        : null;

    public ObjectNode? Spec => Root[new(2, "spec")];

    public ObjectNode? Status => Root[StatusField];

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    private static ReadOnlySpan<byte> Encrypted => "k8s:enc:"u8;

    public StoredObject With(ObjectNode root) => new(Key, new KeyValue(Pair)
    {
        Value = ByteString.CopyFrom(_envelope is null ? root.Encoded.Span : [.. Magic, .. _envelope.With(Raw, root).Encoded.Span]),
    });

    /// <summary>Returns it with the owner references of another version; with none for null.</summary>
    public StoredObject WithOwnersOf(StoredObject? other) => Root[Metadata] is { } metadata
        ? With(Root.With(Metadata, metadata.With(OwnerReferences, other?.Root[Metadata]?.Stored(OwnerReferences) ?? [])))
        : this;
}
