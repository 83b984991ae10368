using System.Buffers;

namespace Netcd.Server.Snapshots;

/// <summary>Splits its input into the fixed-size parts of a snapshot download. Not thread-safe.</summary>
/// <param name="take">Gets each part in an array of the shared pool, and owns it.</param>
internal sealed class PartWriter(Action<ArraySegment<byte>> take) : IBufferWriter<byte>
{
    /// <summary>Whole blobs. The pool's array has room for one more, so that the node at the end of a part usually fits.</summary>
    public const int PartBytes = 7 * SnapshotDownload.BlobBytes;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(PartBytes);
    private int _count;

    /// <summary>Returns a copy of some bytes in an array of the shared pool.</summary>
    public static ArraySegment<byte> Copy(ReadOnlySpan<byte> bytes)
    {
        var part = ArrayPool<byte>.Shared.Rent(PartBytes);
        bytes.CopyTo(part);
        return new(part, offset: 0, bytes.Length);
    }

    public void Advance(int count)
    {
        _count += count;
        if (_count < PartBytes)
        {
            return;
        }

        var (full, last) = (_buffer, _count / PartBytes * PartBytes);
        (_buffer, _count) = (Copy(full.AsSpan(last.._count)).Array!, _count - last); // A copy has an array.
        for (var start = 0; start < last - PartBytes; start += PartBytes)
        {
            take(Copy(full.AsSpan(start, PartBytes)));
        }

        take(new(full, last - PartBytes, PartBytes));
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_buffer.Length - _count < sizeHint)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_count + sizeHint);
            _buffer.AsSpan(0, _count).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }

        return _buffer.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Hands over the last part, which may be shorter. Nothing may be written afterwards.</summary>
    public void Finish()
    {
        if (_count > 0)
        {
            take(new(_buffer, offset: 0, _count));
        }
    }
}
