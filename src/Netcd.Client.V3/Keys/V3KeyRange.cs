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

    /// <summary>Returns the keys that are greater than or equal to a key.</summary>
    public static V3KeyRange From(ByteString key) => new(key.IsEmpty ? Zero : key, Zero);

    /// <summary>Returns the keys that start with a prefix, encoded as UTF-8.</summary>
    public static V3KeyRange Prefix(string prefix) => Prefix(ByteString.CopyFromUtf8(prefix));

    /// <summary>Returns the keys that start with a prefix; all keys if it is empty.</summary>
    public static V3KeyRange Prefix(ByteString prefix)
    {
        var end = prefix.Span.TrimEnd(byte.MaxValue).ToArray();
        if (end.Length == 0)
        {
            return From(prefix);
        }

        end[^1]++;
        return new V3KeyRange(prefix, UnsafeByteOperations.UnsafeWrap(end));
    }
}
