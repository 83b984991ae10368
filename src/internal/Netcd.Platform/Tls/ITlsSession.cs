using System.Security.Authentication;

namespace Netcd.Platform.Tls;

/// <summary>TLS on one connection. Disposing it, or its stream, disposes the stream below.</summary>
public interface ITlsSession : IAsyncDisposable
{
    /// <summary>The plaintext. One read and one write may run at once.</summary>
    Stream Stream { get; }

    /// <summary>The name that the client has asked for, or empty.</summary>
    string ServerName { get; }

    /// <exception cref="AuthenticationException">Either side has refused.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    Task HandshakeAsync(CancellationToken cancellationToken);

    /// <summary>Sends close_notify, or the alert of a failed read. No write may run.</summary>
    Task ShutdownAsync();
}
