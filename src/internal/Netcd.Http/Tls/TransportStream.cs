using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Http.Tls;

/// <summary>Adapts a connection's pipes to the inner stream that TLS needs.</summary>
internal sealed class TransportStream(PipeReader input, PipeWriter output) : Stream
{
    /// <summary>Set during a handshake, which then goes on through its queue after each wait.</summary>
    public HandshakeTimeout? Handshake { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Reads the available bytes. With an empty buffer, only waits for data (a zero-byte read).</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Handshake is not null && buffer.IsEmpty)
        {
            return new(0); // Queue with the bytes in hand: a reset would discard a client's alert that is still in the pipe.
        }

        var pending = Handshake?.ReadAsync(input, cancellationToken) ?? input.ReadAsync(cancellationToken);
        return pending.IsCompletedSuccessfully
            ? new ValueTask<int>(Consume(pending.Result, buffer))
            : AwaitReadAsync(pending, buffer);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Handshake?.OnSent();
        var flush = output.WriteAsync(buffer, cancellationToken);
        if (!flush.IsCompletedSuccessfully)
        {
            return AwaitFlushAsync(flush);
        }

        ThrowIfDisconnected(flush.Result);
        return ValueTask.CompletedTask;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>Only buffers. On Windows, SslStream writes the alert about a rejected certificate synchronously.</summary>
    public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private int Consume(ReadResult read, Memory<byte> buffer)
    {
        var length = (int)Math.Min(read.Buffer.Length, buffer.Length);
        var taken = read.Buffer.Slice(0, length);
        taken.CopyTo(buffer.Span);
        input.AdvanceTo(taken.End); // The segments may be reused after this.
        return length;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> AwaitReadAsync(ValueTask<ReadResult> pending, Memory<byte> buffer) =>
        Consume(await pending, buffer);

    private static async ValueTask AwaitFlushAsync(ValueTask<FlushResult> pending) => ThrowIfDisconnected(await pending);

    /// <summary>A cancelled flush may have truncated a TLS record, but whoever cancelled it also closes the connection.</summary>
    private static void ThrowIfDisconnected(FlushResult flush)
    {
        if (flush.IsCompleted)
        {
            throw new ConnectionResetException("The client is gone.");
        }
    }
}
