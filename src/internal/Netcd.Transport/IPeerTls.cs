using System.Net;
using Netcd.Platform.Tls;

namespace Netcd.Transport;

/// <summary>Provides the TLS settings for dialing peers. Thread-safe.</summary>
public interface IPeerTls
{
    /// <summary>The address to dial from, which peers compare with the certificate; null leaves it to the routing table.</summary>
    IPAddress? SourceAddress => null;

    /// <summary>Prepares a handshake with the peer at <paramref name="host"/>, using the current certificates.</summary>
    PeerHandshake Begin(string host);
}

/// <summary>The settings of one TLS handshake. Immutable.</summary>
/// <param name="Options">The client authentication options.</param>
/// <param name="RejectionReason">Returns why <paramref name="Options"/> rejected the peer's certificate, or null if it did not.</param>
public sealed record PeerHandshake(TlsHandshake Options, Func<string?> RejectionReason);
