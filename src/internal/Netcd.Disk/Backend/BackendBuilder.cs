using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Netcd.Disk.Backend;

/// <summary>Writes a complete bbolt file that etcd 3.4 accepts, sequentially and without free pages.</summary>
internal static class BackendBuilder
{
    /// <summary>The transaction ID in the newer of the two meta pages. An etcd that writes to the file increments it.</summary>
    public const ulong LastTransactionId = 1;

    private const int FreelistPage = 2;

    /// <summary>The buckets that etcd 3.4 requires.</summary>
    private static readonly string[] RequiredBuckets =
        ["alarm", "auth", "authRoles", "authUsers", "cluster", "key", "lease", "members", "members_removed", "meta"];

    /// <summary>Builds a file in memory with these buckets, the required ones, and this consistent index.</summary>
    public static byte[] Build(IReadOnlyList<BackendBucket> buckets, ulong consistentIndex)
    {
        var output = new ArrayBufferWriter<byte>();
        Write([.. buckets.Select(BucketSource.Of)], consistentIndex, output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Streams a file of any size. Reads the buckets twice, because the meta pages at the start hold the page count.</summary>
    public static void Write(IReadOnlyList<BucketSource> buckets, ulong consistentIndex, IBufferWriter<byte> output)
    {
        var all = WithRequiredBuckets(buckets, consistentIndex);
        var counted = new BoltPageWriter(output: null);
        var root = WriteBuckets(all, counted);
        WriteHeaderPages(output, root, counted.Count);
        WriteBuckets(all, new BoltPageWriter(output));
    }

    /// <summary>Returns all buckets in order, including the required ones, with the consistent index in the meta bucket.</summary>
    public static List<BucketSource> WithRequiredBuckets(IReadOnlyList<BucketSource> buckets, ulong consistentIndex)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(value, consistentIndex);
        var index = (Key: Encoding.ASCII.GetBytes(BoltLayout.ConsistentIndexKey), Value: value);
        var pairs = new List<(byte[] Key, byte[] Value)> { index };
        foreach (var bucket in buckets.Where(bucket => bucket.Name == BoltLayout.MetaBucket))
        {
            bucket.Read((key, other) =>
            {
                if (!key.SequenceEqual(index.Key))
                {
                    pairs.Add((key.ToArray(), other.ToArray()));
                }
            });
        }

        pairs.Sort((left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        var meta = BucketSource.Of(new BackendBucket(BoltLayout.MetaBucket, pairs));

        // bbolt keeps names and keys sorted bytewise.
        return [.. RequiredBuckets.Union(buckets.Select(bucket => bucket.Name)).Order(StringComparer.Ordinal).Select(name =>
            name == BoltLayout.MetaBucket
                ? meta
                : buckets.FirstOrDefault(bucket => bucket.Name == name) ?? BucketSource.Of(new BackendBucket(name, [])))];
    }

    /// <returns>The root page, which holds all buckets.</returns>
    private static ulong WriteBuckets(List<BucketSource> buckets, BoltPageWriter pages)
    {
        var root = new BoltTreeBuilder(pages);
        foreach (var bucket in buckets)
        {
            var tree = new BoltTreeBuilder(pages);
            bucket.Read((key, value) => tree.Add(flags: 0, key, value));
            root.Add(BoltLayout.BucketFlag, Encoding.ASCII.GetBytes(bucket.Name), tree.FinishBucket());
        }

        return root.Finish();
    }

    private static void WriteHeaderPages(IBufferWriter<byte> output, ulong root, ulong pageCount)
    {
        const int Bytes = BoltLayout.HeaderPages * BoltLayout.PageBytes;
        var head = output.GetSpan(Bytes)[..Bytes];
        head.Clear();
        for (ulong transaction = 0; transaction <= LastTransactionId; transaction++)
        {
            WriteMeta(head.Slice((int)transaction * BoltLayout.PageBytes, BoltLayout.PageBytes), transaction, root, pageCount);
        }

        BoltLayout.WritePageHeader(
            head[(FreelistPage * BoltLayout.PageBytes)..], FreelistPage, BoltLayout.FreelistFlag, count: 0, overflow: 0);
        output.Advance(Bytes);
    }

    private static void WriteMeta(Span<byte> page, ulong transaction, ulong root, ulong pageCount)
    {
        BoltLayout.WritePageHeader(page, transaction, BoltLayout.MetaFlag, count: 0, overflow: 0);
        var meta = page[BoltLayout.PageHeaderBytes..];
        BinaryPrimitives.WriteUInt32LittleEndian(meta, BoltLayout.Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], BoltLayout.Version);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[8..], BoltLayout.PageBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], root);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], FreelistPage);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], pageCount);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(
            meta[BoltLayout.MetaChecksummedBytes..], BoltLayout.Checksum(meta[..BoltLayout.MetaChecksummedBytes]));
    }
}
