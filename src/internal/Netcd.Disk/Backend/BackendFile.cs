using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> file in which etcd 3.4 stores its v3 data. netcd keeps it in a state that etcd can take over.</summary>
/// <remarks>
/// etcd 3.4 starts from a snapshot only if the backend's consistent index has reached it. A member that keeps v3 data commits
/// to it (<see cref="BackendStore"/>). Any other rewrites it with each snapshot, or only raises the index if it has v3 keys.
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

    /// <summary>Reads what the file says now.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public BackendSummary Summarize()
    {
        using var file = Exists ? fileSystem.Open(_path, FileOpenMode.Read) : null;
        return file is null ? BackendSummary.Missing : BackendSummary.Read(new BoltReader(file));
    }

    /// <summary>Verifies a file that netcd wrote whole, so that a corrupt one is not mistaken for another server's.</summary>
    public void Verify()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        BackendChecksums.Verify(new BoltReader(file));
    }

    /// <summary>Sets the consistent index of a file without v3 keys.</summary>
    public void Rewind(ulong index) => Rebuild(ReadBuckets(), index);

    /// <summary>Returns the consistent index; 0 if the file is missing, or etcd has not written the index yet.</summary>
    public ulong IndexOf(BackendSummary summary) => summary.Index ?? (summary.HasKeys
        ? throw Damaged("has v3 keys but no consistent index, which etcd never leaves so")
        : 0UL);

    /// <summary>Replaces the file with a checkpoint of a snapshot's v3 data, unless the file is newer. Durable on return.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="revisions">The v3 buckets.</param>
    /// <param name="scratch">A file that has their values already; null to write them.</param>
    public void WriteCheckpoint(ulong index, BackendMembership cluster, IReadOnlyList<BucketSource> revisions, ScratchBackend? scratch)
    {
        using var scope = _gate.EnterScope();
        if (RequireIndex(Summarize()) > index)
        {
            return; // A snapshot from the leader arrived while this one was being written.
        }

        _isSynced = false;
        if (scratch is null)
        {
            BackendCheckpoint.Write(fileSystem, _path, BackendCheckpoint.BucketsOf(index, cluster, revisions), index);
        }
        else
        {
            scratch.SaveAs(fileSystem, _path, new BackendCommit(index, cluster, revisions));
        }

        _isSynced = true;
    }

    /// <summary>Ensures, atomically, that the file exists and has a consistent index that can be raised in place.</summary>
    /// <remarks>etcd 3.4 writes the index lazily, so a directory that has seen only v2 requests may lack it.</remarks>
    public void EnsureConsistentIndex()
    {
        var summary = Summarize();
        if (summary.Index is null)
        {
            var index = IndexOf(summary);
            Rebuild(Exists ? ReadBuckets() : [], index);
            DiskLog.WroteBackend(logger, _path);
        }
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

    /// <summary>Updates the file for a snapshot at this index, unless the file is newer. Durable on return.</summary>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    public void PrepareForSnapshot(ulong index, BackendMembership cluster)
    {
        using var scope = _gate.EnterScope();
        var summary = Summarize();
        if (summary.HasKeys || RequireIndex(summary) > index)
        {
            Raise(RequireIndex(summary), index);
            return;
        }

        var others = ReadBuckets().Where(static bucket => !BackendMembership.Buckets.Contains(bucket.Name));
        _isSynced = false;
        Rebuild([.. others, .. cluster.ToBuckets()], index);
        _isSynced = true;
    }

    /// <summary>Raises the consistent index to at least this value. Durable on return.</summary>
    public void RaiseConsistentIndex(ulong index)
    {
        using var scope = _gate.EnterScope();
        var summary = Summarize();
        var present = RequireIndex(summary);
        if (present < index && !summary.HasKeys)
        {
            Rewind(index); // Its root may have a checksum.
            present = index;
        }

        Raise(present, index);
    }

    /// <summary>
    /// Raises the index in place. Rewrites even an unchanged value until an fsync has succeeded: after a failed fsync, only a new write
    /// can be made durable.
    /// </summary>
    private void Raise(ulong present, ulong index)
    {
        if (present >= index && _isSynced)
        {
            return;
        }

        _isSynced = false;
        using var file = fileSystem.Open(_path, FileOpenMode.Edit);
        var reader = new BoltReader(file);
        var place = reader.Find(BackendSchema.MetaBucket, BackendSchema.ConsistentIndexKey) ?? throw LostIndex();
        if (present < index)
        {
            BackendChecksums.Remove(file, reader);
        }

        Span<byte> value = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(value, Math.Max(present, index));
        file.Write(place.Offset, value);
        file.Sync();
        _isSynced = true;
    }

    private List<BackendBucket> ReadBuckets()
    {
        using var file = fileSystem.Open(_path, FileOpenMode.Read);
        return new BoltReader(file).ReadBuckets();
    }

    private void Rebuild(IReadOnlyList<BackendBucket> buckets, ulong index) =>
        AtomicFile.Replace(fileSystem, _path, file => file.Write(offset: 0, BackendBuilder.Build(buckets, index)));

    private ulong RequireIndex(BackendSummary summary) => summary.Index ?? throw LostIndex();

    private DataDirectoryException LostIndex() => Damaged("lost its consistent index");

    private DataDirectoryException Damaged(string problem) =>
        DataDirectoryException.BackendDamaged(_path, offset: null, problem, "Run \"netcdctl recover\".");
}
