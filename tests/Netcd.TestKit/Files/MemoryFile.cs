using Netcd.Disk;
using Netcd.Disk.Files;

namespace Netcd.TestKit.Files;

/// <summary>An open file of the simulated disk.</summary>
internal sealed class MemoryFile(MemoryFileSystem fileSystem, MemoryNode node, string path) : IFile
{
    public string Path { get; set; } = path;

    public long Length => fileSystem.Query("measure", Path, offset: null, () => (long)node.Content.Length);

    public int Read(long offset, Span<byte> buffer)
    {
        fileSystem.Reading?.Invoke();
        fileSystem.Query("read", Path, offset, () => offset);
        var content = node.Content;
        if (offset >= content.Length)
        {
            return 0;
        }

        var count = (int)Math.Min(buffer.Length, content.Length - offset);
        if (node.BadSectors.Exists(sector => Overlaps(sector, offset, count)))
        {
            throw new DiskFailedException(Path, "read", offset, DiskError.InputOutput, "simulated InputOutput") { Bytes = count };
        }

        content.Slice((int)offset, count).CopyTo(buffer);
        fileSystem.OnRead?.Invoke(Path, offset, count);
        return count;
    }

    public bool TryReadCached(long offset, Span<byte> buffer) =>
        !fileSystem.RefusesCachedReads && fileSystem.IsCached?.Invoke(Path, offset, buffer.Length) != false
        && Read(offset, buffer) == buffer.Length;

    public bool IsCached(long offset) => fileSystem.IsCached?.Invoke(Path, offset, 1) != false;

    public void Prefetch(long offset, int bytes) => fileSystem.OnPrefetch?.Invoke(offset, bytes);

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        if (fileSystem.HasNoRoomFor?.Invoke(Path) == true)
        {
            throw FaultCounter.CreateError("write", Path, offset, DiskError.Full);
        }

        var copy = data.ToArray();
        fileSystem.Mutate("write", Path, offset,
            () =>
            {
                if (offset + copy.Length > node.Content.Length)
                {
                    fileSystem.ThrowIfFull(Path, offset);
                }

                node.Write(offset, copy);
                node.BadSectors = node.BadSectors.RemoveAll(sector => Overlaps(sector, offset, copy.Length));
            },
            onFailure: () => node.Write(offset, copy.AsSpan(0, PartialWriteLength(offset, copy.Length))));
    }

    public void SetLength(long length) =>
        fileSystem.Mutate("resize", Path, offset: null, () => node.SetLength(length), onFailure: () => { });

    public void Sync()
    {
        fileSystem.CountSync(Path);
        Action sync = fileSystem.DeferredSyncs is { } deferred ? () => deferred.Add(node.BeginSync()) : node.Sync;
        fileSystem.Mutate("sync", Path, offset: null, sync, onFailure: node.FailSync);
    }

    public bool TryLock() => fileSystem.Query("lock", Path, offset: null, () => (node.LockedBy ??= this) == this);

    public void Dispose()
    {
        if (node.LockedBy == this)
        {
            node.LockedBy = null;
        }
    }

    private static bool Overlaps(long sector, long offset, int bytes) =>
        sector < offset + bytes && offset < sector + MemoryNode.SectorBytes;

    /// <summary>Returns how many bytes a failing write stores: about half, up to a sector boundary.</summary>
    private static int PartialWriteLength(long offset, int bytes)
    {
        var end = (offset + (bytes / 2)) / MemoryNode.SectorBytes * MemoryNode.SectorBytes;
        return (int)Math.Max(0, end - offset);
    }
}
