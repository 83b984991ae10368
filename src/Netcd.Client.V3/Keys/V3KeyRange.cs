using Google.Protobuf;

namespace Netcd.Client.V3.Keys;

/// <summary>The keys from <paramref name="Key"/> up to, and not including, <paramref name="End"/>.</summary>
/// <param name="Key">The first key.</param>
/// <param name="End">Empty for the single key; one zero byte for no upper bound.</param>
public readonly record struct V3KeyRange(ByteString Key, ByteString End)
{
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    /// <summary>All keys.</summary>
    public static V3KeyRange All => new(Zero, Zero);

    /// <summary>Returns the range of a single key.</summary>
    public static implicit operator V3KeyRange(string key) => Of(key);

    /// <summary>Returns the range of a single key.</summary>
    public static implicit operator V3KeyRange(byte[] key) => Of(key);

    /// <summary>Returns the range of a single key.</summary>
    public static implicit operator V3KeyRange(V3Bytes key) => Of(key);

    /// <summary>Returns the range of a single key.</summary>
    public static V3KeyRange Of(V3Bytes key) => new(key.Bytes, ByteString.Empty);

    /// <summary>Returns the keys that are greater than or equal to a key.</summary>
    public static V3KeyRange From(V3Bytes key) => new(key.Length == 0 ? Zero : key.Bytes, Zero);

    /// <summary>Returns the keys from one key up to, and not including, another.</summary>
    /// <exception cref="ArgumentException">The end is empty or one zero byte. The protocol gives both another meaning.</exception>
    public static V3KeyRange Between(V3Bytes key, V3Bytes end) => end.Span is [] or [0]
        ? throw new ArgumentException("No key lies before this end; use Of for one key, or From for no upper bound.", nameof(end))
        : From(key) with { End = end.Bytes };

    /// <summary>Returns the keys that start with a prefix; all keys if it is empty.</summary>
    public static V3KeyRange Prefix(V3Bytes prefix)
    {
        var end = prefix.Span.TrimEnd(byte.MaxValue).ToArray();
        if (end.Length == 0)
        {
            return From(prefix);
        }

        end[^1]++;
        return new V3KeyRange(prefix.Bytes, UnsafeByteOperations.UnsafeWrap(end));
    }
}
