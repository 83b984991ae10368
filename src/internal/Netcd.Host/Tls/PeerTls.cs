using System.Net;
using Netcd.Platform.Tls;
using Netcd.Transport;

namespace Netcd.Host.Tls;

/// <summary>The client side of TLS, for dialing peers. Thread-safe.</summary>
/// <param name="source">The rules and certificates.</param>
/// <param name="time">Checks their validity period.</param>
/// <param name="domain">The name that peer certificates must have; null for the dialed host.</param>
public sealed class PeerTls(ITlsSource source, TimeProvider time, DiscoveryDomain? domain = null) : IPeerTls
{
    private readonly TlsContextCache _contexts = new(source.Policy, time);

    public IPAddress? SourceAddress { get; init; }

    /// <summary>Offers no protocol: etcd's peer port offers HTTP/2 only, and serves HTTP/1.1 without ALPN.</summary>
    public PeerHandshake Begin(string host)
    {
        var material = source.Current;
        var expected = domain?.NamesFor(host) ?? [host];
        var verifier = new CertificateVerifier(source.Policy, material, time, expected);
        return new PeerHandshake(
            new TlsHandshake(_contexts.For(material, material.ForDialing), verifier) { TargetHost = expected[0] }, () => verifier.Refusal);
    }
}
