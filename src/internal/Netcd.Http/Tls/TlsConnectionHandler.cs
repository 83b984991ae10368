using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Netcd.Http.Connections;

namespace Netcd.Http.Tls;

/// <summary>Terminates TLS on each Kestrel connection and passes the decrypted connection to <paramref name="inner"/>.</summary>
public sealed class TlsConnectionHandler(
    ConnectionHandler inner, ITlsServer server, IRejectedConnectionListener rejections, TimeProvider time) : ConnectionHandler
{
    /// <summary>Keeps a silent client from holding a connection forever.</summary>
    private static readonly TimeSpan HandshakeTimeMax = TimeSpan.FromSeconds(10);

    private const byte HandshakeRecord = 22;

    private static readonly StreamPipeReaderOptions ReaderOptions = new(leaveOpen: true, useZeroByteReads: true);

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        await Task.Yield(); // A handshake needs too much CPU time to run on the socket thread.
        var transport = connection.Transport;
        var output = SocketOutput.For(connection, time);
        try
        {
            await using var stream = new TransportStream(transport.Input, output);
            await using var tls = new SslStream(stream, leaveInnerStreamOpen: true);
            if (await TryHandshakeAsync(connection, tls, output))
            {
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
    private async Task<bool> TryHandshakeAsync(ConnectionContext connection, SslStream tls, PipeWriter output)
    {
        using var deadline = new CancellationTokenSource(HandshakeTimeMax, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, connection.ConnectionClosed);
        var handshake = server.Begin();
        string reason;
        try
        {
            if (!await StartsWithTlsAsync(connection.Transport.Input, output, deadline.Token))
            {
                reason = TlsFailures.NotTls;
            }
            else
            {
                await tls.AuthenticateAsServerAsync(handshake.Options, deadline.Token);
                var client = tls.RemoteCertificate as X509Certificate2;
                if (await server.CheckAsync(client, connection.RemoteEndPoint, linked.Token) is not { } error)
                {
                    connection.Features.Set(new TlsPeer(handshake.Validation().CommonNames));
                    return true;
                }

                reason = error;
            }
        }
        catch (ClosedBeforeHandshakeException)
        {
            return false; // Only a probe for an open port.
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            reason = "tls: no handshake within 10 s";
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        catch (Exception failure) when (TlsFailures.IsTlsFailure(failure))
        {
            reason = handshake.Validation().Error ?? TlsFailures.Describe(failure);
            await output.FlushAsync(CancellationToken.None); // Send a buffered alert.
        }

        var validation = handshake.Validation();
        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, reason)
        {
            ServerName = tls.TargetHostName,
            Subject = validation.Subject,
            Issuer = validation.Issuer,
        });
        return false;
    }

    /// <summary>Whether the first byte starts a TLS handshake. As in Go, a plain HTTP client gets an HTTP error.</summary>
    private static async Task<bool> StartsWithTlsAsync(
        PipeReader input, PipeWriter output, CancellationToken cancellationToken)
    {
        var read = await input.ReadAsync(cancellationToken);
        if (read.Buffer.IsEmpty)
        {
            throw new ClosedBeforeHandshakeException();
        }

        var first = read.Buffer.FirstSpan[0];
        input.AdvanceTo(read.Buffer.Start);
        if (char.IsAsciiLetterUpper((char)first))
        {
            output.Write("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"u8);
            await output.FlushAsync(cancellationToken);
        }

        return first == HandshakeRecord;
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

    private sealed class ClosedBeforeHandshakeException : Exception;
}
