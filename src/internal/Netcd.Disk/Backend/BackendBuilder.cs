using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;

namespace Netcd.Disk.Backend;

/// <summary>Writes a complete bbolt file that etcd 3.4 accepts, sequentially and without free pages.</summary>
internal static class BackendBuilder
{
    private const int FreelistPage = 2;
    private const int HeaderBytes = BoltLayout.HeaderPages * BoltLayout.PageBytes;

    /// <summary>The buckets that etcd 3.4 requires.</summary>
    private static readonly string[] RequiredBuckets =
        ["alarm", "auth", "authRoles", "authUsers", "cluster", "key", "lease", "members", "members_removed", "meta"];

    /// <summary>Builds a file in memory with these buckets, the required ones, and this consistent index.</summary>
    public static byte[] Build(IReadOnlyList<BackendBucket> buckets, ulong consistentIndex)
    {
        var output = new ArrayBufferWriter<byte>();
        Write([.. buckets.Select(BucketSource.Of)], consistentIndex, output, hasChecksums: false);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Streams a file of any size. Reads the buckets twice, because the meta pages at the start hold the page count.</summary>
    /// <param name="buckets">The content.</param>
    /// <param name="consistentIndex">The last entry that it includes.</param>
    /// <param name="output">The destination.</param>
    /// <param name="hasChecksums">False for a file whose index may be raised in place.</param>
    public static void Write(IReadOnlyList<BucketSource> buckets, ulong consistentIndex, IBufferWriter<byte> output, bool hasChecksums)
    {
        var all = WithRequiredBuckets(buckets, consistentIndex);
        var counted = new BoltPageWriter(output: null);
        var root = WriteBuckets(all, counted, hasChecksums);
        output.Write(EncodeHeaderPages(root.Page, counted.Count, hasChecksums));
        WriteBuckets(all, new BoltPageWriter(output), hasChecksums);
    }

    /// <summary>Reads the buckets only once, and writes the same file with checksums, but with zeros in place of its header.</summary>
    /// <returns>The header, for the caller to put at the start.</returns>
    public static byte[] WriteWithoutHeader(IReadOnlyList<BucketSource> buckets, ulong consistentIndex, IBufferWriter<byte> output)
    {
        output.Write(new byte[HeaderBytes]);
        var pages = new BoltPageWriter(output);
        var root = WriteBuckets(WithRequiredBuckets(buckets, consistentIndex), pages, hasChecksums: true);
        return EncodeHeaderPages(root.Page, pages.Count, hasChecksums: true);
    }

    /// <summary>Returns the size of the pages that <see cref="Write"/> writes with checksums.</summary>
    public static long Measure(IReadOnlyList<BucketSource> buckets)
    {
        var counted = new BoltPageWriter(output: null);
        WriteBuckets(WithRequiredBuckets(buckets, consistentIndex: 0), counted, hasChecksums: true);
        return (long)counted.Count * BoltLayout.PageBytes;
    }

    /// <summary>Returns all buckets in order, including the required ones, with the consistent index in the meta bucket.</summary>
    public static List<BucketSource> WithRequiredBuckets(IReadOnlyList<BucketSource> buckets, ulong consistentIndex)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(value, consistentIndex);
        var index = (Key: Encoding.ASCII.GetBytes(BackendSchema.ConsistentIndexKey), Value: value);
        var pairs = new List<(byte[] Key, byte[] Value)> { index };
        foreach (var bucket in buckets.Where(bucket => bucket.Name == BackendSchema.MetaBucket))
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
        var meta = BucketSource.Of(new BackendBucket(BackendSchema.MetaBucket, pairs));

        // bbolt keeps names and keys sorted bytewise.
        return [.. RequiredBuckets.Union(buckets.Select(bucket => bucket.Name)).Order(StringComparer.Ordinal).Select(name =>
            name == BackendSchema.MetaBucket
                ? meta
                : buckets.FirstOrDefault(bucket => bucket.Name == name) ?? BucketSource.Of(new BackendBucket(name, [])))];
    }

    /// <summary>Writes buckets, and the tree that holds them.</summary>
    /// <param name="buckets">All buckets in order.</param>
    /// <param name="pages">The destination.</param>
    /// <param name="hasChecksums">Whether each node gets its checksum.</param>
    /// <param name="addKeys">In a commit, adds the subtrees of the keys.</param>
    /// <returns>The root.</returns>
    public static BoltPointer WriteBuckets(
        List<BucketSource> buckets, IBoltPages pages, bool hasChecksums, Action<BoltTreeBuilder>? addKeys = null)
    {
        var root = new BoltTreeBuilder(pages, hasChecksums);
        foreach (var bucket in buckets)
        {
            var tree = new BoltTreeBuilder(pages, hasChecksums);
            if (bucket.Name == BackendSchema.KeyBucket && addKeys is not null)
            {
                addKeys(tree);
            }
            else
            {
                (pages.IsMeasuring ? bucket.Measure ?? bucket.Read : bucket.Read)(tree.Add);
            }

            root.AddBucket(Encoding.ASCII.GetBytes(bucket.Name), tree);
        }

        return root.Finish();
    }

    private static byte[] EncodeHeaderPages(ulong root, ulong pageCount, bool hasChecksums)
    {
        var head = new byte[HeaderBytes];
        for (ulong transaction = 0; transaction <= BoltMeta.NewFileTransaction; transaction++)
        {
            var meta = new BoltMeta(BoltLayout.PageBytes, root, pageCount, transaction)
            {
                FreelistPage = FreelistPage,
                HasSums = hasChecksums,
            };
            meta.Encode().CopyTo(head.AsSpan((int)meta.Offset));
        }

        BoltLayout.WritePageHeader(
            head.AsSpan(FreelistPage * BoltLayout.PageBytes), FreelistPage, BoltLayout.FreelistFlag, count: 0, overflow: 0);
        return head;
    }
}
