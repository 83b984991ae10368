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
    /// <summary>
    /// In this order, unlike etcd: clients that offer both, such as curl, mostly want the v2 API, which over HTTP/2 is slower and refuses
    /// <c>%00</c> in a key.
    /// </summary>
    private static readonly List<SslApplicationProtocol> Both = [SslApplicationProtocol.Http11, SslApplicationProtocol.Http2];

    private readonly CipherSuitesPolicy? _suites = CipherSuiteNames.PolicyOf(files.Settings.CipherSuites);

    public ServerHandshake Begin()
    {
        var material = files.Current;
        var verdict = new CertificateVerdict(CertificateRules.Of(files.Settings), material, time, hosts: null);
        var asksClient = files.Settings.RequiresClientCertificate;
        return new ServerHandshake(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = material.Own,
                EnabledSslProtocols = TlsVersions.Taken,
                CipherSuitesPolicy = _suites,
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
        files.Settings.ChecksAddress && client is not null && from is IPEndPoint place
            ? await AddressCheck.ProblemOfAsync(client, place.Address, cancellationToken)
            : null;
}
