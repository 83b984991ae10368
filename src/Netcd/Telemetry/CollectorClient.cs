using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource;
using Netcd.SharedSource.X509;
using Netcd.Tls;

namespace Netcd.Telemetry;

/// <summary>Creates the exporters' HTTP client. The library's own would block a pool thread while a name server is silent.</summary>
internal static class CollectorClient
{
    /// <param name="timeout">The limit for one export.</param>
    /// <param name="variable">Reads a variable by its name after <c>OTEL_EXPORTER_OTLP_</c>; null if it is not set.</param>
    /// <param name="resolve">Resolves the collector's name.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">A file has no certificate or key.</exception>
    public static HttpClient Create(
        TimeSpan timeout, Func<string, string?> variable, Func<string, CancellationToken, Task<IPAddress[]>> resolve)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (context, token) =>
                new NetworkStream(await TcpConnector.ConnectAsync(context.DnsEndPoint, resolve, token), ownsSocket: true),
        };
        handler.SslOptions = TrustedCas.OfServers(authorities: null).CreateClientOptions(own: null);
        if (variable("CERTIFICATE") is { } authorities)
        {
            handler.SslOptions.RemoteCertificateValidationCallback = AlsoTrust(authorities);
        }

        if (variable("CLIENT_CERTIFICATE") is { } own)
        {
            handler.SslOptions.ClientCertificateContext = LoadOwn(own, variable("CLIENT_KEY"));
        }

        return new HttpClient(handler) { Timeout = timeout };
    }

    /// <summary>Trusts the authorities of a file besides the system's. The name must match in either case.</summary>
    private static RemoteCertificateValidationCallback AlsoTrust(string file)
    {
        var trusted = TrustedCas.OfServers(CertificateFile.ReadServerCas("the collector's CA", file));
        return (sender, certificate, chain, _) =>
        {
            var host = ((SslStream)sender).TargetHostName;
            var isValid = TrustedCas.OfServers(authorities: null).FindServerProblem(host, certificate, chain) is null;
            if (isValid || certificate is not X509Certificate2 presented || chain is null)
            {
                return isValid;
            }

            using var own = new X509Chain { ChainPolicy = trusted.Policy };
            own.ChainPolicy.ExtraStore.AddRange(chain.ChainPolicy.ExtraStore);
            own.Build(presented);
            return trusted.FindServerProblem(host, presented, own) is null;
        };
    }

    private static SslStreamCertificateContext? LoadOwn(string file, string? keyFile)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(file);
        const string Name = "the certificate for the collector";
        var pair = chain.Count == 0 && keyFile is null
            ? new KeyPair(X509CertificateLoader.LoadPkcs12FromFile(file, password: null), chain)
            : KeyPair.Load(Name, file, Name, keyFile ?? file, DateTimeOffset.UtcNow);
        return TlsClientCertificate.Of(pair.Certificate, pair.Intermediates, nameof(file))?.Context; // Used until the process ends.
    }
}
