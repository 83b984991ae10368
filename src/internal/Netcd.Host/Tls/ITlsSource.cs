using System.Net;

namespace Netcd.Host.Tls;

/// <summary>Provides the TLS rules and certificates of one kind of port. Thread-safe.</summary>
public interface ITlsSource
{
    TlsPolicy Policy { get; }

    /// <summary>The certificates to use now. Each handshake reads this, so they can be renewed.</summary>
    TlsMaterial Current { get; }

    /// <summary>Returns more host names of a peer's address than the one that the system's resolver returns. It may block.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">No name server responded.</exception>
    string[] ListHostNames(IPAddress address) => [];
}
