using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.Platform;

namespace Netcd.Disk.Files;

/// <summary>A real file that is only read, past the page cache. One thread at a time may use it.</summary>
internal sealed unsafe class UncachedFile : IFile
{
    private const int BufferBytes = 256 * 1024;

    private readonly SafeFileHandle _handle;
    private int _blockBytes = 4096; // Larger blocks would let a bad sector fail the reads of its neighbors.

    public UncachedFile(string path, SafeFileHandle handle)
    {
        Path = path;
        _handle = handle;
        SystemFiles.Current.BypassCache(handle);
    }

    public string Path { get; set; }

    /// <summary>The system call. A test cannot make a real disk fail.</summary>
    public Func<SafeFileHandle, Span<byte>, long, int> ReadBlocks { get; init; } = RandomAccess.Read;

    public long Length => SystemErrors.Guard(Path, "measure", () => RandomAccess.GetLength(_handle));

    public int Read(long offset, Span<byte> buffer)
    {
        var bytes = (int)Math.Min(BufferBytes, AlignUp(_blockBytes + (long)buffer.Length));
        var blocks = NativeMemory.AlignedAlloc((nuint)bytes, (nuint)_blockBytes);
        try
        {
            return Read(offset, buffer, new Span<byte>(blocks, bytes));
        }
        catch (IOException failure) when (_blockBytes < BufferBytes && SystemFiles.Current.ErrnoOf(failure) == Errno.InvalidArgument)
        {
            _blockBytes *= 2; // The file system demands more alignment, and older kernels do not say how much.
            return Read(offset, buffer);
        }
        catch (Exception failure) when (SystemErrors.IsIoError(failure))
        {
            throw SystemErrors.TranslateRead(failure, Path, offset, buffer.Length);
        }
        finally
        {
            NativeMemory.AlignedFree(blocks);
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> data) => throw new NotSupportedException();

    public void SetLength(long length) => throw new NotSupportedException();

    public void Sync() => throw new NotSupportedException();

    public bool TryLock() => throw new NotSupportedException();

    public void Dispose() => _handle.Dispose();

    private long AlignUp(long bytes) => (bytes + _blockBytes - 1) / _blockBytes * _blockBytes;

    private int Read(long offset, Span<byte> buffer, Span<byte> blocks)
    {
        var total = 0;
        while (total < buffer.Length)
        {
            var skipped = (int)((offset + total) % _blockBytes);
            var wanted = (int)Math.Min(blocks.Length, AlignUp((long)skipped + buffer.Length - total));
            var read = ReadBlocks(_handle, blocks[..wanted], offset + total - skipped);
            var count = Math.Clamp(read - skipped, 0, buffer.Length - total);
            blocks.Slice(skipped, count).CopyTo(buffer[total..]);
            total += count;
            if (count == 0 || read % _blockBytes != 0)
            {
                break; // The file ends here.
            }
        }

        return total;
    }
}
