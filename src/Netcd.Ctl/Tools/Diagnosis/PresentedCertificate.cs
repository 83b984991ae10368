using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.SharedSource;
using Netcd.SharedSource.X509;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The certificate that a server presents.</summary>
/// <param name="NotAfter">The expiry time.</param>
/// <param name="Problem">Why a client refuses it; null if it does not.</param>
internal sealed record PresentedCertificate(DateTimeOffset NotAfter, string? Problem)
{
    /// <summary>Fetches the certificate. Returns null if the server does not use TLS or is unreachable.</summary>
    public static async Task<PresentedCertificate?> FetchAsync(NetcdClientOptions options, Uri url)
    {
        var result = default(PresentedCertificate);
        using var timeout = new CancellationTokenSource(options.ConnectTimeout);
        try
        {
            using var socket = await TcpConnector.ConnectAsync(new DnsEndPoint(url.Host, url.Port), timeout.Token);
            using var own = TlsClientCertificate.Of(options.Certificate, options.Intermediates, nameof(options));
            await using var tls = new SslStream(new NetworkStream(socket));
            var trusted = TrustedCas.OfServers(options.Authorities);
            var settings = new SslClientAuthenticationOptions
            {
                TargetHost = url.Host,
                ClientCertificateContext = own?.Context, // Without it, the member would log a rejected connection.
                CertificateChainPolicy = trusted.Policy,
                // Accept any certificate: this connection only inspects it and carries no data.
#pragma warning disable CA5359
                RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                {
                    var problem = trusted.FindServerProblem(url.IdnHost, certificate, chain);
                    result = certificate is X509Certificate2 presented
                        ? new PresentedCertificate(presented.NotAfter.ToUniversalTime(), problem)
                        : null;
                    return true;
                },
#pragma warning restore CA5359
            };
            await tls.AuthenticateAsClientAsync(settings, timeout.Token);
        }
        catch (Exception problem) when (problem is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // The server does not use TLS, is unreachable, or demanded a client certificate after presenting its own.
        }

        return result;
    }

    /// <summary>Suggests a fix for a failed handshake with <paramref name="url"/>.</summary>
    public string Advise(Uri url, bool hasClientCertificate)
    {
        if (Says(CertificateChecks.OutOfDate))
        {
            return $"Its certificate is not valid now (its expiry date is "
                + $"{NotAfter:yyyy-MM-dd}). Replace it, and check the clocks of both machines.";
        }

        if (Says("x509: certificate is not valid for"))
        {
            return $"Its certificate is not valid for {url.Host}. Use a name or address that is in it, or have it reissued.";
        }

        return Says(PathSearch.UnknownAuthority)
            ? "Its certificate is signed by an unknown CA. Give that CA's certificate with --cacert."
            : Problem is not null ? $"Its certificate is refused: {Problem}. See \"Rejected connections\" in tls.md."
            : hasClientCertificate ? "It refuses the client certificate: that has expired, or has another CA. The member's log says why."
            : "It requires a client certificate. Give one with --cert and --key.";
    }

    private bool Says(string text) => Problem is not null && Problem.StartsWith(text, StringComparison.Ordinal);
}
