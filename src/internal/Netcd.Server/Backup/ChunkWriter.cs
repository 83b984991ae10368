using System.Buffers;

namespace Netcd.Server.Backup;

/// <summary>Cuts a stream of bytes into chunks.</summary>
/// <param name="chunkBytes">The size that a chunk exceeds only if one write does.</param>
/// <param name="take">Gets each chunk, which is valid only during the call.</param>
internal sealed class ChunkWriter(int chunkBytes, Action<ReadOnlyMemory<byte>> take) : IBufferWriter<byte>
{
    private readonly ArrayBufferWriter<byte> _buffer = new();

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
