using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Http.Tls;

namespace Netcd.Tls;

/// <summary>The server's end of TLS on the listeners for clients, or for members. Thread-safe.</summary>
/// <param name="files">The certificates.</param>
/// <param name="time">Says whether they are valid.</param>
/// <param name="speaksHttp2">Whether clients that want nothing but HTTP/2, as those of gRPC, are served.</param>
internal sealed class TlsServer(TlsFiles files, TimeProvider time, bool speaksHttp2) : ITlsServer
{
    /// <summary>Prefers HTTP/2, as etcd does: proxies offer both protocols for gRPC.</summary>
    private static readonly List<SslApplicationProtocol> Both = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];

    public ServerHandshake Begin()
    {
        var material = files.Current;
        var verdict = new CertificateVerdict(files.Policy, material, time, hosts: null);
        var asksClient = files.Policy.RequiresClientCertificate;
        return new ServerHandshake(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = material.Own,
                EnabledSslProtocols = files.Policy.Protocols,
                CipherSuitesPolicy = files.Policy.CipherSuites,
                ClientCertificateRequired = asksClient,
                CertificateChainPolicy = asksClient ? verdict.Policy : null,
                RemoteCertificateValidationCallback = asksClient ? verdict.Judge : null,
                AllowRenegotiation = false,
                AllowTlsResume = !asksClient, // The ticket of a client has its certificate, but not its intermediates.
                ApplicationProtocols = speaksHttp2 ? Both : null, // Null: none is chosen, and that means HTTP/1.1.
            },
            () => verdict.OnClient);
    }

    public async ValueTask<string?> CheckAsync(
        X509Certificate2? client, EndPoint? from, CancellationToken cancellationToken) =>
        files.Policy.VerifiesClientAddress && client is not null && from is IPEndPoint place
            ? await AddressCheck.ProblemOfAsync(client, place.Address, cancellationToken)
            : null;
}
