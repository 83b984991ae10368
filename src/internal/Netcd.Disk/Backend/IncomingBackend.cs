using System.Buffers;
using System.Diagnostics;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>
/// The <c>db</c> that arrives with a leader's snapshot. It is a temporary file with no effect until the data directory adopts it.
/// </summary>
/// <remarks>Not thread-safe. Disposing of it deletes the file unless it was adopted.</remarks>
public sealed class IncomingBackend : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly string _path;
    private readonly IFile _file;
    private readonly ArrivingLeaves _leaves;
    private readonly FileBufferWriter _data;
    private readonly long _start = Stopwatch.GetTimestamp();
    private bool _isAdopted;
    private bool _isHandedOver;

    internal IncomingBackend(IFileSystem fileSystem, string path, HeaderWriter writeHeader)
    {
        _fileSystem = fileSystem;
        _path = path;
        _file = fileSystem.Open(path, FileOpenMode.CreatePrivate);
        _leaves = new ArrivingLeaves(_file, writeHeader);
        _data = new FileBufferWriter(_file, offset: 0) { WritesBehind = true, OnWritten = _leaves.Add };
    }

    /// <summary>Receives the file's content.</summary>
    public IBufferWriter<byte> Data => _data;

    /// <summary>The file, after <see cref="Finish"/>. The directory that adopts it closes it.</summary>
    public BackendStore Store { get => field ?? throw new InvalidOperationException("The file is not finished."); private set; }

    /// <inheritdoc cref="DataDirectoryOptions.Timed"/>
    internal Action<DiskOperation, TimeSpan>? Timed { get; init; }

    /// <inheritdoc cref="ArrivingLeaves.ExpectedBytes"/>
    public long? ExpectedBytes => _leaves.ExpectedBytes;

    /// <summary>Reads the members and the cluster version, once the file is fully received.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public BackendMembership ReadMembership()
    {
        _data.Flush();
        return BackendMembership.Read(new BoltReader(_file));
    }

    /// <summary>Syncs the file once it is fully received, and reads its v3 data.</summary>
    /// <param name="buckets">The buckets to read, in order.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <param name="visitHeader">If not null, it receives the keys that were indexed as they arrived, without long values.</param>
    /// <returns>The file's consistent index.</returns>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public ulong Finish(IEnumerable<string> buckets, BucketVisitor visit, HeaderVisitor? visitHeader)
    {
        _data.Flush();
        var syncStart = Stopwatch.GetTimestamp();
        _file.Sync();
        Timed?.Invoke(DiskOperation.ReceivedBackendSync, _data.DiskTime + Stopwatch.GetElapsedTime(syncStart));
        Timed?.Invoke(DiskOperation.ReceivedBackendSave, Stopwatch.GetElapsedTime(_start));
        var summary = BackendSummary.Read(new BoltReader(_file));
        if (summary.HasBindingUsersOfEtcd(wereEnforced: true)) // An etcd leader enforces the users that it sends.
        {
            visit(BackendSchema.MetaBucket, UsersMarker.Key, []);
        }

        Store = new BackendStore(_file, buckets, visit, index: null, _leaves.To(visitHeader));
        return summary.Index
            ?? throw DataDirectoryException.BackendDamaged(_path, offset: null, "has no consistent index", "Check the leader's db.");
    }

    public void Dispose()
    {
        if (!_isHandedOver)
        {
            _file.Dispose();
        }

        if (!_isAdopted)
        {
            SnapshotWriter.Discard(_fileSystem, _path);
        }
    }

    /// <summary>Renames the file. The rename is durable once the directory is synced.</summary>
    internal void MoveTo(string path)
    {
        if (!_isAdopted)
        {
            _fileSystem.Rename(_path, path);
            _isAdopted = true;
        }
    }

    /// <summary>Returns the open file under its final name, for the caller to close.</summary>
    internal BackendStore HandOver(string path)
    {
        Store.Path = path;
        _isHandedOver = true;
        return Store;
    }
}
