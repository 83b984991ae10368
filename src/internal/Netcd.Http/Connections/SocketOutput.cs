using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Netcd.Http.Accepting;
using Netcd.Http.Tls;
using Netcd.Platform;

namespace Netcd.Http.Connections;

/// <summary>
/// Writes a connection's output directly to its socket. A flush is one system call on the caller's thread, and waits only if the client
/// reads too slowly. Kestrel's output needs a second pipe and a send loop per connection, which is a quarter of the cost of sending an
/// event to a watcher.
/// </summary>
internal sealed class SocketOutput : PipeWriter
{
    /// <summary>A client that reads less than this within the stall timeout counts as disconnected.</summary>
    private const int ChunkBytes = 64 << 10;

    private readonly Socket _socket;
    private readonly PipeWriter _kestrel;
    private readonly TimeProvider _time;
    private readonly IConnectionGuards? _guards;
    private readonly PooledBuffer _buffer = new();
    private volatile CancellationTokenSource? _pendingFlush; // Never disposed: it holds no resources once its timer is stopped.
    private volatile bool _isCancelled;
    private bool _isClientGone;
    private TimeSpan _stallTimeout = StallTimeout.TimeMax;

    private SocketOutput(Socket socket, ConnectionContext connection, TimeProvider time)
    {
        socket.Blocking = false; // Otherwise a send to a slow client would block the thread.
        _socket = socket;
        _kestrel = connection.Transport.Output;
        _time = time;
        _guards = connection.Features.Get<IConnectionGuards>();
    }

    /// <summary>Returns the writer for a connection: directly to the socket, unless a layer such as TLS transforms the bytes.</summary>
    public static PipeWriter For(ConnectionContext connection, TimeProvider time) =>
        connection.Features.Get<IConnectionSocketFeature>() is { } feature
        && connection.Features.Get<TlsPeer>() is null
            ? new SocketOutput(feature.Socket, connection, time)
            : connection.Transport.Output;

    /// <summary>The same for HTTP/2, whose pings detect dead clients: one that does not read is not timed out, also below TLS.</summary>
    public static PipeWriter WithoutTimeoutFor(ConnectionContext connection, TimeProvider time)
    {
        var output = For(connection, time);
        if ((output is TlsOutput tls ? tls.Transport : output) is SocketOutput socket)
        {
            socket._stallTimeout = Timeout.InfiniteTimeSpan;
        }

        return output;
    }

    public int MeasureFree() => SocketSendBuffer.MeasureFree(_socket) ?? Slices.AssumedFreeBytes;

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
        _pendingFlush?.Cancel();
    }

    /// <summary>Stops sending. Kestrel then closes its side of the connection.</summary>
    public override void Complete(Exception? exception = null)
    {
        _buffer.Clear();
        _kestrel.Complete(exception);
    }

    private ValueTask<FlushResult> SendAsync(ReadOnlyMemory<byte> rest)
    {
        while (!rest.IsEmpty && !_isClientGone)
        {
            if (!TrySend(rest.Span, out var sent))
            {
                return SendRemainingAsync(rest);
            }

            rest = rest[sent..];
        }

        _buffer.Clear();
        return new ValueTask<FlushResult>(Result());
    }

    /// <summary>Returns false if the send would block.</summary>
    private bool TrySend(ReadOnlySpan<byte> bytes, out int sent)
    {
        try
        {
            sent = _socket.Send(bytes, SocketFlags.None, out var error);
            _isClientGone = error is not (SocketError.Success or SocketError.WouldBlock or SocketError.TryAgain);
            return error is not (SocketError.WouldBlock or SocketError.TryAgain);
        }
        catch (ObjectDisposedException)
        {
            sent = 0;
            _isClientGone = true;
            return true;
        }
    }

    private async ValueTask<FlushResult> SendRemainingAsync(ReadOnlyMemory<byte> rest)
    {
        var cancellation = new CancellationTokenSource(_stallTimeout, _time);
        _pendingFlush = cancellation;
        try
        {
            if (_isCancelled)
            {
                return Result();
            }

            while (!rest.IsEmpty)
            {
                var sent = await _socket.SendAsync(rest[..Math.Min(rest.Length, ChunkBytes)], SocketFlags.None, cancellation.Token);
                rest = rest[sent..];
                cancellation.CancelAfter(_stallTimeout);
            }
        }
        catch (OperationCanceledException)
        {
            _isClientGone = !_isCancelled; // Timed out: the client is not reading.
            if (_isClientGone)
            {
                _guards?.OnActed(ConnectionGuard.StalledClient);
            }
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            _isClientGone = true;
        }
        finally
        {
            _pendingFlush = null;
            cancellation.CancelAfter(Timeout.InfiniteTimeSpan);
            _buffer.Clear();
        }

        return Result();
    }

    private FlushResult Result() => new(_isCancelled, _isClientGone);
}
