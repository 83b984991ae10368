using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;

namespace Netcd.Client.V3.Keys;

/// <summary>A key or a value: immutable bytes that compare by content. Text converts to it as UTF-8. The default is empty.</summary>
public readonly struct V3Bytes : IEquatable<V3Bytes>
{
    private readonly ByteString? _bytes;

    private V3Bytes(ByteString bytes) => _bytes = bytes;

    /// <summary>The number of bytes.</summary>
    public int Length => Bytes.Length;

    /// <summary>The bytes, without a copy.</summary>
    public ReadOnlyMemory<byte> Memory => Bytes.Memory;

    /// <summary>The bytes, without a copy.</summary>
    public ReadOnlySpan<byte> Span => Bytes.Span;

    internal ByteString Bytes => _bytes ?? ByteString.Empty;

    /// <summary>Encodes text as UTF-8.</summary>
    public static implicit operator V3Bytes(string text) => new(ByteString.CopyFromUtf8(text));

    /// <summary>Copies bytes.</summary>
    public static implicit operator V3Bytes(byte[] bytes) =>
        new(ByteString.CopyFrom(bytes ?? throw new ArgumentNullException(nameof(bytes))));

    /// <summary>Copies bytes.</summary>
    public static implicit operator V3Bytes(ReadOnlyMemory<byte> bytes) => new(ByteString.CopyFrom(bytes.Span));

    /// <summary>Wraps a field of a protocol message.</summary>
    public static implicit operator V3Bytes(ByteString bytes) => new(bytes ?? throw new ArgumentNullException(nameof(bytes)));

    /// <summary>Compares the content.</summary>
    public static bool operator ==(V3Bytes left, V3Bytes right) => left.Equals(right);

    /// <summary>Compares the content.</summary>
    public static bool operator !=(V3Bytes left, V3Bytes right) => !left.Equals(right);

    /// <summary>Serializes a value as JSON.</summary>
    public static V3Bytes FromJson<T>(T value, JsonTypeInfo<T> typeInfo) =>
        new(UnsafeByteOperations.UnsafeWrap(JsonSerializer.SerializeToUtf8Bytes(value, typeInfo)));

    /// <summary>Deserializes the bytes as JSON. A byte order mark, as editors write it, is skipped.</summary>
    /// <exception cref="JsonException">The bytes are not JSON of this type.</exception>
    public T? ParseJson<T>(JsonTypeInfo<T> typeInfo) =>
        JsonSerializer.Deserialize(Span.StartsWith(Encoding.UTF8.Preamble) ? Span[Encoding.UTF8.Preamble.Length..] : Span, typeInfo);

    /// <summary>Decodes the bytes as UTF-8. Invalid sequences become U+FFFD.</summary>
    public override string ToString() => Bytes.ToStringUtf8();

    /// <inheritdoc/>
    public bool Equals(V3Bytes other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is V3Bytes other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Span);
        return hash.ToHashCode();
    }
}
