using System.Buffers;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Objects;

/// <summary>A queue of objects that wait for a slow upload, in a temporary file. It takes at most half of the free space.</summary>
public sealed class SpoolFile : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly string _directory;
    private readonly Queue<(string Name, long Offset, int Length)> _objects = new();
    private IFile? _file;
    private long _end;

    public SpoolFile(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    /// <summary>What the names of such files start with. A killed process leaves its files behind.</summary>
    public static string Prefix => $"{SnapshotWriter.TemporaryPrefix}-backup-";

    /// <summary>Adds an object. Returns false if the disk has no space for it.</summary>
    public bool TryAdd(string name, ReadOnlySpan<byte> content)
    {
        var offset = _objects.Count == 0 ? 0 : _end;
        if (DiskReserve.ForScratch.RoomIn(_fileSystem, _directory) < offset + content.Length)
        {
            return false;
        }

        _file ??= _fileSystem.Open(Path.Combine(_directory, $"{Prefix}{Random.Shared.NextInt64():x16}"), FileOpenMode.CreatePrivate);
        var output = new FileBufferWriter(_file, offset);
        output.Write(content);
        output.Flush();
        _objects.Enqueue((name, offset, content.Length));
        _end = offset + content.Length;
        return true;
    }

    /// <summary>Removes the oldest object. Returns null if there is none.</summary>
    /// <exception cref="IOException">The disk has failed, or the member needs the space.</exception>
    public (string Name, byte[] Content)? Take()
    {
        if (_file is null || !_objects.TryDequeue(out var next))
        {
            return null;
        }

        var content = GC.AllocateUninitializedArray<byte>(next.Length);
        return DiskReserve.ForSpooled.RoomIn(_fileSystem, _directory) < 0
            ? throw new IOException($"The member needs the space of {_file.Path}.")
            : _file.Read(next.Offset, content) == next.Length ? (next.Name, content)
            : throw new IOException($"{_file.Path} was truncated.");
    }

    public void Dispose()
    {
        if (_file is null)
        {
            return;
        }

        _file.Dispose();
        try
        {
            using var retired = _fileSystem.Retire(_file.Path);
            _fileSystem.DeleteFile(_file.Path);
            retired?.TryFree();
        }
        catch (DiskFailedException)
        {
            // The next start removes it.
        }
    }
}
