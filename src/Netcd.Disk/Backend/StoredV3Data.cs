using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// The v3 data in a <c>db</c>, opened by a reader other than its member. The member may keep running: it never modifies such a file,
/// and this handle stays valid when the file is replaced.
/// </summary>
public sealed class StoredV3Data : IDisposable
{
    private readonly IFile _file;

    private StoredV3Data(IFile file, ulong index, IReadOnlyList<BucketSource> buckets) => (_file, Index, Buckets) = (file, index, buckets);

    /// <summary>The index of the last log entry applied to the data.</summary>
    public ulong Index { get; }

    /// <summary>All buckets except those of the membership; empty if all data is in the log.</summary>
    public IReadOnlyList<BucketSource> Buckets { get; }

    public void Dispose() => _file.Dispose();

    /// <summary>Opens a file if netcd can serve its content.</summary>
    /// <param name="fileSystem">The file system to read from.</param>
    /// <param name="path">The file.</param>
    /// <param name="isTakenOver">Whether a netcd has taken the file over, so that no etcd writes to it.</param>
    /// <returns>Null if it has v3 keys written by an etcd, which may still be writing to it.</returns>
    /// <exception cref="DataDirectoryException">The file is corrupt.</exception>
    public static StoredV3Data? TryOpen(IFileSystem fileSystem, string path, bool isTakenOver = false)
    {
        var file = fileSystem.Open(path, FileOpenMode.Observe);
        StoredV3Data? opened = null;
        try
        {
            return opened = TryRead(file, isTakenOver);
        }
        finally
        {
            if (opened is null)
            {
                file.Dispose();
            }
        }
    }

    /// <summary>Opens all data in a file, whichever program wrote it.</summary>
    internal static StoredV3Data Read(IFile file)
    {
        var reader = new BoltReader(file);
        return new StoredV3Data(file, BackendFile.ReadConsistentIndex(file), BucketsOf(reader));
    }

    private static StoredV3Data? TryRead(IFile file, bool isTakenOver)
    {
        var reader = new BoltReader(file);
        try
        {
            BackendChecksums.Verify(file, reader);
            var hasV3Data = BackendFile.HasV3Data(file, reader);
            if (reader.IsUnmodified && BackendFile.IsCheckpoint(file, reader) && hasV3Data)
            {
                return Read(file);
            }

            var hasAuthState = UsersMarker.HasAuthState(file, reader);
            if (isTakenOver && !reader.IsUnmodified && (hasV3Data || hasAuthState))
            {
                var marked = BucketsOf(reader).Select(bucket => BackendCheckpoint.WithUsersMarker(bucket, hasAuthState));
                return new StoredV3Data(file, IndexOf(file, reader), [.. marked]);
            }

            if (reader.HasKeys(BoltLayout.KeyBucket) == true)
            {
                return null;
            }

            // Leases, alarms or users without keys. Copy them now: an etcd may be writing to the file.
            var hasUsers = reader.IsUnmodified && BoltLayout.UsersAndRoles.Any(bucket => reader.HasKeys(bucket) == true);
            var buckets = hasV3Data || hasUsers ? reader.ReadBuckets() : [];
            return new StoredV3Data(
                file,
                IndexOf(file, reader),
                [.. buckets.Where(bucket => !BackendMembership.Buckets.Contains(bucket.Name)).Select(BucketSource.Of)]);
        }
        catch (DataDirectoryException) when (!reader.IsUnmodified)
        {
            return null; // A running etcd may reuse pages at any time.
        }
    }

    private static BucketSource[] BucketsOf(BoltReader reader) =>
    [
        .. reader.Buckets.Except(BackendMembership.Buckets)
            .Select(name => new BucketSource(name, visit => reader.ReadPairs(name, visit))),
    ];

    /// <summary>Reads the consistent index. Returns 0 if etcd has not written it yet.</summary>
    private static ulong IndexOf(IFile file, BoltReader reader)
    {
        Span<byte> index = stackalloc byte[sizeof(ulong)];
        return reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } location
            && file.Read(location.Offset, index) == index.Length
            ? BinaryPrimitives.ReadUInt64BigEndian(index)
            : 0;
    }
}
