using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// The v3 data in a <c>db</c> at one point in time, opened by a reader other than its member. The member may keep running: netcd replaces
/// the file, which leaves this handle valid, and etcd's changes are skipped (<see cref="FrozenKeyBucket"/>).
/// </summary>
public sealed class StoredV3Data : IDisposable
{
    private readonly IFile _file;

    private StoredV3Data(IFile file, ulong index, IReadOnlyList<BucketSource> buckets) => (_file, Index, Buckets) = (file, index, buckets);

    /// <summary>The index of the last log entry applied to the data; 0 if etcd has not written it yet.</summary>
    public ulong Index { get; }

    /// <summary>
    /// All buckets except those of the membership; empty if all data is in the log. Reading one may throw
    /// <see cref="BackendChangedException"/>.
    /// </summary>
    public IReadOnlyList<BucketSource> Buckets { get; private set; }

    internal bool HasKeys { get; private init; }

    private bool HasUsersOfEtcd { get; init; }

    public void Dispose() => _file.Dispose();

    /// <summary>Opens a file of netcd or of etcd.</summary>
    /// <exception cref="DataDirectoryException">The file is corrupt.</exception>
    /// <exception cref="BackendChangedException">A running etcd commits too often.</exception>
    public static StoredV3Data Open(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileOpenMode.Observe);
        try
        {
            var reader = new BoltReader(file);
            return reader.IsUnmodified ? ReadNetcds(file, reader) : new LiveBoltFile(file).ReadOneCommit(commit => ReadEtcds(file, commit));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Opens all data in a file that nothing writes to, whichever program wrote it.</summary>
    internal static StoredV3Data Read(IFile file) => new(file, BackendFile.ReadConsistentIndex(file), BucketsOf(new BoltReader(file)));

    /// <summary>Sets the <see cref="UsersMarker"/> if an etcd wrote users, so that a netcd on a copy enforces them too.</summary>
    internal void EnforceUsersOfEtcd() =>
        Buckets = HasUsersOfEtcd ? [.. Buckets.Select(static bucket => BackendCheckpoint.WithUsersMarker(bucket, isSet: true))] : Buckets;

    private static StoredV3Data ReadNetcds(IFile file, BoltReader reader)
    {
        BackendChecksums.Verify(file, reader);
        var hasData = BackendFile.HasV3Data(file, reader) || BoltLayout.UsersAndRoles.Any(bucket => reader.HasKeys(bucket) == true);
        return new StoredV3Data(file, IndexOf(file, reader), hasData ? BucketsOf(reader) : [])
        {
            HasKeys = reader.HasKeys(BoltLayout.KeyBucket) == true,
        };
    }

    /// <summary>Copies the small buckets now, because etcd overwrites their pairs.</summary>
    private static StoredV3Data ReadEtcds(IFile file, BoltReader commit)
    {
        var (keys, hasUsers) = (new FrozenKeyBucket(file, commit), UsersMarker.HasAuthState(file, commit));
        var hasData = !keys.IsEmpty || hasUsers || BackendFile.HasV3Data(file, commit);
        var names = hasData ? commit.Buckets.Except(BackendMembership.Buckets) : [];
        BucketSource[] buckets = [.. names.Select(name => name == BoltLayout.KeyBucket ? new BucketSource(name, keys.Read) : Copy(name))];
        return new StoredV3Data(file, IndexOf(file, commit), buckets) { HasKeys = !keys.IsEmpty, HasUsersOfEtcd = hasUsers };

        BucketSource Copy(string name)
        {
            var pairs = new List<(byte[] Key, byte[] Value)>();
            commit.ReadPairs(name, (key, value) => pairs.Add((key.ToArray(), value.ToArray())));
            return BucketSource.Of(new BackendBucket(name, pairs));
        }
    }

    private static BucketSource[] BucketsOf(BoltReader reader) =>
    [
        .. reader.Buckets.Except(BackendMembership.Buckets)
            .Select(name => new BucketSource(name, visit => reader.ReadPairs(name, visit))),
    ];

    private static ulong IndexOf(IFile file, BoltReader reader)
    {
        Span<byte> index = stackalloc byte[sizeof(ulong)];
        return reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } location
            && file.Read(location.Offset, index) == index.Length
            ? BinaryPrimitives.ReadUInt64BigEndian(index)
            : 0;
    }
}
