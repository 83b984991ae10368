using System.Buffers;

namespace Netcd.Server.Snapshots;

/// <summary>Splits its input into the fixed-size chunks of a snapshot download. Not thread-safe.</summary>
internal sealed class BlobWriter(Action<byte[]> take) : IBufferWriter<byte>
{
    public const int BlobBytes = 32 * 1024; // As in etcd.

    private byte[] _buffer = new byte[2 * BlobBytes];
    private int _count;

    public void Advance(int count)
    {
        _count += count;
        while (_count >= BlobBytes)
        {
            Send(BlobBytes);
        }
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _buffer.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _buffer.AsSpan(_count);
    }

    /// <summary>Sends the last chunk, which may be shorter.</summary>
    public void Flush()
    {
        if (_count > 0)
        {
            Send(_count);
        }
    }

    private void Send(int count)
    {
        take(_buffer[..count]);
        _buffer.AsSpan(count, _count - count).CopyTo(_buffer);
        _count -= count;
    }

    private void EnsureCapacity(int sizeHint)
    {
        if (_buffer.Length - _count < Math.Max(sizeHint, 1))
        {
            Array.Resize(ref _buffer, _count + Math.Max(sizeHint, BlobBytes));
        }
    }
}
