using System.Buffers.Binary;

namespace Netcd.Wire.Buckets;

/// <summary>The key of a record in etcd's database: main revision, <c>_</c>, sub revision, and <c>t</c> for a tombstone.</summary>
public readonly record struct RevisionKey(long Main, long Sub, bool IsTombstone)
{
    public const int BytesMax = Bytes + 1;

    private const int Bytes = 17;
    private const byte Separator = (byte)'_';
    private const byte TombstoneMark = (byte)'t';

    /// <summary>Returns null if the bytes are not a revision key.</summary>
    public static RevisionKey? Read(ReadOnlySpan<byte> key)
    {
        var isTombstone = key.Length == BytesMax && key[Bytes] == TombstoneMark;
        if ((key.Length != Bytes && !isTombstone) || key[sizeof(long)] != Separator)
        {
            return null;
        }

        var sub = BinaryPrimitives.ReadInt64BigEndian(key[(sizeof(long) + 1)..]);
        return new RevisionKey(BinaryPrimitives.ReadInt64BigEndian(key), sub, isTombstone);
    }

    /// <param name="target">At least <see cref="BytesMax"/>.</param>
    /// <returns>The part that was written.</returns>
    public ReadOnlySpan<byte> WriteTo(Span<byte> target)
    {
        BinaryPrimitives.WriteInt64BigEndian(target, Main);
        target[sizeof(long)] = Separator;
        BinaryPrimitives.WriteInt64BigEndian(target[(sizeof(long) + 1)..], Sub);
        target[Bytes] = TombstoneMark;
        return target[..(IsTombstone ? BytesMax : Bytes)];
    }
}
