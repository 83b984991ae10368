using System.Net.Security;

namespace Netcd.Platform.Tls;

/// <summary>TLS on Windows and macOS.</summary>
internal sealed class SslStreamSession(Stream transport, TlsHandshake handshake) : SslStream(transport), ITlsSession
{
    public Stream Stream => this;

    public string ServerName => TargetHostName;

    public Task HandshakeAsync(CancellationToken cancellationToken) => handshake.TargetHost is null
        ? AuthenticateAsServerAsync(handshake.ToServerOptions(), cancellationToken)
        : AuthenticateAsClientAsync(handshake.ToClientOptions(), cancellationToken);
}
