using System.Buffers.Binary;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.Backup;

/// <summary>Implements <c>--bump-revision</c> with <c>--mark-compacted</c>: revisions never go back, and watchers list again.</summary>
internal static class RevisionBump
{
    /// <summary>Adds etcdutl's empty pair at the new revision, and a compaction there.</summary>
    /// <returns>Null if that leaves no revision for later writes.</returns>
    public static IReadOnlyList<BucketSource>? Apply(IReadOnlyList<BucketSource> buckets, ulong bump)
    {
        var revision = StoredBuckets.ReadRevision(buckets);
        if (bump >= (ulong)(long.MaxValue - revision))
        {
            return null;
        }

        var stored = new byte[StoredChange.RevisionBytes];
        BinaryPrimitives.WriteInt64BigEndian(stored, revision + (long)bump);
        stored[sizeof(long)] = (byte)'_';
        return
        [
            .. buckets.Select(bucket => bucket.Name switch
            {
                MvccBuckets.Keys => bucket.With(stored, []),
                MvccBuckets.Meta => bucket.With("scheduledCompactRev"u8.ToArray(), stored),
                _ => bucket,
            }),
        ];
    }
}
