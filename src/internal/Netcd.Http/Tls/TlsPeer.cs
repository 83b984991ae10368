using System.Collections.Immutable;

namespace Netcd.Http.Tls;

/// <summary>The client's identity from the handshake. A feature of every TLS connection. Immutable.</summary>
/// <param name="CommonNames">
/// The common names of the verified client certificate and then of its CAs, in chain order, with an empty string for a certificate that
/// has none. Empty if no certificate was requested.
/// </param>
public sealed record TlsPeer(ImmutableArray<string> CommonNames)
{
    /// <summary>The common name of the client certificate itself; null if there is none.</summary>
    public string? CommonName => CommonNames is [{ Length: > 0 } own, ..] ? own : null;
}
