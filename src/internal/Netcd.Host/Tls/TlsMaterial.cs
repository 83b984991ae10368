using System.Numerics;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Tls;

namespace Netcd.Host.Tls;

/// <summary>The certificates for a handshake. Immutable.</summary>
/// <param name="Own">This side's certificate; null if it has none.</param>
/// <param name="Authorities">The trusted CAs.</param>
/// <param name="Revoked">The revoked serial numbers, each with the CAs that list it; null for none.</param>
public sealed record TlsMaterial(TlsIdentity? Own, X509Certificate2Collection Authorities, ILookup<BigInteger, string>? Revoked)
{
    /// <summary>Whether the system's CAs are trusted instead. Default: if <see cref="Authorities"/> is empty.</summary>
    public bool TrustsSystem { get; init; } = Authorities.Count == 0;

    /// <summary>The CAs that their file marks as distrusted, by extended key usage; null for none.</summary>
    public ILookup<string, X509Certificate2>? Distrusted { get; init; }

    /// <summary>The files that the certificates came from, and when each stops being usable.</summary>
    public IReadOnlyList<(string File, DateTimeOffset Expiry)> Expiries { get; init; } = [];

    /// <summary>The certificate to present when dialing. Default: <see cref="Own"/>.</summary>
    public TlsIdentity? ForDialing { get => field ?? Own; init; }
}
