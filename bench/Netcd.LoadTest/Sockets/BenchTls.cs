using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.LoadTest.Sockets;

/// <summary>The self-signed certificate that all servers of a run present, and the client side of the handshake.</summary>
internal static class BenchTls
{
    private static readonly Lazy<X509Certificate2> Certificate = new(CreateCertificate);

    /// <summary>Writes the certificate and its key into a folder, and returns the server flags that name them.</summary>
    public static string WriteFiles(string folder)
    {
        using var key = Certificate.Value.GetECDsaPrivateKey()!;
        File.WriteAllText($"{folder}/server.crt", Certificate.Value.ExportCertificatePem());
        File.WriteAllText($"{folder}/server.key", key.ExportPkcs8PrivateKeyPem());
        return $"--cert-file '{folder}/server.crt' --key-file '{folder}/server.key'";
    }

    /// <summary>Negotiates HTTP/2 on a connected socket.</summary>
    public static SslStream Authenticate(Socket socket)
    {
        var stream = new SslStream(new NetworkStream(socket));
        stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { Certificate.Value },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        });
        return stream;
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=load-test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(7));
    }
}
