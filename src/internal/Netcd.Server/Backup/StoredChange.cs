using System.Buffers.Binary;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;
using Netcd.Wire;

namespace Netcd.Server.Backup;

/// <summary>One revision of one key in a database file. The key is empty in the pair that <c>--bump-revision</c> adds.</summary>
public readonly ref struct StoredChange
{
    /// <summary>The length of a revision in the bucket: main revision, <c>_</c>, sub revision. A tombstone has one more byte.</summary>
    public const int RevisionBytes = 17;

    private const int KeyField = 1;
    private const int ValueField = 5;

    /// <summary>Decodes a pair of the bucket of the keys.</summary>
    public StoredChange(ReadOnlySpan<byte> revision, ReadOnlySpan<byte> fields)
    {
        (Revision, IsTombstone) = (RevisionOf(revision), revision.Length > RevisionBytes);
        for (var reader = new ProtoReader(fields); reader.Next();)
        {
            switch (reader.Field)
            {
                case KeyField:
                    Key = reader.Bytes();
                    break;
                case ValueField:
                    ValueBytes = reader.Bytes().Length;
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    public long Revision { get; }

    public bool IsTombstone { get; }

    public ReadOnlySpan<byte> Key { get; }

    public int ValueBytes { get; }

    /// <summary>Visits all changes, oldest first.</summary>
    public static void ReadAll(IReadOnlyList<BucketSource> buckets, Action<StoredChange> visit) =>
        buckets.FirstOrDefault(bucket => bucket.Name == MvccBuckets.Keys)?.Read((key, value) => visit(new StoredChange(key, value)));

    /// <exception cref="MvccFormatException">The bytes are not a revision.</exception>
    public static long RevisionOf(ReadOnlySpan<byte> stored) => stored.Length is RevisionBytes or RevisionBytes + 1
        ? BinaryPrimitives.ReadInt64BigEndian(stored)
        : throw new MvccFormatException($"{Convert.ToHexStringLower(stored)} is not a revision key");
}
