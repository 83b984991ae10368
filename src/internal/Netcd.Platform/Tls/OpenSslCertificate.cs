using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>A certificate for the options of our .NET clients, whose key only OpenSSL can use. It brings its own TLS along.</summary>
/// <remarks>The clients' packages do not know this project, so they ask for <see cref="Attach"/> as a service.</remarks>
public sealed class OpenSslCertificate(TlsIdentity own) : X509Certificate2(own.Certificate), IServiceProvider
{
#pragma warning disable CA5398 // These are all that members speak.
    private readonly TlsContext _context = new(own, SslProtocols.Tls12 | SslProtocols.Tls13, cipherSuites: null);
#pragma warning restore CA5398

    public object? GetService(Type serviceType) => serviceType == typeof(Func<SocketsHttpHandler, bool, HttpMessageHandler>)
        ? new Func<SocketsHttpHandler, bool, HttpMessageHandler>(Attach)
        : null;

    /// <summary>Performs the handshakes of a handler, whose callback still judges the server.</summary>
    /// <param name="handler">It has a connect callback.</param>
    /// <param name="isHttp2">Whether all its requests are HTTP/2 over TLS. Otherwise they are HTTP/1.1, with or without TLS.</param>
    private HttpMessageHandler Attach(SocketsHttpHandler handler, bool isHttp2)
    {
        var connect = handler.ConnectCallback!;
        handler.UseProxy = false; // The handler opens a tunnel only for its own TLS.
        handler.PlaintextStreamFilter ??= static (context, _) => new(HttpClientTls.Unwrap(context.PlaintextStream));
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            var request = context.InitialRequestMessage;
            var stream = await connect(context, cancellationToken).ConfigureAwait(false);
            if (!isHttp2 && request.RequestUri?.Scheme != Uri.UriSchemeHttps)
            {
                return stream;
            }

            var host = request.Headers.Host is { } named ? new Uri($"https://{named}").IdnHost : context.DnsEndPoint.Host;
            var handshake = new TlsHandshake(_context, new Verifier(handler.SslOptions, host)) { TargetHost = host, OffersHttp2 = isHttp2 };
            var plaintext = await handshake.ConnectAsync(stream, cancellationToken).ConfigureAwait(false);
            return isHttp2 ? plaintext : HttpClientTls.Wrap(plaintext);
        };
        return isHttp2 ? new HttpClientTls.PlainScheme(handler) : handler;
    }

    private sealed class Verifier(SslClientAuthenticationOptions options, string host) : ICertificateVerifier
    {
        public X509ChainPolicy Policy => options.CertificateChainPolicy?.Clone() ?? new();

        public CertificateVerdict Verify(X509Certificate2? certificate, X509Certificate2Collection sent, X509Chain? chain)
        {
            using var built = new X509Chain { ChainPolicy = Policy };
            built.ChainPolicy.ExtraStore.AddRange(sent);
            var isValid = certificate is not null && built.Build(certificate);
            var errors = isValid ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
            return options.RemoteCertificateValidationCallback?.Invoke(host, certificate, built, errors) == true
                ? CertificateVerdict.Valid
                : CertificateVerdict.Bad;
        }
    }
}
