using System.Buffers;
using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Wire;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> that follows a snapshot to a member of the 3.4 dialect, and that <c>snapshot save</c> receives.</summary>
public static class SnapshotBackend
{
    private static readonly byte[] ConsistentIndex = Encoding.ASCII.GetBytes(BackendSchema.ConsistentIndexKey);

    /// <summary>
    /// Writes a <c>db</c> with the snapshot's index as its consistent index. etcd 3.4 could not restart from a lower one.
    /// </summary>
    /// <param name="snapshotIndex">The index of the snapshot.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="revisions">The v3 buckets.</param>
    /// <param name="output">The destination.</param>
    public static void Write(
        ulong snapshotIndex, BackendMembership cluster, IReadOnlyList<BucketSource> revisions, IBufferWriter<byte> output) =>
        BackendCheckpoint.Write(BackendCheckpoint.BucketsOf(snapshotIndex, cluster, revisions), snapshotIndex, output);

    /// <summary>Returns the size of what <see cref="Write"/> writes.</summary>
    public static long Measure(BackendMembership cluster, IReadOnlyList<BucketSource> revisions)
    {
        var pageBytes = BackendBuilder.Measure(BackendCheckpoint.BucketsOf(index: 0, cluster, revisions));
        return pageBytes + BackendChecksums.BytesAfter(pageBytes);
    }

    /// <summary>
    /// Computes etcd's hash of all keys and values in such a file, except the consistent index, which differs between members.
    /// </summary>
    public static uint Hash(BackendMembership cluster, IReadOnlyList<BucketSource> revisions, CancellationToken cancellationToken)
    {
        var crc = 0U;
        foreach (var bucket in
            BackendBuilder.WithRequiredBuckets([.. revisions, .. cluster.ToBuckets().Select(BucketSource.Of)], consistentIndex: 0))
        {
            crc = Crc32C.Update(crc, Encoding.ASCII.GetBytes(bucket.Name));
            bucket.Read((key, value) =>
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (bucket.Name != BackendSchema.MetaBucket || !key.SequenceEqual(ConsistentIndex))
                {
                    crc = Crc32C.Update(Crc32C.Update(crc, key), value);
                }
            });
        }

        return crc;
    }
}
