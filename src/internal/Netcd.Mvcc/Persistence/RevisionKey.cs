using System.Buffers.Binary;

namespace Netcd.Mvcc.Persistence;

/// <summary>The key of a record in etcd's database: main revision, <c>_</c>, sub revision, and <c>t</c> for a tombstone.</summary>
internal static class RevisionKey
{
    public const int BytesMax = Bytes + 1;

    private const int Bytes = 17;
    private const byte Separator = (byte)'_';
    private const byte TombstoneMark = (byte)'t';

    /// <returns>The number of bytes written.</returns>
    public static int Write(Revision revision, bool isTombstone, Span<byte> target)
    {
        BinaryPrimitives.WriteInt64BigEndian(target, revision.Main);
        target[sizeof(long)] = Separator;
        BinaryPrimitives.WriteInt64BigEndian(target[(sizeof(long) + 1)..], revision.Sub);
        if (!isTombstone)
        {
            return Bytes;
        }

        target[Bytes] = TombstoneMark;
        return BytesMax;
    }

    /// <exception cref="MvccFormatException">The bytes are not a revision key.</exception>
    public static Revision Read(ReadOnlySpan<byte> key, out bool isTombstone)
    {
        isTombstone = key.Length == BytesMax && key[Bytes] == TombstoneMark;
        return (key.Length == Bytes || isTombstone) && key[sizeof(long)] == Separator
            ? new Revision(BinaryPrimitives.ReadInt64BigEndian(key), BinaryPrimitives.ReadInt64BigEndian(key[(sizeof(long) + 1)..]))
            : throw new MvccFormatException($"{Convert.ToHexStringLower(key)} is not a revision key");
    }
}
