using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Netcd.Http.Connections;

namespace Netcd.Http.Tls;

/// <summary>Terminates TLS on each Kestrel connection and passes the decrypted connection to <paramref name="inner"/>.</summary>
public sealed class TlsConnectionHandler(
    ConnectionHandler inner, ITlsServer server, HandshakeQueue queue, IRejectedConnectionListener rejections, TimeProvider time)
    : ConnectionHandler
{
    private static readonly StreamPipeReaderOptions ReaderOptions = new(leaveOpen: true, useZeroByteReads: true);

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var transport = connection.Transport;
        var output = SocketOutput.For(connection, time);
        try
        {
            await using var stream = new TransportStream(transport.Input, output);
            await using var tls = new SslStream(stream, leaveInnerStreamOpen: true);
            if (await TryHandshakeAsync(connection, tls, stream, output))
            {
                await Task.Yield(); // Requests are no part of the handshake's last step.
                connection.Transport = new DecryptedPipe(
                    PipeReader.Create(new TlsInputStream(tls, failure => OnReadFailed(connection, failure)), ReaderOptions),
                    new TlsOutput(tls, output));
                await inner.OnConnectedAsync(connection);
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

    /// <summary>Performs the handshake. If either side rejects it, reports that and returns false.</summary>
    private async Task<bool> TryHandshakeAsync(ConnectionContext connection, SslStream tls, TransportStream stream, PipeWriter output)
    {
        using var pacer = new HandshakePacer(queue, time);
        ServerHandshake? handshake = null;
        string reason;
        try
        {
            var read = await connection.Transport.Input.ReadAsync(pacer.TimedOut);
            if (read.Buffer.IsEmpty)
            {
                return false; // Only a probe for an open port.
            }

            var (first, isGrpc) = (read.Buffer.FirstSpan[0], ClientHello.IsOfGrpc(read.Buffer));
            connection.Transport.Input.AdvanceTo(read.Buffer.Start);
            if (first != ClientHello.RecordType)
            {
                await RespondToPlainHttpAsync(first, output);
                rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, TlsFailures.NotTls));
                return false;
            }

            await pacer.PauseAsync(isGrpc ? HandshakeStep.FirstOfGrpc : HandshakeStep.FirstOfHttp, connection.ConnectionClosed);
            if (connection.ConnectionClosed.IsCancellationRequested)
            {
                rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, "EOF"));
                return false;
            }

            pacer.Resume();
            (handshake, stream.Handshake) = (server.Begin(), pacer);
            await tls.AuthenticateAsServerAsync(handshake.Options, pacer.TimedOut);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(pacer.TimedOut, connection.ConnectionClosed);
            var client = tls.RemoteCertificate as X509Certificate2;
            if (await server.CheckAsync(client, connection.RemoteEndPoint, linked.Token) is not { } error)
            {
                connection.Features.Set(new TlsPeer(handshake.Validation().CommonNames));
                return true;
            }

            reason = error;
        }
        catch (OperationCanceledException) when (pacer.TimedOut.IsCancellationRequested)
        {
            reason = $"tls: no handshake within {(int)pacer.Limit.TotalSeconds} s";
        }
        catch (OperationCanceledException)
        {
            return false;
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

        var validation = handshake?.Validation();
        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, reason)
        {
            ServerName = tls.TargetHostName,
            Subject = validation?.Subject ?? "",
            Issuer = validation?.Issuer ?? "",
        });
        return false;
    }

    /// <summary>As in Go, a plain HTTP client gets an HTTP error.</summary>
    private static async Task RespondToPlainHttpAsync(byte first, PipeWriter output)
    {
        if (char.IsAsciiLetterUpper((char)first))
        {
            output.Write("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"u8);
            await output.FlushAsync();
        }
    }

    /// <summary>Sends close_notify, so the client can tell a clean close from truncation.</summary>
    private static async Task ShutdownAsync(SslStream tls)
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
