using System.Buffers;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>
/// The <c>db</c> behind a snapshot that comes from a leader: a file beside the others that counts for nothing until the directory
/// adopts it.
/// </summary>
/// <remarks>One thread at a time. Disposing of it deletes the file unless it was adopted.</remarks>
public sealed class IncomingBackend : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly string _path;
    private readonly IFile _file;
    private readonly FileBufferWriter _data;
    private bool _isAdopted;

    internal IncomingBackend(IFileSystem fileSystem, string path)
    {
        (_fileSystem, _path) = (fileSystem, path);
        _file = fileSystem.Open(path, FileUse.CreatePrivate);
        _data = new FileBufferWriter(_file, offset: 0);
    }

    /// <summary>Takes the file's content.</summary>
    public IBufferWriter<byte> Data => _data;

    /// <summary>Makes it durable, when all was taken, and reads what it holds of the v3 API.</summary>
    /// <param name="buckets">Which buckets, in this order.</param>
    /// <param name="take">Gets the name of a bucket, a key and its value, which are valid during the call.</param>
    /// <returns>The index of the last entry that it has.</returns>
    /// <exception cref="DataDirectoryException">It is not a whole file.</exception>
    public ulong Finish(IEnumerable<string> buckets, Action<string, ReadOnlySpan<byte>, ReadOnlySpan<byte>> take)
    {
        _data.Flush();
        _file.Sync();
        BackendCheckpoint.Read(_file, buckets, take);
        return BackendFile.ReadConsistentIndex(_file);
    }

    /// <summary>
    /// Has v3 keys count as netcd's own that an etcd sent: else the member would refuse them at its next start. To be called when
    /// <see cref="Finish"/> has found nothing wrong with them.
    /// </summary>
    /// <param name="cluster">As it is in the snapshot.</param>
    /// <exception cref="IOException">There are users or roles, which have to stay with an etcd.</exception>
    public void TakeOver(BackendCluster cluster)
    {
        var reader = new BoltReader(_file);
        if (!BackendFile.HasV3Data(_file, reader) || BackendFile.IsCheckpoint(_file, reader)) // Adopting it reads both, and must not fail.
        {
            return;
        }

        if (BoltLayout.UsersAndRoles.Any(bucket => reader.HasKeys(bucket) == true))
        {
            throw new IOException(
                "it has users or roles of the v3 API, which netcd cannot keep yet: put an etcd in the place of this member, or remove them "
                + "with ETCDCTL_API=3 etcdctl auth disable, user delete and role delete");
        }

        using var stored = StoredRevisions.Read(_fileSystem.Open(_path, FileUse.Read));
        BackendCheckpoint.Write(_fileSystem, _path, BackendCheckpoint.BucketsOf(stored.Index, cluster, stored.Buckets), stored.Index);
    }

    public void Dispose()
    {
        _file.Dispose();
        if (!_isAdopted)
        {
            SnapshotWriter.Discard(_fileSystem, _path);
        }
    }

    /// <summary>Gives the file another name, which lasts when the directory is synced.</summary>
    internal void MoveTo(string path)
    {
        if (!_isAdopted)
        {
            _fileSystem.Rename(_path, path);
            _isAdopted = true;
        }
    }
}
