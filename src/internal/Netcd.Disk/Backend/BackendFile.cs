using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Netcd010;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> file in which etcd 3.4 stores its v3 data. netcd keeps it in a state that etcd can take over.</summary>
/// <remarks>
/// etcd 3.4 starts from a snapshot only if the backend's consistent index has reached it. A member that keeps v3 data commits
/// to it (<see cref="InPlace.BackendStore"/>). Any other rewrites it with each snapshot, or only raises the index if it has v3 keys.
/// </remarks>
internal sealed class BackendFile(IFileSystem fileSystem, string directory, ILogger logger)
{
    public const string Name = "db";

    private readonly string _path = Path.Combine(directory, Name);
    private readonly Lock _gate = new(); // One thread saves snapshots and another adopts them.
    private bool _isSynced; // Data that can be read may still be only in the page cache.

    public string FilePath => _path;

    public bool Exists => fileSystem.FileExists(_path);

    public long Measure()
    {
        using var file = Exists ? fileSystem.Open(_path, FileOpenMode.Observe) : null;
        return file?.Length ?? 0;
    }

    /// <param name="hasLog">Whether the directory has a member's log. etcd creates the key bucket before its first entry.</param>
    public bool HasV3Keys(bool hasLog)
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        return reader.HasKeys(BoltLayout.KeyBucket) ?? (hasLog && !IsFromBackup(reader)
            ? throw new DataDirectoryException(_path, $"lost the bucket \"{BoltLayout.KeyBucket}\", which may have held v3 keys",
                "Restore it from a backup or, if there were none, move it away.")
            : false);
    }

    /// <summary>Returns whether the file has v3 users or roles that netcd has enforced.</summary>
    public bool HasV3Users()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        return UsersMarker.IsSet(new BoltReader(file));
    }

    /// <summary>Returns whether the file has data that only v3 requests can create.</summary>
    public bool HasV3Data()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        return HasV3Data(file, new BoltReader(file));
    }

    public static bool HasV3Data(IFile file, BoltReader reader) =>
        BoltLayout.V3Buckets.Any(bucket => reader.HasKeys(bucket) == true) || UsersMarker.IsSet(reader)

        // When all keys are deleted and compacted, only this key still has the store's revision.
        || (reader.Find(BoltLayout.MetaBucket, BoltLayout.CompactionKey) is { Bytes: >= sizeof(ulong) } compaction
            && ReadUInt64(file, compaction.Offset) > 1);

    /// <summary>Returns whether the file was copied from a running or crashed netcd 0.1.0, and then modified by another program.</summary>
    public bool IsLaggingCopy()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        return !reader.IsFromNetcd && !(CurrentFlag.Read(file, reader) ?? FindMarkerOffset(reader) is null);
    }

    /// <summary>Sets the consistent index of a file without v3 keys.</summary>
    public void Rewind(ulong index)
    {
        List<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileOpenMode.Read))
        {
            buckets = new BoltReader(file).ReadBuckets();
        }

        Replace(BackendBuilder.Build(buckets, index));
    }

    /// <summary>Returns whether the file is an unmodified netcd checkpoint, with all v3 keys up to its index.</summary>
    /// <exception cref="DataDirectoryException">netcd wrote the file, and it is corrupt.</exception>
    public bool IsCheckpoint()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        if (IsCheckpoint(file, reader))
        {
            return true;
        }

        BackendChecksums.Verify(file, reader); // A corrupt checkpoint must not be mistaken for another server's file.
        return false;
    }

    public static bool IsCheckpoint(IFile file, BoltReader reader) =>
        FindMarkerOffset(reader) is { } mark && FindIndexOffset(reader) is { } index && ReadUInt64(file, mark) == ReadUInt64(file, index);

    /// <summary>Returns whether an etcd has written to the file.</summary>
    public bool IsModified()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        return !new BoltReader(file).IsFromNetcd;
    }

    /// <summary>Returns whether the file has users that an etcd wrote, and that no netcd has rewritten since.</summary>
    public bool HasUsersOfEtcd()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        return !reader.IsFromNetcd && UsersMarker.HasAuthState(file, reader);
    }

    /// <summary>Reads the consistent index. Returns 0 if the file is missing, or etcd has not written the index yet.</summary>
    public ulong FindConsistentIndex()
    {
        if (!Exists)
        {
            return 0;
        }

        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        var reader = new BoltReader(file);
        return FindIndexOffset(reader) is { } offset ? ReadUInt64(file, offset)
            : reader.HasKeys(BoltLayout.KeyBucket) == true ? throw KeysWithoutIndex()
            : 0UL;
    }

    /// <summary>Replaces the file with a checkpoint of a snapshot's v3 data, unless the file is newer. Durable on return.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="revisions">The v3 buckets.</param>
    public void WriteCheckpoint(ulong index, BackendMembership cluster, IReadOnlyList<BucketSource> revisions)
    {
        using var scope = _gate.EnterScope();
        if (ReadConsistentIndex() > index)
        {
            return; // A snapshot from the leader arrived while this one was being written.
        }

        _isSynced = false;
        BackendCheckpoint.Write(fileSystem, _path, BackendCheckpoint.BucketsOf(index, cluster, revisions), index);
        _isSynced = true;
    }

    /// <summary>Ensures, atomically, that the file exists and has a consistent index that can be raised in place.</summary>
    /// <remarks>etcd 3.4 writes the index lazily, so a directory that has seen only v2 requests may lack it.</remarks>
    public void EnsureConsistentIndex()
    {
        if (!Exists)
        {
            Replace(BackendBuilder.Build([], consistentIndex: 0));
            DiskLog.WroteBackend(logger, _path);
            return;
        }

        IReadOnlyList<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileOpenMode.Read))
        {
            var reader = new BoltReader(file);
            if (FindIndexOffset(reader) is not null)
            {
                return;
            }

            if (reader.HasKeys(BoltLayout.KeyBucket) == true)
            {
                throw KeysWithoutIndex();
            }

            buckets = reader.ReadBuckets();
        }

        Replace(BackendBuilder.Build(buckets, consistentIndex: 0));
        DiskLog.WroteBackend(logger, _path);
    }

    /// <summary>Makes the file received with a leader's snapshot the current one, as etcd 3.4 does.</summary>
    public void Adopt(ulong snapshotIndex)
    {
        using var scope = _gate.EnterScope();
        var received = PathOfReceived(snapshotIndex);
        if (fileSystem.FileExists(received))
        {
            if (OperatingSystem.IsWindows() && Exists)
            {
                // Without POSIX semantics, an open file can be renamed but not replaced. After a crash, the next start goes on here.
                var aside = Path.Combine(directory, $"{SnapshotWriter.TemporaryPrefix}-replaced-{snapshotIndex}");
                fileSystem.Rename(_path, aside);
                SnapshotWriter.Discard(fileSystem, aside);
            }

            fileSystem.Rename(received, _path);
            fileSystem.SyncDirectory(directory);
        }
    }

    /// <summary>Returns the path where a received file is kept until its snapshot is applied, as in etcd 3.4.</summary>
    public string PathOfReceived(ulong snapshotIndex) =>
        Path.Combine(directory, $"{snapshotIndex:x16}{SnapshotName.Suffix}.{Name}");

    /// <summary>Reads the index of the last entry applied to a file.</summary>
    public static ulong ReadConsistentIndex(IFile file) => ReadUInt64(file, RequireIndexOffset(file));

    public ulong ReadConsistentIndex()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        return ReadConsistentIndex(file);
    }

    /// <summary>Updates the file for a snapshot at this index, unless the file is newer. Durable on return.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    public void PrepareForSnapshot(ulong index, BackendMembership cluster)
    {
        using var scope = _gate.EnterScope();
        List<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileOpenMode.Read))
        {
            var reader = new BoltReader(file);
            if (reader.HasKeys(BoltLayout.KeyBucket) == true || ReadUInt64(file, RequireIndexOffset(file)) > index)
            {
                Raise(index);
                return;
            }

            buckets = reader.ReadBuckets();
        }

        _isSynced = false;
        var membershipBuckets = cluster.ToBuckets();
        Replace(BackendBuilder.Build(
            [.. buckets.Where(bucket => membershipBuckets.All(other => other.Name != bucket.Name)), .. membershipBuckets], index));
        _isSynced = true;
    }

    /// <summary>Raises the consistent index to at least this value. Durable on return.</summary>
    public void RaiseConsistentIndex(ulong index)
    {
        using var scope = _gate.EnterScope();
        if (ReadConsistentIndex() < index && !HasV3Keys(hasLog: false))
        {
            Rewind(index); // Its root may have a checksum.
        }

        Raise(index);
    }

    /// <summary>
    /// Raises the index in place. Rewrites even an unchanged value until an fsync has succeeded: after a failed fsync, only a new write
    /// can be made durable.
    /// </summary>
    private void Raise(ulong index)
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Edit);
        var offset = RequireIndexOffset(file);
        var present = ReadUInt64(file, offset);
        if (present >= index && _isSynced)
        {
            return;
        }

        _isSynced = false;
        if (present < index)
        {
            BackendChecksums.Remove(file, new BoltReader(file));
        }

        Span<byte> value = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(value, Math.Max(present, index));
        file.Write(offset, value);
        file.Sync();
        _isSynced = true;
    }

    /// <summary>
    /// Returns whether the file is from a v2 backup: etcd 3.4's has only the consistent index, and 3.5's adds the membership.
    /// </summary>
    private static bool IsFromBackup(BoltReader reader) =>
        reader.Buckets.Except(BackendMembership.Buckets).SequenceEqual([BoltLayout.MetaBucket])
        && reader.Find(BoltLayout.MetaBucket, BoltLayout.CompactionKey) is null;

    private DataDirectoryException KeysWithoutIndex() =>
        new(_path, "has v3 keys but no consistent index, which etcd never leaves so", "Restore the directory from a backup.");

    private void Replace(byte[] content)
    {
        var temporary = Path.Combine(directory, SnapshotWriter.TemporaryPrefix + Name);
        using (var file = fileSystem.Open(temporary, FileOpenMode.CreatePrivate))
        {
            file.Write(offset: 0, content);
            file.Sync();
        }

        fileSystem.Rename(temporary, _path);
        fileSystem.SyncDirectory(directory);
    }

    private static ulong ReadUInt64(IFile file, long offset)
    {
        Span<byte> value = stackalloc byte[sizeof(ulong)];
        file.Read(offset, value);
        return BinaryPrimitives.ReadUInt64BigEndian(value);
    }

    private static long RequireIndexOffset(IFile file) => FindIndexOffset(new BoltReader(file)) ??
        throw new DataDirectoryException(file.Path, "lost its consistent index", "Restore the directory from a backup.");

    private static long? FindIndexOffset(BoltReader reader) => FindNumber(reader, BoltLayout.ConsistentIndexKey);

    private static long? FindMarkerOffset(BoltReader reader) =>
        FindNumber(reader, BoltLayout.CheckpointKey) ?? FindNumber(reader, UsersMarker.Name);

    private static long? FindNumber(BoltReader reader, string key) =>
        reader.Find(BoltLayout.MetaBucket, key) is { Bytes: sizeof(ulong) } location ? location.Offset : null;
}
