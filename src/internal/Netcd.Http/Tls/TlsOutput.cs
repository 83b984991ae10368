using System.IO.Pipelines;
using Netcd.Http.Connections;

namespace Netcd.Http.Tls;

/// <summary>The output of a TLS connection. A flush encrypts the buffered bytes and sends them on the caller's thread.</summary>
internal sealed class TlsOutput(Stream tls, PipeWriter transport) : PipeWriter
{
    private readonly PooledBuffer _buffer = new();
    private volatile bool _isCancelled;
    private bool _isClientGone;

    public PipeWriter Transport => transport;

    public override Memory<byte> GetMemory(int sizeHint = 0) => _buffer.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _buffer.GetSpan(sizeHint);

    public override void Advance(int bytes) => _buffer.Advance(bytes);

    /// <summary>Sends all buffered bytes. The result has <c>IsCompleted</c> set if the client disconnected.</summary>
    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => SendAsync(_buffer.WrittenMemory);

    /// <summary>Writes and flushes, without a copy if nothing is buffered.</summary>
    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default) =>
        _buffer.Written.IsEmpty ? SendAsync(source) : base.WriteAsync(source, cancellationToken);

    /// <summary>Cancels the flush that is waiting for a slow client. If there is none, cancels the next one that would wait.</summary>
    public override void CancelPendingFlush()
    {
        _isCancelled = true;
        transport.CancelPendingFlush();
    }

    /// <summary>Stops sending. The underlying transport stays open for the TLS shutdown.</summary>
    public override void Complete(Exception? exception = null) => _buffer.Clear();

    private ValueTask<FlushResult> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        var write = bytes.IsEmpty || _isClientGone ? ValueTask.CompletedTask : tls.WriteAsync(bytes, CancellationToken.None);
        if (!write.IsCompletedSuccessfully)
        {
            return AwaitAsync(write);
        }

        _buffer.Clear();
        return new ValueTask<FlushResult>(Result());
    }

    private async ValueTask<FlushResult> AwaitAsync(ValueTask write)
    {
        try
        {
            await write;
        }
        catch (Exception failure) when (TlsFailures.IsTlsFailure(failure))
        {
            _isClientGone = true;
        }
        finally
        {
            _buffer.Clear();
        }

        return Result();
    }

    private FlushResult Result() => new(_isCancelled, _isClientGone);
}
