using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Http.Requests;
using Netcd.Http.Responses;
using Netcd.Http.Tls;

namespace Netcd.Http.Connections;

/// <summary>Serves the requests of one connection in order, until either side closes it.</summary>
internal sealed class HttpConnection
{
    /// <summary>How long a closing connection keeps reading (lingering close), so that a TCP reset does not discard the response.</summary>
    private static readonly TimeSpan LingerTime = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The bytes of request heads after which a connection yields its thread. Otherwise a connection whose next request is always ready
    /// would keep the thread forever and starve its other connections.
    /// </summary>
    private const int YieldAfterHeadBytes = 256 << 10;

    /// <summary>The minimum that a request counts toward that limit, so 128 small requests cause a yield.</summary>
    private const int HeadBytesMin = 2 << 10;

    private readonly HttpServerContext _server;
    private readonly ConnectionContext _connection;
    private readonly PipeReader _input;
    private readonly PipeWriter _output;
    private readonly CancellationToken _closeRequested;
    private readonly RequestHead _head = new();
    private readonly HttpExchange _exchange;
    private readonly StallTimeout _timeout;
    private readonly IdleTracker _idle;

    private CancellationTokenSource? _aborted;

    public HttpConnection(HttpServerContext server, ConnectionContext connection)
    {
        _server = server;
        _connection = connection;
        _input = connection.Transport.Input;
        _output = SocketOutput.For(connection, server.TimeProvider);
        _closeRequested = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested
            ?? CancellationToken.None;
        Tls = connection.Features.Get<TlsPeer>();
        _idle = connection.Features.Get<IdleTracker>() ?? new IdleTracker(Disconnect);
        _timeout = new StallTimeout(server.TimeProvider, () =>
        {
            if (_idle.TryClose())
            {
                _connection.Features.Get<IConnectionGuards>()?.OnActed(ConnectionGuard.StalledClient);
            }
        });
        var body = new BodyReader(_input, _output, _timeout, _idle, server.BodyMemory);
        _exchange = new HttpExchange(this, _head, body, server.Date, _output);
    }

    /// <summary>Whether the server is stopping, so this connection takes no more requests.</summary>
    public bool IsClosing => _closeRequested.IsCancellationRequested;

    /// <summary>Whether <see cref="Aborted"/> was requested and has been cancelled.</summary>
    public bool IsAborted => _aborted is { IsCancellationRequested: true };

    /// <summary>Cancelled when the client disconnects or the server stops. Created lazily, since few requests wait.</summary>
    public CancellationToken Aborted => (_aborted ??= CancellationTokenSource.CreateLinkedTokenSource(
        _connection.ConnectionClosed, _closeRequested)).Token;

    public CancellationToken Closed => _connection.ConnectionClosed;

    /// <summary>Signals a disconnect that a write detected before the transport reported it.</summary>
    public void OnClientDisconnected() => _aborted?.Cancel();

    public void Disconnect() =>
        _connection.Abort(new ConnectionAbortedException("The peer timed out."));

    /// <summary>Returns the raw connection, for a handler that switches protocols.</summary>
    public Stream OpenStream() => new TransportStream(_input, _output);

    public System.Net.EndPoint? RemoteEndPoint => _connection.RemoteEndPoint;

    public int MeasureSlice() =>
        _connection is BridgedConnection bridged ? bridged.MeasureSlice() : Slices.SizeFor(Slices.MeasureFree(_output));

    public IConnectionMemory? Memory => _connection.Features[typeof(IConnectionMemory)] as IConnectionMemory;

    /// <summary>Null for plain HTTP.</summary>
    public TlsPeer? Tls { get; }

    public async Task RunAsync()
    {
        var closing = _closeRequested.UnsafeRegister(static state => ((HttpConnection)state!).CancelPendingIo(), this);
        _idle.SetCloseAction(_input.CancelPendingRead);
        try
        {
            await ServeAsync();
        }
        catch (Exception exception) when (IsDisconnect(exception))
        {
            HttpLog.ConnectionBroke(_server.Logger, exception);
        }
        finally
        {
            _timeout.Close();
            closing.Unregister(); // Unregister does not wait, which matters because this may run inside the callback.
            _exchange.Release();
            _head.Reset(leadingBreaksMax: 0);
            _aborted?.Dispose();
            WipeUnread();
            await _input.CompleteAsync();
            await _output.CompleteAsync();
        }
    }

    /// <summary>The connection's request loop. It is one method, so that a request allocates no async state machine.</summary>
    private async Task ServeAsync()
    {
        var bytesSinceYield = 0L;
        var headBytes = 0L;
        var isNew = true;
        var thread = Environment.CurrentManagedThreadId;
        while (true)
        {
            var reading = _input.ReadAsync();
            if ((isNew || _head.HasBegun) && !reading.IsCompleted)
            {
                _timeout.Start(); // There is no timeout between requests.
            }

            // A handler that awaited resumes on the thread that completed its wait, such as the driver's. The next request must not run
            // there.
            var read = thread == Environment.CurrentManagedThreadId
                ? await reading
                : await reading.AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var rest = read.Buffer;
            var isComplete = _head.Read(ref rest, out var problem);
            headBytes += read.Buffer.Length - rest.Length;
            if (_head.MayHoldCredentials)
            {
                read.Buffer.Slice(0, rest.Start).Wipe();
            }

            _input.AdvanceTo(rest.Start, isComplete ? rest.Start : rest.End);
            if (!isComplete)
            {
                if (_head.LooksLikeTls)
                {
                    problem = HeadError.Malformed; // A TLS client waits for a reply and may never send a line break.
                }
                else if (read.IsCompleted)
                {
                    problem = _head.HasBegun ? HeadError.Malformed : HeadError.Ended;
                }
                else if (_idle.IsClosed || (IsClosing && !_head.HasBegun))
                {
                    return;
                }
                else
                {
                    continue;
                }
            }

            _timeout.Stop();
            if (problem != HeadError.None)
            {
                await RejectAsync(problem);
                return;
            }

            if (!_idle.TryMarkBusy())
            {
                return;
            }

            isNew = false;
            thread = Environment.CurrentManagedThreadId;
            _exchange.Start();
            if (!_exchange.TryRespondDirectly())
            {
                try
                {
                    await _server.Handler.HandleAsync(_exchange);
                }
                catch (Exception exception) when (!IsDisconnect(exception))
                {
                    if (exception is OutOfMemoryException)
                    {
                        HttpLog.NoMemory(_server.Logger);
                    }
                    else
                    {
                        HttpLog.HandlerFailed(_server.Logger, exception);
                    }

                    return;
                }
            }

            var disposition = await _exchange.FinishAsync();
            var wasPost = _exchange.Method == RequestMethod.Post;
            _exchange.Release();
            // RFC 9112 §2.2. Like Go, tolerate clients that send line breaks after a POST body.
            _head.Reset(leadingBreaksMax: wasPost ? 4 : 0);
            if (disposition != ConnectionDisposition.KeepAlive || IsClosing)
            {
                if (disposition == ConnectionDisposition.CloseUnread)
                {
                    await LingerAsync();
                }

                return;
            }

            _idle.MarkIdle();
            bytesSinceYield += Math.Max(headBytes, HeadBytesMin);
            headBytes = 0;
            if (bytesSinceYield >= YieldAfterHeadBytes)
            {
                bytesSinceYield = 0;
                await Task.Yield();
            }
        }
    }

    /// <summary>Whether the client disconnected, or a handler's wait was cancelled for that reason. Neither is a server error.</summary>
    private bool IsDisconnect(Exception exception) =>
        exception is ConnectionResetException or ConnectionAbortedException ||
        (exception is OperationCanceledException && IsAborted);

    /// <summary>Zeroes unread input, which may hold the rest of a rejected or truncated request, or pipelined requests.</summary>
    private void WipeUnread()
    {
        try
        {
            if (_input.TryRead(out var unread))
            {
                unread.Buffer.Wipe();
                _input.AdvanceTo(unread.Buffer.End);
            }
        }
        catch (Exception exception) when (IsDisconnect(exception))
        {
            // The pipe of a reset connection returns no more data.
        }
    }

    private async Task RejectAsync(HeadError problem)
    {
        if (problem == HeadError.Ended)
        {
            return;
        }

        var page = HeadErrorPage.For(problem);
        HttpLog.HeadRefused(_server.Logger, problem);
        if (_head.LooksLikeTls)
        {
            _server.Rejections?.OnRejected(
                new RejectedConnection(RemoteEndPoint, "http: client sent a TLS handshake to a plain HTTP port"));
        }

        _output.Write(page);
        await _output.FlushAsync();
        if (problem == HeadError.TooLarge)
        {
            await LingerAsync();
        }
    }

    /// <summary>Discards input until the client closes or has had time to read the response.</summary>
    private async Task LingerAsync()
    {
        using var timeout = new CancellationTokenSource(LingerTime, _server.TimeProvider);
        try
        {
            while (true)
            {
                var read = await _input.ReadAsync(timeout.Token);
                read.Buffer.Wipe();
                _input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted || IsClosing)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
        }
    }

    /// <summary>On shutdown, closes an idle connection at once, and cancels a streaming response's wait for a slow client.</summary>
    private void CancelPendingIo()
    {
        _input.CancelPendingRead();
        if (_aborted is not null)
        {
            _output.CancelPendingFlush();
        }
    }
}
