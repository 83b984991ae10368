using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>A <c>db</c> that holds v3 data as it was at one moment: written whole, read whole, never changed.</summary>
public static class BackendCheckpoint
{
    private static readonly byte[] MarkKey = Encoding.ASCII.GetBytes(BoltLayout.CheckpointKey);

    /// <summary>Puts a file in place of what is there; whole and durable on return, or not at all.</summary>
    /// <param name="fileSystem">The file system to write to.</param>
    /// <param name="path">The file.</param>
    /// <param name="buckets">What is in it, besides the consistent index and the buckets that etcd wants to be there.</param>
    /// <param name="consistentIndex">The index in the log of the last entry that the data has.</param>
    /// <returns>The file's length in bytes.</returns>
    public static long Write(IFileSystem fileSystem, string path, IReadOnlyList<BucketSource> buckets, ulong consistentIndex)
    {
        var directory = Path.GetDirectoryName(path)!; // The file is in one.
        var temporary = Path.Combine(directory, SnapshotWriter.TemporaryPrefix + Path.GetFileName(path));
        var isFinished = false;
        try
        {
            long bytes;
            using (var file = fileSystem.Open(temporary, FileUse.CreatePrivate))
            {
                var output = new FileBufferWriter(file, offset: 0);
                Write(buckets, consistentIndex, output);
                output.Flush();
                file.Sync();
                bytes = output.Bytes;
            }

            using var replaced = fileSystem.Retire(path);
            fileSystem.Rename(temporary, path);
            isFinished = true;
            fileSystem.SyncDirectory(directory);
            replaced?.TryFree();
            return bytes;
        }
        finally
        {
            if (!isFinished)
            {
                SnapshotWriter.Discard(fileSystem, temporary);
            }
        }
    }

    /// <summary>Writes such a file, with sums that tell later whether it is as it was.</summary>
    internal static void Write(IReadOnlyList<BucketSource> buckets, ulong consistentIndex, IBufferWriter<byte> output)
    {
        var pages = new SummingWriter(output);
        BackendBuilder.Write(buckets, consistentIndex, pages);
        PageSums.Write(output, pages.Finish());
    }

    /// <summary>Reads buckets one after the other.</summary>
    /// <param name="fileSystem">The file system to read from.</param>
    /// <param name="path">The file.</param>
    /// <param name="buckets">Their names.</param>
    /// <param name="take">Gets the name of a bucket, a key and its value, which are valid during the call.</param>
    /// <exception cref="DataDirectoryException">It is not a whole file.</exception>
    public static void Read(
        IFileSystem fileSystem, string path, IEnumerable<string> buckets, Action<string, ReadOnlySpan<byte>, ReadOnlySpan<byte>> take)
    {
        using var file = fileSystem.Open(path, FileUse.Read);
        Read(file, buckets, take);
    }

    /// <summary>All buckets of a file with the v3 keys that the log gave up to an index, and a mark that says so.</summary>
    internal static IReadOnlyList<BucketSource> BucketsOf(
        ulong index, BackendCluster cluster, IReadOnlyList<BucketSource> revisions, bool isCurrent = false)
    {
        var mark = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(mark, index);
        return
        [
            .. revisions.Select(bucket => bucket.Name == BoltLayout.MetaBucket ? Marked(bucket, mark, isCurrent) : bucket),
            .. cluster.ToBuckets().Select(BucketSource.Of),
        ];
    }

    internal static void Read(
        IFile file, IEnumerable<string> buckets, Action<string, ReadOnlySpan<byte>, ReadOnlySpan<byte>> take)
    {
        var reader = new BoltReader(file);
        PageSums.Check(file, reader);
        foreach (var bucket in buckets)
        {
            reader.ReadPairs(bucket, (key, value) => take(bucket, key, value));
        }
    }

    /// <summary>The builder sorts this bucket.</summary>
    private static BucketSource Marked(BucketSource meta, byte[] mark, bool isCurrent) => new(meta.Name, take =>
    {
        meta.Read((key, value) =>
        {
            if (!key.SequenceEqual(MarkKey) && !key.SequenceEqual(CurrentFlag.Key))
            {
                take(key, value);
            }
        });
        take(MarkKey, mark);
        take(CurrentFlag.Key, CurrentFlag.ValueOf(isCurrent));
    });
}
