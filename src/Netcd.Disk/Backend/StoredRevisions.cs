using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// What a <c>db</c> has of the v3 API, for somebody else than its member. The member may go on: it never changes such a file, and
/// this one stays open when another takes its place.
/// </summary>
public sealed class StoredRevisions : IDisposable
{
    /// <summary>The version of netcd that takes over v3 keys of an etcd, as messages promise.</summary>
    public const string TakesOverFrom = "0.2";

    private readonly IFile _file;

    private StoredRevisions(IFile file, ulong index, IReadOnlyList<BucketSource> buckets) => (_file, Index, Buckets) = (file, index, buckets);

    /// <summary>The index in the log of the last entry that is in it.</summary>
    public ulong Index { get; }

    /// <summary>All buckets but those of the cluster; none if everything is in the log.</summary>
    public IReadOnlyList<BucketSource> Buckets { get; }

    public void Dispose() => _file.Dispose();

    /// <summary>Opens a file if netcd would serve what is in it.</summary>
    /// <returns>Null if it has v3 keys of an etcd, which may be writing to it.</returns>
    /// <exception cref="DataDirectoryException">The file is damaged.</exception>
    public static StoredRevisions? TryOpen(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileUse.Observe);
        StoredRevisions? opened = null;
        try
        {
            return opened = TryRead(file);
        }
        finally
        {
            if (opened is null)
            {
                file.Dispose();
            }
        }
    }

    /// <summary>All that is in a file, whoever wrote it.</summary>
    internal static StoredRevisions Read(IFile file)
    {
        var reader = new BoltReader(file);
        return new StoredRevisions(file, BackendFile.ReadConsistentIndex(file), BucketsOf(reader));
    }

    private static StoredRevisions? TryRead(IFile file)
    {
        var reader = new BoltReader(file);
        try
        {
            PageSums.Check(file, reader);
            var hasV3Data = BackendFile.HasV3Data(file, reader);
            if (reader.IsAsWritten && BackendFile.IsCheckpoint(file, reader) && hasV3Data)
            {
                return Read(file);
            }

            if (reader.HasKeys(BoltLayout.KeyBucket) == true)
            {
                return null;
            }

            // Leases, alarms or users without keys. Copy them now: an etcd may be writing to the file.
            var hasUsers = reader.IsAsWritten && BoltLayout.UsersAndRoles.Any(bucket => reader.HasKeys(bucket) == true);
            var buckets = hasV3Data || hasUsers ? reader.ReadBuckets() : [];
            return new StoredRevisions(
                file,
                IndexOf(file, reader),
                [.. buckets.Where(bucket => !BackendCluster.Buckets.Contains(bucket.Name)).Select(BucketSource.Of)]);
        }
        catch (DataDirectoryException) when (!reader.IsAsWritten)
        {
            return null; // An etcd that runs reuses pages at any time.
        }
    }

    private static BucketSource[] BucketsOf(BoltReader reader) =>
    [
        .. reader.Buckets.Except(BackendCluster.Buckets)
            .Select(name => new BucketSource(name, take => reader.ReadPairs(name, take))),
    ];

    /// <summary>0 where an etcd has not written it yet.</summary>
    private static ulong IndexOf(IFile file, BoltReader reader)
    {
        Span<byte> index = stackalloc byte[sizeof(ulong)];
        return reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } place
            && file.Read(place.Offset, index) == index.Length
            ? BinaryPrimitives.ReadUInt64BigEndian(index)
            : 0;
    }
}
