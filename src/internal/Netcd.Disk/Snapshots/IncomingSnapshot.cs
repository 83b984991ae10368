using System.Buffers;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk.Snapshots;

/// <summary>A snapshot being received from a leader. It is a temporary file with no effect until the data directory installs it.</summary>
/// <remarks>Not thread-safe. Disposing of it deletes the file unless it was installed.</remarks>
public sealed class IncomingSnapshot : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;

    private readonly IFileSystem _fileSystem;
    private readonly string _path;
    private readonly IFile _file;
    private readonly SnapshotEncoder _encoder;
    private bool _isInstalled;

    internal IncomingSnapshot(IFileSystem fileSystem, string path, Dialect dialect)
    {
        _fileSystem = fileSystem;
        _path = path;
        _file = fileSystem.Open(path, FileOpenMode.CreateShared);
        _encoder = new SnapshotEncoder(_file, dialect);
    }

    /// <summary>Receives the v2 store's JSON.</summary>
    public IBufferWriter<byte> Data => _encoder.Data;

    /// <summary>The snapshot's term, index and members; null until it is finished.</summary>
    public SnapshotMetadata? Metadata { get; private set; }

    /// <summary>Completes and syncs the file. Call it after all data has been written.</summary>
    public void Finish(SnapshotMetadata metadata)
    {
        Invariant.Holds(Metadata is null);
        _encoder.Finish(metadata);
        Metadata = metadata;
    }

    /// <summary>Reads the data of the finished file in chunks. Each is valid until the next one is read.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ReadData()
    {
        Invariant.Holds(Metadata is not null);
        var buffer = new byte[(int)Math.Min(ChunkBytes, Math.Max(1, _encoder.DataBytes))];
        for (long done = 0; done < _encoder.DataBytes;)
        {
            var wanted = (int)Math.Min(buffer.Length, _encoder.DataBytes - done);
            var count = _file.Read(SnapshotEncoder.DataOffset + done, buffer.AsSpan(0, wanted));
            if (count == 0)
            {
                throw new SnapshotCorruptException(
                    _path, SnapshotEncoder.DataOffset + done, "the file became shorter while it was read");
            }

            yield return buffer.AsMemory(0, count);
            done += count;
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        if (!_isInstalled)
        {
            SnapshotWriter.Discard(_fileSystem, _path);
        }
    }

    /// <summary>Renames the file to its final name, durably.</summary>
    internal void MoveTo(string directory)
    {
        Invariant.Holds(Metadata is not null);
        if (!_isInstalled)
        {
            _fileSystem.Rename(_path, Path.Combine(directory, SnapshotName.Format(Metadata!.Id))); // Checked above.
            _isInstalled = true;
        }

        _fileSystem.SyncDirectory(directory);
    }
}
