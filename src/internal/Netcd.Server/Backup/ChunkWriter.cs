using System.Buffers;
using System.Security.Cryptography;
using Netcd.Disk.Files;

namespace Netcd.Server.Backup;

/// <summary>Cuts a stream of bytes into chunks.</summary>
/// <param name="chunkBytes">The size that a chunk exceeds only if one write does.</param>
/// <param name="take">Gets each chunk, which is valid only during the call.</param>
internal sealed class ChunkWriter(int chunkBytes, Action<ReadOnlyMemory<byte>> take) : IBufferWriter<byte>
{
    private const int FileChunkBytes = 1024 * 1024;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    /// <summary>Fills an empty file, without a sync.</summary>
    /// <param name="file">The file.</param>
    /// <param name="write">Writes the content.</param>
    /// <param name="hash">Gets the content too, unless it is null.</param>
    public static void Fill(IFile file, Action<IBufferWriter<byte>> write, IncrementalHash? hash)
    {
        var offset = 0L;
        var output = new ChunkWriter(FileChunkBytes, chunk =>
        {
            hash?.AppendData(chunk.Span);
            file.Write(offset, chunk.Span);
            offset += chunk.Length;
        });
        write(output);
        output.Flush();
    }

    public void Advance(int count) => _buffer.Advance(count);

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_buffer.WrittenCount + Math.Max(sizeHint, 1) > chunkBytes)
        {
            Flush();
        }

        var free = _buffer.GetMemory(sizeHint);
        return free[..Math.Min(free.Length, Math.Max(sizeHint, chunkBytes - _buffer.WrittenCount))];
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Flush()
    {
        if (_buffer.WrittenCount > 0)
        {
            take(_buffer.WrittenMemory);
            _buffer.ResetWrittenCount();
        }
    }
}
