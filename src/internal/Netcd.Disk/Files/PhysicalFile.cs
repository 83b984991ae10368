using Microsoft.Win32.SafeHandles;
using Netcd.Platform;

namespace Netcd.Disk.Files;

/// <summary>An open file on the real file system.</summary>
internal sealed class PhysicalFile(PhysicalFileSystem fileSystem, string path, FileStream stream) : IFile
{
    private readonly SafeFileHandle _handle = stream.SafeFileHandle;

    public string Path { get; set; } = path;

    public long Length => SystemErrors.Guard(Path, "measure", () => RandomAccess.GetLength(_handle));

    public int Read(long offset, Span<byte> buffer)
    {
        RunQueue.Spill(); // The driver may read a cold value, and no finished response may wait for that.
        var total = 0;
        try
        {
            while (total < buffer.Length)
            {
                var count = RandomAccess.Read(_handle, buffer[total..], offset + total);
                if (count == 0)
                {
                    break;
                }

                total += count;
            }

            fileSystem.CountTransfer(total);
            return total;
        }
        catch (Exception failure) when (SystemErrors.IsIoError(failure))
        {
            throw SystemErrors.TranslateRead(failure, Path, offset + total, buffer.Length - total);
        }
    }

    public bool TryReadCached(long offset, Span<byte> buffer) => SystemFiles.Current.TryReadCached(_handle, offset, buffer);

    public bool IsCached(long offset) => SystemFiles.Current.IsCached(_handle, offset);

    public void Prefetch(long offset, int bytes) => SystemFiles.Current.Prefetch(_handle, offset, bytes);

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        try
        {
            RandomAccess.Write(_handle, data, offset);
            fileSystem.CountTransfer(data.Length);
        }
        catch (Exception failure) when (SystemErrors.IsIoError(failure))
        {
            throw SystemErrors.Translate(failure, Path, "write", offset);
        }
    }

    /// <remarks>Linux caches one large write as one folio, all of which each small write into it would make dirty again.</remarks>
    public void WriteAhead(long offset, ReadOnlySpan<byte> data, int singlePages)
    {
        const int PageBytes = 4096;
        var start = data.Length - (singlePages * PageBytes);
        Write(offset, data[..start]);
        for (; start < data.Length; start += PageBytes)
        {
            Write(offset + start, data.Slice(start, PageBytes));
        }
    }

    public void WriteBehind(long start, long end) =>
        SystemErrors.Guard(Path, "sync", _ => SystemFiles.Current.WriteBehind(_handle, start, end));

    /// <inheritdoc cref="SystemFiles.TryLink"/>
    public bool TryLink(string name) => SystemFiles.Current.TryLink(_handle, name);

    public void SetLength(long length) => SystemErrors.Guard(Path, "resize", () =>
    {
        RandomAccess.SetLength(_handle, length);
        return length;
    });

    public void Sync()
    {
        try
        {
            SystemFiles.Current.Sync(_handle);
        }
        catch (IOException failure)
        {
            throw SystemErrors.Translate(failure, Path, "sync", offset: null);
        }
    }

    public bool TryLock() => SystemErrors.Guard(Path, "lock", () => SystemFiles.Current.TryLock(_handle));

    public void Dispose() => stream.Dispose();
}
