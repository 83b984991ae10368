using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Http.Tls;

namespace Netcd.Host.Tls;

/// <summary>The server side of TLS on one kind of port. Thread-safe.</summary>
/// <param name="source">The rules and certificates.</param>
/// <param name="time">Checks their validity period.</param>
internal sealed class TlsServer(ITlsSource source, TimeProvider time) : ITlsServer
{
    /// <summary>Prefers HTTP/2, as etcd does: proxies offer both protocols for gRPC.</summary>
    private static readonly List<SslApplicationProtocol> AlpnProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];

    private readonly PeerAddressCheck _addresses = new(time, static address => [Dns.GetHostEntry(address).HostName], source.ListHostNames);

    public ServerHandshake Begin(bool offersHttp2)
    {
        var material = source.Current;
        var verifier = new CertificateVerifier(source.Policy, material, time, hosts: null);
        var requiresCertificate = source.Policy.RequiresClientCertificate;
        return new ServerHandshake(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = material.Own,
                EnabledSslProtocols = source.Policy.Protocols,
                CipherSuitesPolicy = source.Policy.CipherSuites,
                ClientCertificateRequired = requiresCertificate,
                CertificateChainPolicy = requiresCertificate ? verifier.Policy : null,
                RemoteCertificateValidationCallback = requiresCertificate ? verifier.Verify : null,
                AllowRenegotiation = false,
                AllowTlsResume = !requiresCertificate, // A session ticket lacks the intermediates.
                ApplicationProtocols = offersHttp2 ? AlpnProtocols : null, // No ALPN means HTTP/1.1.
            },
            () => verifier.OnClient);
    }

    public async ValueTask<string?> CheckAsync(
        X509Certificate2? client, EndPoint? from, CancellationToken cancellationToken) =>
        source.Policy.VerifiesClientAddress && client is not null && from is IPEndPoint remote
            ? await _addresses.FindProblemAsync(client, remote.Address, cancellationToken)
            : null;
}
