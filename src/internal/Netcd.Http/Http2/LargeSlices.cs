using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Netcd.Http.Connections;

namespace Netcd.Http.Http2;

/// <summary>Lets a few responses at a time be encoded ahead of their clients' windows (decision 85). Thread-safe.</summary>
/// <remarks>Kestrel then answers window updates by itself. Nobody waits for such a slice: the others send ordinary ones.</remarks>
/// <param name="bytesMax">The memory of all of them.</param>
public sealed class LargeSlices(long bytesMax)
{
    public const int BufferBytes = 256 << 10;

    /// <summary>For the framing by which an encoder may exceed the size that it is given.</summary>
    private const int SpareBytes = 256;

    private long _bytes;

    /// <summary>Returns a slice, or null if too many are in use, or an ordinary one would do as well.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="bytesLeft">What is left of its response.</param>
    public Slice? TryTake(HttpContext stream, long bytesLeft)
    {
        ArgumentNullException.ThrowIfNull(stream);
        if (ConnectionWindow.Of(stream) is not { } window || bytesLeft <= Slices.BytesMin || !TryReserve())
        {
            return null;
        }

        // What the socket does not take would wait behind Kestrel, where it is no longer counted.
        var bytes = (int)Math.Min(Math.Min(bytesLeft, window.MeasureSocket()), BufferBytes - SpareBytes);
        if (bytes <= Slices.BytesMin)
        {
            Release();
            return null;
        }

        return new Slice(this, stream.Response.BodyWriter, window, bytes);
    }

    private bool TryReserve()
    {
        if (Interlocked.Add(ref _bytes, BufferBytes) <= bytesMax)
        {
            return true;
        }

        Release();
        return false;
    }

    private void Release() => Interlocked.Add(ref _bytes, -BufferBytes);

    /// <summary>A slice in the stream's own buffer, which saves a copy. Dispose of it once, after the flush.</summary>
    public sealed class Slice : IBufferWriter<byte>, IDisposable
    {
        private readonly LargeSlices _owner;
        private readonly PipeWriter _body;
        private readonly ConnectionWindow _window;
        private Memory<byte>? _buffer;
        private int _written;

        internal Slice(LargeSlices owner, PipeWriter body, ConnectionWindow window, int bytes)
        {
            _owner = owner;
            (_body, _window) = (body, window);
            Bytes = bytes;
        }

        /// <summary>How much to encode.</summary>
        public int Bytes { get; }

        public Memory<byte> GetMemory(int sizeHint = 0) => (_buffer ??= _body.GetMemory(Bytes + SpareBytes))[_written..];

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public void Advance(int count) => _written += count;

        /// <summary>Passes the bytes on. Flush at once: Kestrel may spin for as long as it holds unflushed bytes.</summary>
        public void Commit()
        {
            _window.OnSlice(_written);
            _body.Advance(_written);
        }

        public void Dispose() => _owner.Release();
    }
}
