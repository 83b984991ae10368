using System.Buffers;

namespace Netcd.Transport.Outbound;

/// <summary>Buffers small writes to a stream and blocks when the stream is slow.</summary>
/// <remarks>One thread writes, and another may call <see cref="TrickleAsync"/> meanwhile.</remarks>
internal sealed class StreamBufferWriter(Stream stream, CancellationToken cancellationToken) : IBufferWriter<byte>, IDisposable
{
    private const int BufferBytes = 64 * 1024;

    /// <summary>A full buffer keeps its last bytes for <see cref="TrickleAsync"/>.</summary>
    private const int ReserveBytes = 1024;

    private readonly SemaphoreSlim _sendLock = new(initialCount: 1, maxCount: 1);
    private byte[] _buffer = new byte[BufferBytes];
    private int _sent;
    private volatile int _written;

    /// <summary>The total number of bytes written.</summary>
    public long TotalBytes { get; private set; }

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _buffer.Length - _written);
        _written += count;
        TotalBytes += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _buffer.AsMemory(_written);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _buffer.AsSpan(_written);
    }

    public void WriteAll(ReadOnlySpan<byte> bytes) => this.Write(bytes);

    /// <exception cref="IOException">The peer disconnected.</exception>
    public void Flush() => Send(reserveBytes: 0, roomBytes: 0);

    /// <summary>Sends one buffered byte, unless the writer is sending. That keeps the peer from timing out while it pauses.</summary>
    public async Task TrickleAsync()
    {
        if (!await _sendLock.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            return;
        }

        try
        {
            if (_sent < _written)
            {
                await stream.WriteAsync(_buffer.AsMemory(_sent++, 1), cancellationToken);
                await stream.FlushAsync(cancellationToken);
            }
        }
        finally
        {
            _sendLock.Release();
        }
    }

    public void Dispose() => _sendLock.Dispose();

    private void MakeRoom(int sizeHint)
    {
        var roomBytes = Math.Max(sizeHint, 1);
        if (_buffer.Length - _written < roomBytes)
        {
            Send(ReserveBytes, roomBytes);
        }
    }

    private void Send(int reserveBytes, int roomBytes)
    {
        _sendLock.Wait(cancellationToken);
        try
        {
            var kept = Math.Min(reserveBytes, _written - _sent);
            stream.Write(_buffer, _sent, _written - _sent - kept);
            if (kept == 0)
            {
                stream.Flush();
            }

            var target = _buffer.Length < kept + roomBytes ? new byte[ReserveBytes + roomBytes] : _buffer;
            _buffer.AsSpan(_written - kept, kept).CopyTo(target);
            _buffer = target;
            _sent = 0;
            _written = kept;
        }
        finally
        {
            _sendLock.Release();
        }
    }
}
