using System.Net.Security;

namespace Netcd.Platform.Tls;

/// <summary>Gives a <see cref="SocketsHttpHandler"/> our TLS settings, or a session of ours.</summary>
/// <remarks>The handler adds no TLS of its own only if its connect callback returns an <see cref="SslStream"/>.</remarks>
public static class HttpClientTls
{
    /// <summary>Makes all connections of a handler use the settings. It keeps its own TLS, unless that cannot use the key.</summary>
    public static HttpMessageHandler Apply(TlsHandshake settings, SocketsHttpHandler handler, bool isHttps)
    {
        if (!isHttps || settings.Context.Own is not { Context: null })
        {
            handler.SslOptions = settings.ToClientOptions();
            return handler;
        }

        handler.PlaintextStreamFilter = (context, token) =>
            new((settings with { OffersHttp2 = context.NegotiatedHttpVersion.Major == 2 }).ConnectAsync(context.PlaintextStream, token));
        return new PlainScheme(handler);
    }

    /// <summary>For the result of <see cref="SocketsHttpHandler.ConnectCallback"/>, with HTTP/1.1.</summary>
    public static Stream Wrap(Stream plaintext) => new Carrier(plaintext);

    /// <summary>For <see cref="SocketsHttpHandler.PlaintextStreamFilter"/>.</summary>
    public static Stream Unwrap(Stream stream)
    {
        using var carrier = stream as Carrier;
        return carrier?.Plaintext ?? stream;
    }

    /// <summary>For https, the handler would ask an <see cref="SslStream"/> whether ALPN has chosen HTTP/2.</summary>
    internal sealed class PlainScheme(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.RequestUri = new UriBuilder(request.RequestUri!) { Scheme = Uri.UriSchemeHttp }.Uri;
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class Carrier(Stream plaintext) : SslStream(plaintext, leaveInnerStreamOpen: true)
    {
        public Stream Plaintext => InnerStream;
    }
}
