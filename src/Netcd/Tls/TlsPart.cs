using System.Numerics;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Tls;

namespace Netcd.Tls;

/// <summary>What a reload replaces or keeps as a whole.</summary>
internal closed record TlsPart
{
    public IEnumerable<X509Certificate2> Certificates => this switch
    {
        Pair pair => [pair.Keys.Certificate, .. pair.Keys.Intermediates],
        Cas cas => cas.File.Certificates,
        _ => [],
    };

    /// <summary>Lists the certificates that must be valid, given the trusted CAs.</summary>
    public DatedFile[] ListDated(X509Certificate2Collection trusted) => this switch
    {
        Pair pair when pair.Keys.ListIssuers(trusted) is [_, ..] issuers =>
            [pair.File, pair.File with { Certificates = issuers, Part = ": the CA certificate in its chain" }],
        Pair pair => [pair.File],
        Cas cas => [cas.File],
        _ => [],
    };

    public sealed record Pair(DatedFile File, KeyPair Keys, TlsIdentity Identity) : TlsPart;

    public sealed record Cas(DatedFile File, ILookup<string, X509Certificate2> Distrusted) : TlsPart;

    public sealed record Crl(ILookup<BigInteger, string> Revoked) : TlsPart;
}
