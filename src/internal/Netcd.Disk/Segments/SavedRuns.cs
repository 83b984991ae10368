using System.Buffers.Binary;
using Netcd.Disk.Files;
using Netcd.Raft.Log;
using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>The file that says which entries before the last snapshot a follower may get from the WAL (decision 76).</summary>
/// <remarks>Thread-safe. Without it, such a follower gets a snapshot.</remarks>
public sealed class SavedRuns
{
    private const int RunBytes = 3 * sizeof(ulong);
    private const int FileBytesMax = 1 << 20;

    private readonly Lock _gate = new();
    private readonly IFileSystem _fileSystem;
    private readonly string _directory;
    private readonly string _path;

    internal SavedRuns(IFileSystem fileSystem, string directory)
    {
        _fileSystem = fileSystem;
        _directory = directory;
        _path = Path.Combine(directory, "catch-up");
    }

    /// <summary>Returns none if the file is missing, damaged or unreadable.</summary>
    public IReadOnlyList<LogRun> Read()
    {
        try
        {
            using var file = _fileSystem.FileExists(_path) ? _fileSystem.Open(_path, FileOpenMode.Observe) : null;
            var bytes = new byte[Math.Min(file?.Length ?? 0, FileBytesMax)];
            var isIntact = bytes.Length % RunBytes == sizeof(uint) && file?.Read(offset: 0, bytes) == bytes.Length
                && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == CrcOf(bytes);
            return isIntact ? [.. bytes.Skip(sizeof(uint)).Chunk(RunBytes).Select(Decode)] : [];
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>Replaces the file. A failure must not hold up a snapshot, and leaves a file that the next start ignores.</summary>
    public void TrySave(IReadOnlyList<LogRun> runs)
    {
        using var scope = _gate.EnterScope();
        try
        {
            if (runs.Count == 0)
            {
                Delete();
                return;
            }

            var isNew = !_fileSystem.FileExists(_path);
            using var file = _fileSystem.Open(_path, FileOpenMode.CreatePrivate);
            file.Write(offset: 0, Encode(runs));
            file.Sync();
            if (isNew)
            {
                _fileSystem.SyncDirectory(_directory);
            }
        }
        catch (IOException)
        {
            // The snapshot's own file reports a disk that fails.
        }
    }

    /// <summary>Call it before the state becomes one that the WAL does not lead to. Durable on return.</summary>
    internal void Delete()
    {
        using var scope = _gate.EnterScope();
        if (_fileSystem.FileExists(_path))
        {
            _fileSystem.DeleteFile(_path);
            _fileSystem.SyncDirectory(_directory);
        }
    }

    private static uint CrcOf(byte[] file) => Crc32C.Update(0, file.AsSpan(sizeof(uint)));

    private static byte[] Encode(IReadOnlyList<LogRun> runs)
    {
        var bytes = new byte[sizeof(uint) + (runs.Count * RunBytes)];
        for (var i = 0; i < runs.Count; i++)
        {
            var run = bytes.AsSpan(sizeof(uint) + (i * RunBytes));
            BinaryPrimitives.WriteUInt64LittleEndian(run, runs[i].Last.Term);
            BinaryPrimitives.WriteUInt64LittleEndian(run[sizeof(ulong)..], runs[i].Last.Index);
            BinaryPrimitives.WriteInt64LittleEndian(run[(2 * sizeof(ulong))..], runs[i].Bytes);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes, CrcOf(bytes));
        return bytes;
    }

    private static LogRun Decode(byte[] run) => new(
        new EntryId(BinaryPrimitives.ReadUInt64LittleEndian(run), BinaryPrimitives.ReadUInt64LittleEndian(run.AsSpan(sizeof(ulong)))),
        BinaryPrimitives.ReadInt64LittleEndian(run.AsSpan(2 * sizeof(ulong))));
}
