using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Netcd.Http.Accepting;
using Netcd.Http.Connections;
using Netcd.Platform.Tls;

namespace Netcd.Http.Tls;

/// <summary>Terminates TLS on the connections of a port. Thread-safe.</summary>
public sealed class TlsTermination(
    ITlsServer server, HandshakeQueue queue, IRejectedConnectionListener rejections, TimeProvider time, int? blockBytes = null)
{
    private readonly StreamPipeReaderOptions _readerOptions = new(bufferSize: blockBytes ?? -1, leaveOpen: true, useZeroByteReads: true);

    /// <summary>How long a port without plain HTTP waits for the first bytes.</summary>
    public static TimeSpan HelloTimeout => HandshakeTimeout.TimeMax;

    /// <summary>Performs the handshake, and passes the decrypted connection to <paramref name="next"/>.</summary>
    public async Task ServeAsync(ConnectionContext connection, Preface preface, bool offersHttp2, ConnectionDelegate next)
    {
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(next);
        if (preface is not (Preface.Tls or Preface.TlsOfGrpc))
        {
            await RefuseAsync(connection, preface);
            return;
        }

        var step = preface == Preface.TlsOfGrpc ? HandshakeStep.FirstOfGrpc : HandshakeStep.FirstOfHttp;
        var transport = connection.Transport;
        var output = SocketOutput.For(connection, time);
        try
        {
            await using var stream = new TransportStream(transport.Input, output);
            await using var tls = await TryHandshakeAsync(connection, step, offersHttp2, stream, output);
            if (tls is not null)
            {
                if (preface != Preface.TlsOfGrpc || !offersHttp2)
                {
                    await Task.Yield(); // Requests are no part of the handshake's last step. HTTP/2 leaves this thread anyway.
                }

                connection.Transport = new DecryptedPipe(
                    PipeReader.Create(new TlsInputStream(tls.Stream, failure => OnReadFailed(connection, failure)), _readerOptions),
                    new TlsOutput(tls.Stream, output));
                await next(connection);
                await ShutdownAsync(tls);
            }
        }
        finally
        {
            connection.Transport = transport;
            await transport.Input.CompleteAsync();
            await output.CompleteAsync();
        }
    }

    /// <summary>Performs the handshake. If either side rejects it, reports that and returns null.</summary>
    private async Task<ITlsSession?> TryHandshakeAsync(
        ConnectionContext connection, HandshakeStep first, bool offersHttp2, TransportStream stream, PipeWriter output)
    {
        using var timeout = new HandshakeTimeout(queue, time);
        ServerHandshake? handshake = null;
        ITlsSession? tls = null;
        string reason;
        try
        {
            if (queue.IsBacklogged)
            {
                connection.Features.Get<IConnectionGuards>()?.OnActed(ConnectionGuard.BusyPool);
            }

            await timeout.PauseAsync(first, connection.ConnectionClosed);
            if (connection.ConnectionClosed.IsCancellationRequested)
            {
                rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, "EOF"));
                return null;
            }

            timeout.Resume();
            (handshake, stream.Handshake) = (server.Begin(offersHttp2), timeout);
            tls = (queue.IsBacklogged ? handshake.Options with { IsBacklogged = true } : handshake.Options).Open(stream);
            await tls.HandshakeAsync(timeout.TimedOut);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.TimedOut, connection.ConnectionClosed);
            if (await server.CheckAsync(handshake.Validation().Certificate, connection.RemoteEndPoint, linked.Token) is not { } error)
            {
                connection.Features.Set(new TlsPeer(handshake.Validation().CommonNames));
                return tls;
            }

            reason = error;
        }
        catch (OperationCanceledException) when (timeout.TimedOut.IsCancellationRequested)
        {
            connection.Features.Get<IConnectionGuards>()?.OnActed(ConnectionGuard.StalledClient);
            reason = DescribeTimeout(timeout.Limit);
        }
        catch (OperationCanceledException)
        {
            tls?.Stream.Dispose();
            return null;
        }
        catch (Exception failure) when (TlsFailures.IsTlsFailure(failure))
        {
            reason = handshake?.Validation().Error ?? TlsFailures.Describe(failure);
            await output.FlushAsync(CancellationToken.None); // Send a buffered alert.
        }
        finally
        {
            stream.Handshake = null;
        }

        var certificate = handshake?.Validation().Certificate;
        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, reason)
        {
            ServerName = tls?.ServerName ?? "",
            Subject = certificate?.Subject ?? "",
            Issuer = certificate?.Issuer ?? "",
        });
        tls?.Stream.Dispose();
        return null;
    }

    /// <summary>As in Go, a plain HTTP client gets an HTTP error.</summary>
    private async Task RefuseAsync(ConnectionContext connection, Preface preface)
    {
        var reason = preface == Preface.TimedOut ? DescribeTimeout(HelloTimeout) : TlsFailures.NotTls;
        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, reason));
        if (preface is Preface.Http1 or Preface.Http2)
        {
            connection.Transport.Output.Write("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"u8);
            await connection.Transport.Output.FlushAsync();
        }
    }

    private static string DescribeTimeout(TimeSpan limit) => $"tls: no handshake within {(int)limit.TotalSeconds} s";

    /// <summary>Sends close_notify, so the client can tell a clean close from truncation.</summary>
    private static async Task ShutdownAsync(ITlsSession tls)
    {
        try
        {
            await tls.ShutdownAsync();
        }
        catch (Exception failure) when (TlsFailures.IsTlsFailure(failure))
        {
            // The client has already disconnected.
        }
    }

    /// <summary>With TLS 1.3, a client's rejection of the server certificate arrives only after the handshake.</summary>
    private void OnReadFailed(ConnectionContext connection, Exception failure)
    {
        var reason = TlsFailures.Describe(failure);
        if (reason.StartsWith("remote error", StringComparison.Ordinal))
        {
            rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, reason));
        }
    }

    private sealed record DecryptedPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
