using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.OldData;
using Netcd.Disk.Snapshots;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>A <c>db</c> file with a copy of the v3 data. It is written as a whole, for a backup, a restore or a follower.</summary>
public static class BackendCheckpoint
{
    private static readonly byte[] CheckpointKey = Encoding.ASCII.GetBytes(BackendSchema.CheckpointKey);

    /// <summary>Replaces a file atomically. The new file is durable on return.</summary>
    /// <param name="fileSystem">The file system to write to.</param>
    /// <param name="path">The file.</param>
    /// <param name="buckets">The content, apart from the consistent index and the buckets that etcd requires.</param>
    /// <param name="consistentIndex">The index of the last log entry applied to the data.</param>
    /// <returns>The file's length in bytes.</returns>
    public static long Write(IFileSystem fileSystem, string path, IReadOnlyList<BucketSource> buckets, ulong consistentIndex) =>
        AtomicFile.Replace(fileSystem, path, file =>
        {
            var output = new FileBufferWriter(file, offset: 0) { WritesBehind = true };
            var pages = new ChecksumWriter(output);
            var header = BackendBuilder.WriteWithoutHeader(buckets, consistentIndex, pages);
            output.Flush();
            file.Write(offset: 0, header);

            var firstBlock = new byte[BackendChecksums.BlockBytes];
            var firstChecksum = Crc32C.Update(0, firstBlock.AsSpan(0, file.Read(offset: 0, firstBlock)));
            BackendChecksums.Write(output, [firstChecksum, .. pages.Finish().Skip(1)]);
            output.Flush();
        });

    /// <summary>Streams the same content: the pages, followed by checksums to detect later corruption.</summary>
    internal static void Write(IReadOnlyList<BucketSource> buckets, ulong consistentIndex, IBufferWriter<byte> output)
    {
        var pages = new ChecksumWriter(output);
        BackendBuilder.Write(buckets, consistentIndex, pages, hasChecksums: true);
        BackendChecksums.Write(output, pages.Finish());
    }

    /// <summary>Reads the given buckets in order.</summary>
    /// <param name="fileSystem">The file system to read from.</param>
    /// <param name="path">The file.</param>
    /// <param name="buckets">The bucket names.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static void Read(IFileSystem fileSystem, string path, IEnumerable<string> buckets, BucketVisitor visit)
    {
        using var file = fileSystem.Open(path, FileOpenMode.Read);
        Read(file, buckets, visit);
    }

    /// <summary>Returns all buckets of a checkpoint: the v3 data up to a log index, the membership, and the checkpoint marker.</summary>
    internal static IReadOnlyList<BucketSource> BucketsOf(ulong index, BackendMembership cluster, IReadOnlyList<BucketSource> revisions)
    {
        var marker = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(marker, index);
        return
        [
            .. revisions.Select(bucket => bucket.Name == BackendSchema.MetaBucket ? WithMarker(bucket, cluster, marker) : bucket),
            .. cluster.ToBuckets().Select(BucketSource.Of),
        ];
    }

    internal static void Read(IFile file, IEnumerable<string> buckets, BucketVisitor visit)
    {
        var reader = new BoltReader(file);
        BackendChecksums.Verify(reader);
        var hasUsers = BackendSummary.Read(reader).HasEnforcedUsers;
        foreach (var bucket in buckets)
        {
            var source = new BucketSource(bucket, pairs => reader.ReadPairs(bucket, pairs));
            WithUsersMarker(source, hasUsers).Read((key, value) => visit(bucket, key, value));
        }
    }

    /// <summary>Removes the checkpoint marker from the meta bucket, and sets or clears the <see cref="UsersMarker"/>.</summary>
    internal static BucketSource WithUsersMarker(BucketSource bucket, bool isSet) => bucket.Name != BackendSchema.MetaBucket
        ? bucket
        : new(bucket.Name, visit =>
        {
            bucket.Read((key, value) =>
            {
                if (!key.SequenceEqual(CheckpointKey) && !key.SequenceEqual(UsersMarker.Key))
                {
                    visit(key, value);
                }
            });
            if (isSet)
            {
                visit(UsersMarker.Key, []);
            }
        });

    /// <summary>Adds the checkpoint marker and etcd 3.5's keys to the meta bucket. The builder sorts this bucket.</summary>
    private static BucketSource WithMarker(BucketSource meta, BackendMembership cluster, byte[] marker) => new(meta.Name, visit =>
    {
        var hasUsersMarker = false;
        var hasPlainMarker = false;
        meta.Read((key, value) =>
        {
            if (key.SequenceEqual(UsersMarker.Key))
            {
                hasUsersMarker = true;
            }
            else if (key.SequenceEqual(CheckpointKey))
            {
                hasPlainMarker = true;
            }
            else if (!key.SequenceEqual(CurrentFlag.Key) && !BackendMembership.IsStaleMetaKey(key))
            {
                visit(key, value);
            }
        });
        visit(hasUsersMarker && !hasPlainMarker ? UsersMarker.Key : CheckpointKey, marker);
        visit(CurrentFlag.Key, CurrentFlag.Set);
        cluster.WriteMeta(visit);
    });
}
