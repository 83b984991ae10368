using System.Buffers;
using System.Text;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> that travels behind a snapshot to members of the 3.4 dialect, in place of their own.</summary>
public static class SnapshotBackend
{
    private static readonly byte[] ConsistentIndex = Encoding.ASCII.GetBytes(BoltLayout.ConsistentIndexKey);

    /// <summary>Writes one whose consistent index is the snapshot's: with a lower one, etcd 3.4 could not restart from it.</summary>
    /// <param name="snapshotIndex">The index of the snapshot.</param>
    /// <param name="cluster">As it is in the snapshot.</param>
    /// <param name="revisions">The buckets of the v3 API.</param>
    /// <param name="output">Takes it.</param>
    public static void Write(
        ulong snapshotIndex, BackendCluster cluster, IReadOnlyList<BucketSource> revisions, IBufferWriter<byte> output) =>
        BackendCheckpoint.Write(BackendCheckpoint.BucketsOf(snapshotIndex, cluster, revisions), snapshotIndex, output);

    /// <summary>Writes the file for <c>etcdctl snapshot save</c>, which has every write up to <paramref name="index"/>.</summary>
    public static void WriteBackup(
        ulong index, BackendCluster cluster, IReadOnlyList<BucketSource> revisions, IBufferWriter<byte> output) =>
        BackendCheckpoint.Write(BackendCheckpoint.BucketsOf(index, cluster, revisions, isCurrent: true), index, output);

    /// <summary>etcd's sum of all keys and values in such a file but for the consistent index, which each member has its own of.</summary>
    public static uint Hash(BackendCluster cluster, IReadOnlyList<BucketSource> revisions)
    {
        var crc = 0U;
        foreach (var bucket in BackendBuilder.Complete([.. revisions, .. cluster.ToBuckets().Select(BucketSource.Of)], consistentIndex: 0))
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
