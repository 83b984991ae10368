using System.Net;

namespace Netcd.Host.Tls;

/// <summary>Provides the TLS rules and certificates of one kind of port. Thread-safe.</summary>
public interface ITlsSource
{
    TlsPolicy Policy { get; }

    /// <summary>The certificates to use now. Each handshake reads this, so they can be renewed.</summary>
    TlsMaterial Current { get; }

    /// <summary>Returns the host names of a peer's address, and blocks meanwhile. The system's resolver returns only the first.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">There is none, or no name server responded.</exception>
    string[] ListHostNames(IPAddress address) => [Dns.GetHostEntry(address).HostName];
}
