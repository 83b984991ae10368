using System.Buffers;
using System.Text;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> that is sent after a snapshot to members of the 3.4 dialect, and replaces their own.</summary>
public static class SnapshotBackend
{
    private static readonly byte[] ConsistentIndex = Encoding.ASCII.GetBytes(BoltLayout.ConsistentIndexKey);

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

    /// <summary>Writes the file for <c>etcdctl snapshot save</c>, which has every write up to <paramref name="index"/>.</summary>
    public static void WriteBackup(
        ulong index, BackendMembership cluster, IReadOnlyList<BucketSource> revisions, IBufferWriter<byte> output) =>
        BackendCheckpoint.Write(BackendCheckpoint.BucketsOf(index, cluster, revisions, isCurrent: true), index, output);

    /// <summary>
    /// Computes etcd's hash of all keys and values in such a file, except the consistent index, which differs between members.
    /// </summary>
    public static uint Hash(BackendMembership cluster, IReadOnlyList<BucketSource> revisions)
    {
        var crc = 0U;
        foreach (var bucket in
            BackendBuilder.WithRequiredBuckets([.. revisions, .. cluster.ToBuckets().Select(BucketSource.Of)], consistentIndex: 0))
        {
            crc = Crc32C.Update(crc, Encoding.ASCII.GetBytes(bucket.Name));
            bucket.Read((key, value) =>
            {
                if (bucket.Name != BoltLayout.MetaBucket || !key.SequenceEqual(ConsistentIndex))
                {
                    crc = Crc32C.Update(Crc32C.Update(crc, key), value);
                }
            });
        }

        return crc;
    }
}
