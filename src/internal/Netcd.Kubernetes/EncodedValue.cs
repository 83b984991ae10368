using System.Formats.Cbor;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;
using Netcd.Kubernetes.Nodes;
using Netcd.Kubernetes.Schema;
using Netcd.Kubernetes.Showing;
using Netcd.Wire;

namespace Netcd.Kubernetes;

/// <summary>A value that an API server may have stored: in protobuf, JSON or CBOR, or encrypted, or compressed.</summary>
public sealed class EncodedValue
{
    private const int HeaderBytesMax = 512;

    // The fields of runtime.Unknown, the envelope that follows the magic number.
    private const int TypeField = 1;
    private const int RawField = 2;
    private const int EncodingField = 3;

    private readonly ReadOnlyMemory<byte> _value;
    private readonly ProtobufNode? _envelope;
    private readonly bool _isFramed;
    private readonly string? _frameProblem;

    public EncodedValue(ReadOnlyMemory<byte> value)
    {
        _isFramed = CompressionFrame.IsFrame(value.Span);
        _value = _isFramed ? CompressionFrame.Unpack(value, out _frameProblem) : value;
        _envelope = _value.Span.StartsWith(Magic) ? new ProtobufNode(_value[Magic.Length..]) : null;
    }

    /// <summary>The value without the API server's compression.</summary>
    public ReadOnlyMemory<byte> Content => _value;

    /// <summary>The fields, which are read on demand. It has none if the value is unreadable.</summary>
    public ObjectNode Root => field ??= ReadRoot();

    /// <summary>Empty if the value is unreadable.</summary>
    public string ApiVersion => (_envelope is null ? Root["apiVersion"] : _envelope[TypeField]?[1])?.Text ?? "";

    /// <summary>The provider and the key, such as <c>aesgcm:v1:key1</c>, which stand in clear text before an encrypted value.</summary>
    public string? EncryptionKey => EncryptionKeyOf(_value.Span);

    /// <summary>Whether it begins as only the values of an API server do.</summary>
    public bool HasMark => _isFramed || _envelope is not null || EncryptionKey is not null;

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    private string Kind => _envelope?[TypeField]?[2]?.Text ?? "";

    private ApiType ProtobufType => ApiType.Find($"{ApiVersion}.{Kind}") ?? ApiType.AnyKind;

    private string? Compression => _value.Span switch
    {
        [0x1f, 0x8b, 0x08, ..] => "gzip",
        [0x28, 0xb5, 0x2f, 0xfd, ..] => "zstd",
        _ => _envelope?[EncodingField]?.Text is { Length: > 0 } encoding ? encoding : null,
    };

    /// <summary>Whether an API server would begin its JSON so. If that text is damaged, it may still be a Secret.</summary>
    private bool BeginsAsJsonObject => _value.Span.StartsWith("{\"kind\":\""u8) || _value.Span.StartsWith("{\"apiVersion\":\""u8);

    /// <inheritdoc cref="EncryptionKey"/>
    public static string? EncryptionKeyOf(ReadOnlySpan<byte> value) => value.StartsWith("k8s:enc:"u8)
        ? string.Join(':', Encoding.UTF8.GetString(value[..Math.Min(value.Length, HeaderBytesMax)]).Split(':')[2..].Take(3))
        : null;

    /// <summary>Returns the value with another <see cref="Root"/>. It is uncompressed, and JSON in place of CBOR.</summary>
    public byte[] With(ObjectNode root)
    {
        ArgumentNullException.ThrowIfNull(root);
        return _envelope is null ? root.Encoded.ToArray() : [.. Magic, .. _envelope.With(RawField, root).Encoded.Span];
    }

    /// <summary>Decodes the whole value. Returns null if it is no object, or if there is a problem.</summary>
    /// <param name="problem">Says why an object cannot be shown, such as "compressed with gzip"; null if there is no problem.</param>
    public KubernetesObject? Decode(out string? problem)
    {
        problem = EncryptionKey is { } key ? $"encrypted at rest with {key}"
            : Compression is { } way ? $"compressed with {way}"
            : _frameProblem;
        try
        {
            return problem is not null ? null : _envelope is not null ? DecodeProtobuf() : DecodeJson(new DecodeBudget());
        }
        catch (DecodeLimitException limit)
        {
            problem = IsMeantAsObject() ? limit.Message : null;
        }
        catch (Exception damage) when (IsDamage(damage))
        {
            var format = _envelope is not null ? $"protobuf: {damage.Message}" : CborTranscoder.IsCbor(_value.Span) ? "CBOR" : "JSON";
            problem = IsMeantAsObject() ? $"damaged: invalid {format}" : null; // The other messages may quote the value.
        }

        return null;

        bool IsMeantAsObject() => _value.Span is not [(byte)'{', ..] || BeginsAsJsonObject;
    }

    private static bool IsDamage(Exception failure) =>
        failure is WireFormatException or JsonException or CborContentException or InvalidOperationException or OverflowException;

    private KubernetesObject DecodeProtobuf()
    {
        for (var reader = new ProtoReader(_envelope!.Encoded.Span); reader.Next();) // The caller has checked it.
        {
            reader.Skip(); // The node takes a malformed message for an empty one.
        }

        if (Kind == "" || _envelope[RawField] is not { } raw)
        {
            throw new WireFormatException("the envelope lacks the kind or the object");
        }

        var tree = new JsonObject { ["apiVersion"] = ApiVersion, ["kind"] = Kind };
        var decoder = new ProtobufDecoder();
        decoder.Fill(tree, ProtobufType, raw.Encoded, depth: 1);
        StableVersion.Apply(tree, ProtobufType);
        var claims = Kind == "StatefulSet" ? (tree["spec"] as JsonObject)?["volumeClaimTemplates"] as JsonArray : null;
        foreach (var claim in claims?.OfType<JsonObject>() ?? []) // The API server adds their type, which protobuf lacks, when it reads.
        {
            (claim["apiVersion"], claim["kind"]) = ("v1", "PersistentVolumeClaim");
        }

        return new KubernetesObject(tree, decoder.UnknownFields);
    }

    private KubernetesObject? DecodeJson(DecodeBudget budget) =>
        (CborTranscoder.IsCbor(_value.Span) || (_value.Span is [(byte)'{', ..] && _value.Span.IndexOf("\"apiVersion\""u8) > 0))
        && JsonDecoder.Decode(_value, budget, depth: 0) is JsonObject tree && tree["metadata"] is JsonObject
        && tree.TextOf("apiVersion") != "" && tree.TextOf("kind") != ""
            ? new KubernetesObject(DefinitionUpgrade.Apply(tree, budget), unknownFields: [])
            : null;

    private ObjectNode ReadRoot()
    {
        try
        {
            return CborTranscoder.IsCbor(_value.Span) ? new JsonTextNode(CborTranscoder.ToJson(_value))
                : _value.Span is [(byte)'{', ..] ? new JsonTextNode(_value)
                : Compression is null && _envelope?[RawField] is { } raw ? new ProtobufNode(raw.Encoded, ProtobufType)
                : new ProtobufNode(default);
        }
        catch (Exception problem) when (problem is DecodeLimitException || IsDamage(problem))
        {
            return new ProtobufNode(default);
        }
    }
}
