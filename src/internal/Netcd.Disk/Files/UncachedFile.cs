using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.Platform;

namespace Netcd.Disk.Files;

/// <summary>A real file that is only read, past the page cache. One thread at a time may use it.</summary>
internal sealed unsafe class UncachedFile : IFile
{
    private const int BlockBytes = 4096;
    private const int BufferBytes = 256 * 1024;

    private readonly SafeFileHandle _handle;

    public UncachedFile(string path, SafeFileHandle handle)
    {
        Path = path;
        _handle = handle;
        SystemFiles.Current.BypassCache(handle);
    }

    public string Path { get; set; }

    public long Length => SystemErrors.Guard(Path, "measure", () => RandomAccess.GetLength(_handle));

    public int Read(long offset, Span<byte> buffer)
    {
        var blockBytes = (int)Math.Min(BufferBytes, AlignUp(BlockBytes + (long)buffer.Length));
        var blocks = NativeMemory.AlignedAlloc((nuint)blockBytes, BlockBytes);
        try
        {
            return Read(offset, buffer, new Span<byte>(blocks, blockBytes));
        }
        catch (Exception failure) when (SystemErrors.IsIoError(failure))
        {
            throw SystemErrors.Translate(failure, Path, "read", offset);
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

    private static long AlignUp(long bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;

    private int Read(long offset, Span<byte> buffer, Span<byte> blocks)
    {
        var total = 0;
        while (total < buffer.Length)
        {
            var skipped = (int)((offset + total) % BlockBytes);
            var wanted = (int)Math.Min(blocks.Length, AlignUp((long)skipped + buffer.Length - total));
            var read = RandomAccess.Read(_handle, blocks[..wanted], offset + total - skipped);
            var count = Math.Clamp(read - skipped, 0, buffer.Length - total);
            blocks.Slice(skipped, count).CopyTo(buffer[total..]);
            total += count;
            if (count == 0 || read % BlockBytes != 0)
            {
                break; // The file ends here.
            }
        }

        return total;
    }
}
