using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>The file in which etcd 3.4 keeps its v3 data; netcd only keeps it fit for a take-over.</summary>
/// <remarks>
/// etcd 3.4 starts from a snapshot only if the backend's consistent index has reached it. With each snapshot netcd writes
/// the file anew, with that number and the cluster in it. In one with v3 keys, which may be large, it raises the number in
/// place and touches nothing else.
/// </remarks>
internal sealed class BackendFile(IFileSystem fileSystem, string directory, ILogger logger)
{
    public const string Name = "db";

    private readonly string _path = Path.Combine(directory, Name);
    private readonly Lock _raising = new(); // Snapshots are saved by one thread and adopted by another.
    private bool _isSynced; // What is read may be in the system's cache only.

    public string FilePath => _path;

    public bool Exists => fileSystem.FileExists(_path);

    /// <param name="isOfMember">Whether a member's log is there: etcd makes the bucket before its first entry.</param>
    public bool HasV3Keys(bool isOfMember)
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        var reader = new BoltReader(file);
        return reader.HasKeys(BoltLayout.KeyBucket) ?? (isOfMember && !IsOfBackup(reader)
            ? throw new DataDirectoryException(_path, $"lost the bucket \"{BoltLayout.KeyBucket}\", which may have held v3 keys",
                "Restore it from a backup or, if there were none, move it away.")
            : false);
    }

    /// <summary>Whether there is anything that only requests of the v3 API can have made.</summary>
    public bool HasV3Data()
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        return HasV3Data(file, new BoltReader(file));
    }

    public static bool HasV3Data(IFile file, BoltReader reader) =>
        BoltLayout.V3Buckets.Any(bucket => reader.HasKeys(bucket) == true)

        // When all keys are deleted and compacted, only this key still has the store's revision.
        || (reader.Find(BoltLayout.MetaBucket, BoltLayout.CompactionKey) is { Bytes: >= sizeof(ulong) } compaction
            && Read(file, compaction.Offset) > 1);

    /// <summary>Whether the file comes from a netcd that was running or had crashed, and another program has changed it.</summary>
    public bool IsLaggingCopy()
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        var reader = new BoltReader(file);
        return !reader.IsAsWritten && !(CurrentFlag.Read(file, reader) ?? FindMark(reader) is null);
    }

    /// <summary>Records whether the file has every v3 write of the log; durable when it returns.</summary>
    public void SetCurrent(bool isCurrent)
    {
        using var raising = _raising.EnterScope();
        using var file = fileSystem.Open(_path, FileUse.Edit);
        CurrentFlag.Write(file, isCurrent);
    }

    /// <summary>Lowers the consistent index of a file without v3 data.</summary>
    public void Rewind(ulong index)
    {
        List<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileUse.Read))
        {
            buckets = new BoltReader(file).ReadBuckets();
        }

        Replace(BackendBuilder.Build(buckets, index));
    }

    /// <summary>Whether netcd wrote the file with all v3 keys that the log gave up to its index, and nobody has changed it since.</summary>
    /// <exception cref="DataDirectoryException">It did, and the file is damaged.</exception>
    public bool IsCheckpoint()
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        var reader = new BoltReader(file);
        if (IsCheckpoint(file, reader))
        {
            return true;
        }

        PageSums.Check(file, reader); // What is damaged must not pass for another server's.
        return false;
    }

    public static bool IsCheckpoint(IFile file, BoltReader reader) =>
        FindMark(reader) is { } mark && Find(reader) is { } index && Read(file, mark) == Read(file, index);

    /// <summary>Whether the file was a checkpoint once, whatever others have done to it since.</summary>
    public bool WasCheckpoint()
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        return FindMark(new BoltReader(file)) is not null;
    }

    /// <summary>Writes the file anew as a checkpoint, with the index and the v3 keys that it has.</summary>
    public void RenewCheckpoint()
    {
        using var stored = StoredRevisions.Read(fileSystem.Open(_path, FileUse.Read));
        WriteCheckpoint(stored.Index, BackendCluster.Empty, stored.Buckets);
    }

    /// <summary>
    /// Puts a file with the v3 keys of a snapshot in the place of what is there, unless that is of a later one; durable when it returns.
    /// </summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">As it is in the snapshot.</param>
    /// <param name="revisions">The v3 keys, leases and alarms.</param>
    public void WriteCheckpoint(ulong index, BackendCluster cluster, IReadOnlyList<BucketSource> revisions)
    {
        using var raising = _raising.EnterScope();
        if (ReadConsistentIndex() > index)
        {
            return; // A leader's snapshot came while this one was being written.
        }

        _isSynced = false;
        BackendCheckpoint.Write(fileSystem, _path, BackendCheckpoint.BucketsOf(index, cluster, revisions), index);
        _isSynced = true;
    }

    /// <summary>Makes the file fit to have its consistent index raised; whole or not at all.</summary>
    /// <remarks>etcd 3.4 writes that number late: a directory that only saw v2 requests may have a file without it.</remarks>
    public void Prepare()
    {
        if (!Exists)
        {
            Replace(BackendBuilder.Build([CurrentFlag.Cleared], consistentIndex: 0));
            Log.WroteBackend(logger, _path);
            return;
        }

        IReadOnlyList<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileUse.Read))
        {
            var reader = new BoltReader(file);
            if (Find(reader) is not null)
            {
                return;
            }

            if (reader.HasKeys(BoltLayout.KeyBucket) == true)
            {
                throw new DataDirectoryException(_path, "has v3 keys but no consistent index, which etcd never leaves so",
                    "Restore the directory from a backup.");
            }

            buckets = reader.ReadBuckets();
        }

        Replace(BackendBuilder.Build([.. buckets, CurrentFlag.Cleared], consistentIndex: 0));
        Log.WroteBackend(logger, _path);
    }

    /// <summary>Makes a file received from a leader the current one, as etcd 3.4 does when it belongs to its snapshot.</summary>
    public void Adopt(ulong snapshotIndex)
    {
        using var raising = _raising.EnterScope();
        var received = PathOfReceived(snapshotIndex);
        if (fileSystem.FileExists(received))
        {
            fileSystem.Rename(received, _path);
            fileSystem.SyncDirectory(directory);
        }
    }

    /// <summary>Where a file from a leader waits for its snapshot, as in etcd 3.4.</summary>
    public string PathOfReceived(ulong snapshotIndex) =>
        Path.Combine(directory, $"{snapshotIndex:x16}{SnapshotName.Suffix}.{Name}");

    /// <summary>The index of the last entry that a file has.</summary>
    public static ulong ReadConsistentIndex(IFile file) => Read(file, FindPrepared(file));

    public ulong ReadConsistentIndex()
    {
        using var file = fileSystem.Open(_path, FileUse.Read);
        return ReadConsistentIndex(file);
    }

    /// <summary>Makes the file fit for a snapshot at this index, unless it is for a later one; durable when it returns.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">As it is in the snapshot.</param>
    public void PrepareFor(ulong index, BackendCluster cluster)
    {
        using var raising = _raising.EnterScope();
        List<BackendBucket> buckets;
        using (var file = fileSystem.Open(_path, FileUse.Read))
        {
            var reader = new BoltReader(file);
            if (reader.HasKeys(BoltLayout.KeyBucket) == true || Read(file, FindPrepared(file)) > index)
            {
                Raise(index);
                return;
            }

            buckets = reader.ReadBuckets();
        }

        _isSynced = false;
        var ofCluster = cluster.ToBuckets();
        Replace(BackendBuilder.Build(
            [.. buckets.Where(bucket => ofCluster.All(other => other.Name != bucket.Name)), .. ofCluster], index));
        _isSynced = true;
    }

    /// <summary>Raises the consistent index to at least this; durable when it returns.</summary>
    public void RaiseConsistentIndex(ulong index)
    {
        using var raising = _raising.EnterScope();
        Raise(index);
    }

    /// <summary>Also writes a number that is there already, until a sync has succeeded: after a failed one only a new write counts.</summary>
    private void Raise(ulong index)
    {
        using var file = fileSystem.Open(_path, FileUse.Edit);
        var offset = FindPrepared(file);
        var present = Read(file, offset);
        if (present >= index && _isSynced)
        {
            return;
        }

        _isSynced = false;
        if (present < index)
        {
            PageSums.Remove(file, new BoltReader(file));
        }

        Span<byte> value = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(value, Math.Max(present, index));
        file.Write(offset, value);
        file.Sync();
        _isSynced = true;
    }

    /// <summary>Whether a v2 backup made the file: etcd 3.4's has only the consistent index, and 3.5's adds the cluster.</summary>
    private static bool IsOfBackup(BoltReader reader) =>
        reader.Buckets.Except(BackendCluster.Buckets).SequenceEqual([BoltLayout.MetaBucket])
        && reader.Find(BoltLayout.MetaBucket, BoltLayout.CompactionKey) is null;

    private void Replace(byte[] content)
    {
        var temporary = Path.Combine(directory, SnapshotWriter.TemporaryPrefix + Name);
        using (var file = fileSystem.Open(temporary, FileUse.CreatePrivate))
        {
            file.Write(offset: 0, content);
            file.Sync();
        }

        fileSystem.Rename(temporary, _path);
        fileSystem.SyncDirectory(directory);
    }

    private static ulong Read(IFile file, long offset)
    {
        Span<byte> value = stackalloc byte[sizeof(ulong)];
        file.Read(offset, value);
        return BinaryPrimitives.ReadUInt64BigEndian(value);
    }

    private static long FindPrepared(IFile file) => Find(new BoltReader(file)) ??
        throw new DataDirectoryException(file.Path, "lost its consistent index", "Restore the directory from a backup.");

    private static long? Find(BoltReader reader) => FindNumber(reader, BoltLayout.ConsistentIndexKey);

    private static long? FindMark(BoltReader reader) => FindNumber(reader, BoltLayout.CheckpointKey);

    private static long? FindNumber(BoltReader reader, string key) =>
        reader.Find(BoltLayout.MetaBucket, key) is { Bytes: sizeof(ulong) } place ? place.Offset : null;
}
