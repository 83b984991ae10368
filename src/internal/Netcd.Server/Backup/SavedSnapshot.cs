using System.Buffers;
using System.Security.Cryptography;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Mvcc.Persistence;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;

namespace Netcd.Server.Backup;

/// <summary>A file from <c>etcdctl snapshot save</c>: a member's <c>db</c> followed by its SHA-256 hash. It contains no v2 keys.</summary>
public sealed class SavedSnapshot : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;
    private const int SectorBytes = 512; // The data before the hash is a multiple of this.

    private static readonly string[] OldClusterBuckets = ["members", "members_removed", "cluster"];

    private readonly IFile _file;
    private bool _trustsHash;

    private SavedSnapshot(IFile file) => _file = file;

    /// <summary>Whether the file ends with a hash. A copy of a member's <c>db</c> does not.</summary>
    public bool HasHash => _file.Length > SHA256.HashSizeInBytes && _file.Length % SectorBytes == SHA256.HashSizeInBytes;

    /// <exception cref="DataDirectoryException">The file is not a database, or is corrupt.</exception>
    public BoltFile Database => field ??= new BoltFile(_file, _trustsHash);

    /// <inheritdoc cref="V3Data.StorageVersion"/>
    public Version? StorageVersion => Disk.Backend.Schema.StorageVersion.Read(DataCopy.Files, _file.Path);

    /// <inheritdoc cref="DismissalMarker.Read"/>
    internal string? DismissedTimeline => DismissalMarker.Read(Database.Buckets);

    /// <summary>Opens a file.</summary>
    /// <exception cref="IOException">The file cannot be opened, is a pipe, is compressed, or is a <c>db</c> amid a repair.</exception>
    public static SavedSnapshot Open(string path, IFileSystem files)
    {
        DirectoryReader.RequireNoRepairOf(files, path);
        var file = Directory.Exists(path)
            ? throw new DataDirectoryException(path, "is a directory", "Name a file from \"etcdctl snapshot save\".")
            : files.Open(path, FileOpenMode.Observe);
        try
        {
            return CompressedFileException.FindFormat(file) is { } format
                ? throw new CompressedFileException(path, format)
                : new SavedSnapshot(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns an empty log that starts where etcdutl's does: after one entry per member.</summary>
    public static Disk.RecoveredState LogFor(int members) => new(
        new WalMetadata(MemberId.None, default), new SnapshotMetadata { Id = new EntryId(Term: 1, (ulong)members), Voters = [] },
        OpenSnapshotData: null, State: default, Entries: []);

    /// <summary>Returns the buckets for a new cluster: all data, and nothing that describes the old cluster or its log.</summary>
    public IReadOnlyList<BucketSource> BucketsToRestore()
    {
        var hasUsers = StoredBuckets.ReadAuth(Database.Buckets).IsUsed;
        return
        [
            .. Database.Buckets.Where(bucket => !OldClusterBuckets.Contains(bucket.Name))
                .Select(bucket => bucket.Name == MvccBuckets.Meta ? MetaToRestore(bucket, hasUsers) : bucket),
        ];
    }

    /// <summary>Returns those buckets as the data of a new cluster.</summary>
    public V3Data DataToRestore() => new(BucketsToRestore(), Entries: [])
    {
        StorageVersion = StorageVersion,
        Parent = DismissedTimeline is { } timeline ? new ParentTimeline(timeline, EntryId.Zero) { IsDismissed = true } : null,
    };

    /// <summary>Returns the ID of a cluster that is bootstrapped with the file's members. The file does not name its cluster.</summary>
    public ClusterId DeriveClusterId()
    {
        var members = new List<MemberId>();
        Database.Buckets.FirstOrDefault(static bucket => bucket.Name == "members")?.Read((key, _) =>
        {
            if (ClusterKeys.TryParseId(key, out var member))
            {
                members.Add(member);
            }
        });
        return IdentityHash.OfCluster(members);
    }

    /// <exception cref="DataDirectoryException">The hash is missing or wrong.</exception>
    public void RequireValidHash()
    {
        var problem = !HasHash ? "is not a complete file from \"etcdctl snapshot save\": its trailing checksum is missing"
            : FindHashMismatch() is not null ? "is damaged: its checksum does not match"
            : null;
        if (problem is not null)
        {
            throw new DataDirectoryException(_file.Path, problem, "Take another backup.");
        }
    }

    /// <summary>Reads the file while another thread checks its hash. A failure of that check replaces any other.</summary>
    /// <param name="requireValidHash">The check; null for none.</param>
    /// <param name="read">Gets a function that waits for the check. Call it before any result counts.</param>
    public void ReadWhileChecking(Action<SavedSnapshot>? requireValidHash, Action<Action> read)
    {
        if (requireValidHash is null || !HasHash)
        {
            requireValidHash?.Invoke(this);
            read(static () => { });
            return;
        }

        _trustsHash = true;
        using var same = Open(_file.Path, DataCopy.Files); // Its reads are no part of the progress that the copy shows.
        var check = Task.Factory.StartNew(
            () => requireValidHash(same), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            read(check.GetAwaiter().GetResult);
        }
        finally
        {
            check.GetAwaiter().GetResult();
        }
    }

    /// <summary>Compares the trailing hash with the content. Returns null if they match.</summary>
    public (byte[] Stored, byte[] Computed)? FindHashMismatch()
    {
        var end = _file.Length - SHA256.HashSizeInBytes;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        for (long offset = 0; offset < end; offset += ChunkBytes)
        {
            hash.AppendData(buffer, 0, _file.Read(offset, buffer.AsSpan(0, (int)Math.Min(ChunkBytes, end - offset))));
        }

        ArrayPool<byte>.Shared.Return(buffer);
        var (stored, computed) = (new byte[SHA256.HashSizeInBytes], hash.GetHashAndReset());
        _file.Read(end, stored);
        _trustsHash = stored.AsSpan().SequenceEqual(computed);
        return _trustsHash ? null : (stored, computed);
    }

    public void Dispose() => _file.Dispose();

    /// <remarks>In a file that an etcd wrote last, netcd's markers are out of date, and the users are enforced.</remarks>
    private BucketSource MetaToRestore(BucketSource meta, bool hasUsers) => new(meta.Name, visit =>
    {
        meta.Read((key, value) =>
        {
            if (MvccLoader.Owns(meta.Name, key) || (Database.IsFromNetcd && key.StartsWith("netcd_"u8)))
            {
                visit(key, value);
            }
        });
        if (hasUsers && !Database.IsFromNetcd)
        {
            visit(UsersMarker.Key, []);
        }
    });
}
