using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>The locked <c>db</c> of a stopped etcd 3, which cannot start until this is disposed.</summary>
public sealed class LockedBackend : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;

    private readonly IFileSystem _fileSystem;
    private readonly IFile _file;
    private readonly long[] _membershipBucketOffsets;
    private readonly long? _consistentIndexOffset;

    private LockedBackend(IFileSystem fileSystem, IFile file)
    {
        (_fileSystem, _file) = (fileSystem, file);
        var reader = new BoltReader(file);
        _membershipBucketOffsets = [.. BackendMembership.Buckets.Select(reader.FindBucket).OfType<long>()];
        _consistentIndexOffset = reader.Find(BoltLayout.MetaBucket, BoltLayout.ConsistentIndexKey) is { Bytes: sizeof(ulong) } location
            ? location.Offset
            : null;
    }

    /// <summary>The index of the last entry that the file includes; null if etcd has not written it yet.</summary>
    public ulong? Index => _consistentIndexOffset is null ? null : BackendFile.ReadConsistentIndex(_file);

    /// <summary>Locks the file. Returns null while a server holds the lock.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static LockedBackend? TryLock(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileOpenMode.Edit);
        try
        {
            if (file.TryLock())
            {
                return new LockedBackend(fileSystem, file);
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

    /// <summary>Copies the file without its cluster membership. Durable on return.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="newIndex">The copy's consistent index in the new log.</param>
    public void CopyTo(string path, ulong newIndex)
    {
        using var copy = _fileSystem.Open(path, FileOpenMode.CreatePrivate);
        var buffer = new byte[ChunkBytes];
        for (long offset = 0; _file.Read(offset, buffer) is > 0 and var count; offset += count)
        {
            copy.Write(offset, buffer.AsSpan(0, count));
        }

        foreach (var root in _membershipBucketOffsets)
        {
            // Turn the root into an empty leaf by overwriting the flags and count after the page ID. Its child pages stay unused.
            copy.Write(root + sizeof(ulong), [(byte)BoltLayout.LeafFlag, 0, 0, 0]);
        }

        if (_consistentIndexOffset is { } indexOffset)
        {
            Span<byte> index = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(index, newIndex);
            copy.Write(indexOffset, index);
        }

        copy.Sync();
    }

    public void Dispose() => _file.Dispose();
}
