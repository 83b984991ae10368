using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// The v3 data in a <c>db</c> at one point in time, opened by a reader other than its member. The member may keep running: its later
/// commits are skipped (<see cref="FrozenKeyBucket"/>).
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
    /// <exception cref="BackendChangedException">A running member commits too often.</exception>
    public static StoredV3Data Open(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileOpenMode.Observe);
        try
        {
            return new LiveBoltFile(file).ReadOneCommit(commit => Read(file, commit));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Sets the <see cref="UsersMarker"/> if an etcd wrote users, so that a netcd on a copy enforces them too.</summary>
    internal void EnforceUsersOfEtcd() =>
        Buckets = HasUsersOfEtcd ? [.. Buckets.Select(static bucket => BackendCheckpoint.WithUsersMarker(bucket, isSet: true))] : Buckets;

    /// <summary>Copies the small buckets now, because a member overwrites their pairs.</summary>
    private static StoredV3Data Read(IFile file, BoltReader commit)
    {
        BackendChecksums.Verify(file, commit);
        var (keys, hasUsers) = (new FrozenKeyBucket(file, commit), UsersMarker.HasAuthState(file, commit));
        var hasData = !keys.IsEmpty || hasUsers || BackendFile.HasV3Data(file, commit);
        var names = hasData ? commit.Buckets.Except(BackendMembership.Buckets) : [];
        BucketSource[] buckets = [.. names.Select(name => name == BoltLayout.KeyBucket ? new BucketSource(name, keys.Read) : Copy(name))];
        return new StoredV3Data(file, IndexOf(file, commit), buckets)
        {
            HasKeys = !keys.IsEmpty,
            HasUsersOfEtcd = hasUsers && !commit.IsFromNetcd,
        };

        BucketSource Copy(string name)
        {
            var pairs = new List<(byte[] Key, byte[] Value)>();
            commit.ReadPairs(name, (key, value) => pairs.Add((key.ToArray(), value.ToArray())));
            return BucketSource.Of(new BackendBucket(name, pairs));
        }
    }

    private static ulong IndexOf(IFile file, BoltReader reader)
    {
        Span<byte> index = stackalloc byte[sizeof(ulong)];
        return reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } location
            && file.Read(location.Offset, index) == index.Length
            ? BinaryPrimitives.ReadUInt64BigEndian(index)
            : 0;
    }
}
