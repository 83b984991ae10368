using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Http.Tls;
using Netcd.Platform.Tls;

namespace Netcd.Host.Tls;

/// <summary>The server side of TLS on one kind of port. Thread-safe.</summary>
/// <param name="source">The rules and certificates.</param>
/// <param name="time">Checks their validity period.</param>
internal sealed class TlsServer(ITlsSource source, TimeProvider time) : ITlsServer
{
    private readonly TlsContextCache _contexts = new(source.Policy, time);
    private readonly PeerAddressCheck _addresses = new(time, static address => [Dns.GetHostEntry(address).HostName], source.ListHostNames);
    private volatile VerifiedClients? _verified;

    public ServerHandshake Begin(bool offersHttp2)
    {
        var material = source.Current;
        var verified = _verified is { } known && ReferenceEquals(known.Material, material) ? known : _verified = new(material);
        var verifier = new CertificateVerifier(source.Policy, material, time, hosts: null)
        {
            Verified = material.TrustsSystem ? null : verified, // The system's CAs change unnoticed.
        };
        var handshake = new TlsHandshake(_contexts.For(material, material.Own), source.Policy.RequiresClientCertificate ? verifier : null);
        return new ServerHandshake(handshake with { OffersHttp2 = offersHttp2 }, () => verifier.OnClient);
    }

    public async ValueTask<string?> CheckAsync(
        X509Certificate2? client, EndPoint? from, CancellationToken cancellationToken) =>
        source.Policy.VerifiesClientAddress && client is not null && from is IPEndPoint remote
            ? await _addresses.FindProblemAsync(client, remote.Address, cancellationToken)
            : null;
}
