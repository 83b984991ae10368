using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Backup.Archive;

/// <summary>The hashes that a member records, and that a replay must arrive at. None is 0.</summary>
internal static class StateHashes
{
    private const int RevisionsPerRead = 1000;

    private static readonly KeyRange AllKeys = new(new byte[] { 0 }, new byte[] { 0 });

    /// <summary>Returns the immutable trees of the v2 keys and users.</summary>
    public static StoreNode[] V2RootsOf(V2StoreReader store) =>
        [.. new[] { store.Peek(KeySpaces.Client), store.Peek(KeySpaces.Auth) }.OfType<StoreNode>()];

    /// <summary>Hashes both stores, without what members may differ in: the salts of passwords and the remaining TTLs of leases.</summary>
    public static ulong OfState(StoreNode[] v2Roots, IReadOnlyList<BucketSource> buckets, CancellationToken cancellationToken) =>
        OfStateWhile(v2Roots, visit => Read(buckets, MvccBuckets.Keys, visit), buckets, cancellationToken);

    /// <summary>The same for a caller that reads the bucket of the keys anyway, and passes each of its pairs to a visitor.</summary>
    public static ulong OfStateWhile(
        StoreNode[] v2Roots, Action<PairVisitor> readKeys, IReadOnlyList<BucketSource> buckets, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var pending = new Stack<StoreNode>(v2Roots.SelectMany(static root => root.Children));
        while (pending.TryPop(out var node))
        {
            Add(hash, node.Path.Span);
            Add(hash, node.Value.AsSpan());
            Add(hash, node.ExpirationNs);
            Add(hash, (long)node.ModifiedIndex);
            foreach (var child in node.Children)
            {
                pending.Push(child);
            }
        }

        readKeys(VisitorOf(hasValues: true));
        foreach (var name in (string[])[MvccBuckets.Leases, MvccBuckets.Auth, MvccBuckets.Users, MvccBuckets.Roles])
        {
            Read(buckets, name, VisitorOf(hasValues: name is not (MvccBuckets.Leases or MvccBuckets.Users)));
        }

        return Finish(hash);

        PairVisitor VisitorOf(bool hasValues) => (key, value) =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            Add(hash, key);
            Add(hash, hasValues ? value : default);
        };
    }

    /// <summary>Hashes the v3 changes between two points. Returns 0 if some are compacted, or a revision is unknown.</summary>
    /// <remarks>A value counts only with its length: reading it again could cost the member a read from disk.</remarks>
    public static ulong OfChanges(MvccReader store, ArchivePoint previous, ArchivePoint last)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var next = previous.Revision + 1; next <= last.Revision;)
        {
            var count = (int)Math.Min(RevisionsPerRead, last.Revision - next + 1);
            if (previous.Revision == 0 || store.ReadChanges(AllKeys, next, count, withPrevious: false) is not { } batch
                || batch.Next <= next || store.CompactedRevision > previous.Revision)
            {
                return 0;
            }

            foreach (var (record, _) in batch.Changes.Where(change => change.Record.Revision.Main <= last.Revision))
            {
                var fields = record.Header;
                Add(hash, fields.Key);
                Add(hash, record.Revision.Main, fields.CreateRevision, fields.Version, fields.Lease, record.StoredBytes);
            }

            next = batch.Next;
        }

        return last.Revision == 0 ? 0 : Finish(hash);
    }

    private static void Read(IReadOnlyList<BucketSource> buckets, string name, PairVisitor visit) =>
        buckets.FirstOrDefault(bucket => bucket.Name == name)?.Read(visit);

    private static void Add(IncrementalHash hash, ReadOnlySpan<byte> data)
    {
        Add(hash, (long)data.Length);
        hash.AppendData(data);
    }

    private static void Add(IncrementalHash hash, params ReadOnlySpan<long> numbers)
    {
        Span<byte> bytes = stackalloc byte[numbers.Length * sizeof(long)];
        for (var i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes[(i * sizeof(long))..], numbers[i]);
        }

        hash.AppendData(bytes);
    }

    private static ulong Finish(IncrementalHash hash) => BinaryPrimitives.ReadUInt64LittleEndian(hash.GetHashAndReset()) | 1;
}
