using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit.Certificates;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Writes keys in sequence over TLS, with a new connection and handshake for each.</summary>
/// <param name="url">The member to write through.</param>
/// <param name="initialCertificate">The initial client certificate.</param>
/// <param name="trusted">The trusted CAs, in PEM.</param>
internal sealed class TlsWriter(string url, IssuedCertificate initialCertificate, string trusted)
{
    private volatile int _acknowledged;
    private volatile IssuedCertificate _certificate = initialCertificate;

    /// <summary>The number of acknowledged writes. Their keys are 1 to this number, under /secure.</summary>
    public int Acknowledged => _acknowledged;

    /// <summary>Switches to another client certificate, starting with the next connection.</summary>
    public void UseCertificate(IssuedCertificate certificate) => _certificate = certificate;

    /// <summary>Writes until canceled. Any failed write fails the test.</summary>
    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            using var handler = NewHandler();
            using var http = new HttpClient(handler);
            var key = (_acknowledged + 1).ToString(CultureInfo.InvariantCulture);
            using var form = new FormUrlEncodedContent([new("value", key)]);
            using var response = await http.PutAsync(
                new Uri($"{url}/v2/keys/secure/{key}?prevExist=false"), form, CancellationToken.None);
            Assert.True(
                response.StatusCode == HttpStatusCode.Created,
                $"{key}: {response.StatusCode} {await response.Content.ReadAsStringAsync(CancellationToken.None)}");
            _acknowledged++;
        }
    }

    private SocketsHttpHandler NewHandler()
    {
        var certificate = _certificate;
        var handler = new SocketsHttpHandler { UseProxy = false };
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPem(trusted);
        handler.SslOptions.CertificateChainPolicy = policy;
        handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(certificate.CertFile, certificate.KeyFile), additionalCertificates: null, offline: true);
        return handler;
    }
}
