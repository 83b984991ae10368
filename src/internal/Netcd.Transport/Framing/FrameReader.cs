using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Netcd.Transport.Framing;

/// <summary>
/// Reads integers and length-prefixed blocks from a stream. The buffer grows with the data received, never with a declared length.
/// </summary>
/// <remarks>One reader at a time. Returned memory is valid until the next call.</remarks>
internal sealed class FrameReader : IDisposable
{
    /// <summary>The maximum block size, as in etcd 3.4.</summary>
    public const int BlockBytesMax = 512 * 1024 * 1024;

    private const int InitialBufferBytes = 64 * 1024;

    private readonly Stream _stream;
    private readonly TimeSpan _readTimeout;
    private readonly CancellationToken _stopped;
    private readonly CancellationTokenSource _deadline;
    private readonly CancellationTokenRegistration _stopRegistration;
    private byte[] _buffer = new byte[InitialBufferBytes];
    private int _start;
    private int _end;

    /// <param name="stream">The stream to read. Not disposed by this class.</param>
    /// <param name="time">The clock for the timeout.</param>
    /// <param name="readTimeout">How long a read may wait without receiving data.</param>
    /// <param name="stopped">Cancels reads.</param>
    public FrameReader(Stream stream, TimeProvider time, TimeSpan readTimeout, CancellationToken stopped)
    {
        _stream = stream;
        _readTimeout = readTimeout;
        _stopped = stopped;
        _deadline = new CancellationTokenSource(readTimeout, time);
        _stopRegistration = stopped.UnsafeRegister(static state => ((CancellationTokenSource)state!).Cancel(), _deadline);
    }

    /// <summary>The number of bytes received so far.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>Whether all received bytes are consumed.</summary>
    public bool IsDrained => _start == _end;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<byte> ReadByteAsync() => (await ReadAsync(sizeof(byte))).Span[0];

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ulong> ReadUInt64Async() =>
        BinaryPrimitives.ReadUInt64BigEndian((await ReadAsync(sizeof(ulong))).Span);

    /// <summary>Reads a length-prefixed block.</summary>
    /// <exception cref="FrameException">The length exceeds <see cref="BlockBytesMax"/>.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ReadOnlyMemory<byte>> ReadBlockAsync() => await ReadBlockAsync(await ReadUInt64Async());

    /// <summary>Reads a block of known length.</summary>
    /// <exception cref="FrameException">The length exceeds <see cref="BlockBytesMax"/>.</exception>
    public ValueTask<ReadOnlyMemory<byte>> ReadBlockAsync(ulong lengthBytes) => lengthBytes <= BlockBytesMax
        ? ReadAsync((int)lengthBytes)
        : throw new FrameException($"a frame declares {lengthBytes} bytes, the limit is {BlockBytesMax}");

    /// <exception cref="EndOfStreamException">The stream ends too early.</exception>
    /// <exception cref="TimeoutException">No data arrived within the read timeout.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(int lengthBytes)
    {
        while (_end - _start < lengthBytes)
        {
            MakeRoom();
            var read = await ReadSomeAsync(_buffer.AsMemory(_end));
            _end += read > 0
                ? read
                : throw new EndOfStreamException(_end == _start ? "EOF" : "unexpected EOF");
        }

        var block = _buffer.AsMemory(_start, lengthBytes);
        _start += lengthBytes;
        return block;
    }

    /// <summary>
    /// Reads the available data, at least one byte, directly into <paramref name="output"/>. Returns 0 at the end of the stream.
    /// </summary>
    public ValueTask<int> ReadPartAsync(Memory<byte> output)
    {
        if (_start == _end)
        {
            return ReadSomeAsync(output);
        }

        var length = Math.Min(output.Length, _end - _start);
        _buffer.AsSpan(_start, length).CopyTo(output.Span);
        _start += length;
        return ValueTask.FromResult(length);
    }

    /// <summary>Returns the buffered data without consuming it, waiting until there is more than the caller has already seen.</summary>
    /// <param name="seenBytes">The number of bytes already seen; 0 returns whatever is available.</param>
    /// <returns>The buffered data. At the end of the stream it is no longer than before.</returns>
    public async ValueTask<ReadOnlyMemory<byte>> PeekAsync(int seenBytes)
    {
        if (_end - _start <= seenBytes)
        {
            MakeRoom();
            _end += await ReadSomeAsync(_buffer.AsMemory(_end));
        }

        return _buffer.AsMemory(_start, _end - _start);
    }

    /// <summary>Releases the memory that large messages needed, unless it holds unread bytes.</summary>
    public void Shrink()
    {
        if (IsDrained && _buffer.Length > InitialBufferBytes)
        {
            (_buffer, _start, _end) = (new byte[InitialBufferBytes], 0, 0);
        }
    }

    public void Dispose()
    {
        _stopRegistration.Dispose();
        _deadline.Dispose();
    }

    /// <summary>
    /// Compacts a full buffer, or doubles it if more than half is unread, so that each byte is copied only once or twice.
    /// </summary>
    private void MakeRoom()
    {
        if (_start == _end)
        {
            _start = _end = 0;
        }

        if (_end < _buffer.Length)
        {
            return;
        }

        var unread = _buffer.AsSpan(_start, _end - _start);
        var target = unread.Length > _buffer.Length / 2 ? new byte[_buffer.Length * 2] : _buffer;
        unread.CopyTo(target);
        _buffer = target;
        (_start, _end) = (0, unread.Length);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadSomeAsync(Memory<byte> output)
    {
        _stopped.ThrowIfCancellationRequested();
        _deadline.CancelAfter(_readTimeout);
        try
        {
            var read = await _stream.ReadAsync(output, _deadline.Token);
            ReceivedBytes += read;
            return read;
        }
        catch (OperationCanceledException) when (!_stopped.IsCancellationRequested)
        {
            throw new TimeoutException("i/o timeout");
        }
        finally
        {
            _deadline.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }
}
