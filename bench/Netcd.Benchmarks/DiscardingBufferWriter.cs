using System.Buffers;

namespace Netcd.Benchmarks;

/// <summary>A buffer writer that counts the bytes and discards them.</summary>
internal sealed class DiscardingBufferWriter : IBufferWriter<byte>
{
    private byte[] _buffer = new byte[64 * 1024];

    public long BytesWritten { get; private set; }

    public void Advance(int count) => BytesWritten += count;

    public Memory<byte> GetMemory(int sizeHint) => EnsureCapacity(sizeHint);

    public Span<byte> GetSpan(int sizeHint) => EnsureCapacity(sizeHint);

    private byte[] EnsureCapacity(int sizeHint)
    {
        if (_buffer.Length < sizeHint)
        {
            _buffer = new byte[sizeHint];
        }

        return _buffer;
    }
}
