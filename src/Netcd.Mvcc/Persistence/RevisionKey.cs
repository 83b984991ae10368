using System.Buffers.Binary;

namespace Netcd.Mvcc.Persistence;

/// <summary>The key of a change in etcd's database: main revision, <c>_</c>, sub revision, and <c>t</c> if the key ended.</summary>
internal static class RevisionKey
{
    public const int BytesMax = Bytes + 1;

    private const int Bytes = 17;
    private const byte Separator = (byte)'_';
    private const byte DeletionMark = (byte)'t';

    /// <returns>How many bytes it has.</returns>
    public static int Write(Revision revision, bool isDeletion, Span<byte> target)
    {
        BinaryPrimitives.WriteInt64BigEndian(target, revision.Main);
        target[sizeof(long)] = Separator;
        BinaryPrimitives.WriteInt64BigEndian(target[(sizeof(long) + 1)..], revision.Sub);
        if (!isDeletion)
        {
            return Bytes;
        }

        target[Bytes] = DeletionMark;
        return BytesMax;
    }

    /// <exception cref="StoredFormatException">The bytes are not the key of a change.</exception>
    public static Revision Read(ReadOnlySpan<byte> key, out bool isDeletion)
    {
        isDeletion = key.Length == BytesMax && key[Bytes] == DeletionMark;
        return (key.Length == Bytes || isDeletion) && key[sizeof(long)] == Separator
            ? new Revision(BinaryPrimitives.ReadInt64BigEndian(key), BinaryPrimitives.ReadInt64BigEndian(key[(sizeof(long) + 1)..]))
            : throw new StoredFormatException($"{Convert.ToHexStringLower(key)} is no revision");
    }
}
