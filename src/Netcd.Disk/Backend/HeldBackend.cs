using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> of an etcd 3 that does not run, and can't start until this is disposed of.</summary>
public sealed class HeldBackend : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;

    private readonly IFileSystem _fileSystem;
    private readonly IFile _file;
    private readonly long[] _bucketsOfCluster;
    private readonly long? _consistentIndex;

    private HeldBackend(IFileSystem fileSystem, IFile file)
    {
        (_fileSystem, _file) = (fileSystem, file);
        var reader = new BoltReader(file);
        _bucketsOfCluster = [.. BackendCluster.Buckets.Select(reader.FindBucket).OfType<long>()];
        _consistentIndex = reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } place ? place.Offset : null;
    }

    /// <summary>The index of the last entry that the file includes; null if etcd has not written it yet.</summary>
    public ulong? Index => _consistentIndex is null ? null : BackendFile.ReadConsistentIndex(_file);

    /// <summary>Null while a server has it.</summary>
    /// <exception cref="DataDirectoryException">The file is cut short or damaged.</exception>
    public static HeldBackend? TryHold(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileUse.Edit);
        try
        {
            if (file.TryLock())
            {
                return new HeldBackend(fileSystem, file);
            }
        }
        catch
        {
            file.Dispose();
            throw;
        }

        file.Dispose();
        return null;
    }

    /// <summary>Copies it without what it says of the cluster; durable on return.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="newIndex">Its consistent index in the new log.</param>
    public void CopyTo(string path, ulong newIndex)
    {
        using var copy = _fileSystem.Open(path, FileUse.CreatePrivate);
        var buffer = new byte[ChunkBytes];
        for (long offset = 0; _file.Read(offset, buffer) is > 0 and var count; offset += count)
        {
            copy.Write(offset, buffer.AsSpan(0, count));
        }

        foreach (var top in _bucketsOfCluster)
        {
            // A leaf without elements, in the two fields behind the page's number. Pages below it stay unused.
            copy.Write(top + sizeof(ulong), [(byte)BoltLayout.LeafFlag, 0, 0, 0]);
        }

        if (_consistentIndex is { } place)
        {
            Span<byte> index = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(index, newIndex);
            copy.Write(place, index);
        }

        copy.Sync();
    }

    public void Dispose() => _file.Dispose();
}
