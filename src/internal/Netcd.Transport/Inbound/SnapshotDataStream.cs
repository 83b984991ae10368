using Netcd.Transport.Framing;

namespace Netcd.Transport.Inbound;

/// <summary>A forward-only stream over the data of an incoming snapshot.</summary>
/// <param name="input">Positioned at the start of the data.</param>
/// <param name="lengthBytes">The length of the data.</param>
/// <param name="readRest">Reads the rest of the message. Called before the last data is returned.</param>
internal sealed class SnapshotDataStream(FrameReader input, long lengthBytes, Func<ValueTask> readRest) : Stream
{
    private long _remainingBytes = lengthBytes;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length { get; } = lengthBytes;

    public override long Position
    {
        get => Length - _remainingBytes;
        set => throw new NotSupportedException();
    }

    /// <exception cref="EndOfStreamException">The sender disconnected early.</exception>
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var wanted = buffer[..(int)Math.Min(buffer.Length, _remainingBytes)];
        if (wanted.IsEmpty)
        {
            return 0;
        }

        var read = await input.ReadPartAsync(wanted);
        if (read == 0)
        {
            throw new EndOfStreamException("unexpected EOF");
        }

        _remainingBytes -= read;
        if (_remainingBytes == 0)
        {
            await readRest();
        }

        return read;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Blocks. For synchronous readers.</summary>
    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer.AsMemory(offset, count), CancellationToken.None).AsTask().GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
