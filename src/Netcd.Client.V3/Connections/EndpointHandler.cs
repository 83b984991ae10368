using System.Net.Security;
using System.Net.Sockets;
using Netcd.SharedSource;
using Netcd.SharedSource.Clients;
using Netcd.SharedSource.X509;

namespace Netcd.Client.V3.Connections;

/// <summary>Sets up HTTP/2 to one endpoint: over TCP or a Unix socket, with or without TLS.</summary>
internal static class EndpointHandler
{
    private const int StreamWindowBytes = 2 * 1024 * 1024;

    public static ConnectionPool Create(Uri endpoint, NetcdV3ClientOptions options, ClientTlsSource certificates) =>
        new(certificates, tls => CreateSockets(endpoint, options, tls), (tls, sockets) => Wrap(endpoint, options, tls, sockets));

    /// <summary>Returns the base of the URLs of requests.</summary>
    public static string AddressOf(Uri endpoint) =>
        $"{(UsesTls(endpoint) ? "https" : "http")}://{(SocketPathOf(endpoint) is null ? endpoint.Authority : "localhost")}";

    private static bool UsesTls(Uri endpoint) => endpoint.Scheme is "https" or "unixs";

    private static SocketsHttpHandler CreateSockets(Uri endpoint, NetcdV3ClientOptions options, ClientTls tls)
    {
        var path = SocketPathOf(endpoint);
        var usesTls = UsesTls(endpoint);
        return new SocketsHttpHandler
        {
            UseProxy = options.Proxy is not null && endpoint.Scheme == "https",
            Proxy = options.Proxy,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = options.ConnectTimeout,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = StreamWindowBytes,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = options.KeepAliveTime,
            KeepAlivePingTimeout = options.KeepAliveTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            SslOptions = usesTls ? CreateTlsOptions(options, tls) : new SslClientAuthenticationOptions(),
            ConnectCallback = (context, cancellationToken) => path is null
                ? ConnectAsync(context.DnsEndPoint, cancellationToken)
                : ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken),

            // The tunnel to a proxy is HTTP/1.1.
            PlaintextStreamFilter = (context, _) => ValueTask.FromResult(context.NegotiatedHttpVersion.Major == 2
                ? new HandshakeStream(context.PlaintextStream, usesTls, hasCertificate: tls.Certificate is not null)
                : context.PlaintextStream),
        };
    }

    private static HttpMessageHandler Wrap(Uri endpoint, NetcdV3ClientOptions options, ClientTls tls, SocketsHttpHandler sockets)
    {
        options.ConfigureSockets?.Invoke(sockets);
        var usesTls = UsesTls(endpoint);
        var secured = usesTls ? TlsClientCertificate.AttachOwnTls(tls.Certificate, sockets, isHttp2: true) : sockets;

        // The TLS server name is that of the URL, unless the request has a Host header.
        var named = usesTls && options.ServerName is { } name ? new HostHeaderHandler(name, secured) : secured;
        return options.Wrap?.Invoke(named) ?? named;
    }

    /// <summary>Returns the socket path, or null for a network endpoint.</summary>
    private static string? SocketPathOf(Uri endpoint)
    {
        var rest = endpoint.OriginalString[(endpoint.Scheme.Length + 1)..];
        return endpoint.Scheme is not ("unix" or "unixs") ? null : rest.StartsWith("//", StringComparison.Ordinal) ? rest[2..] : rest;
    }

    private static async ValueTask<Stream> ConnectAsync(System.Net.DnsEndPoint host, CancellationToken cancellationToken) =>
        new NetworkStream(await TcpConnector.ConnectAsync(host, cancellationToken).ConfigureAwait(false), ownsSocket: true);

    private static async ValueTask<Stream> ConnectAsync(UnixDomainSocketEndPoint address, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(address, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException) when (!File.Exists(address.ToString()))
        {
            socket.Dispose();
            throw new SocketException((int)SocketError.AddressNotAvailable, $"there is no socket file {address}");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static SslClientAuthenticationOptions CreateTlsOptions(NetcdV3ClientOptions options, ClientTls certificates)
    {
        var tls = TrustedCas.OfServers(certificates.Authorities).CreateClientOptions(certificates.Prepared?.Context);
        if (options.InsecureSkipTlsVerify)
        {
#pragma warning disable CA5359 // The caller opted out of verification.
            tls.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        }

        return tls;
    }

    private sealed class HostHeaderHandler(string host, HttpMessageHandler next) : DelegatingHandler(next)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.Host = host;
            return base.SendAsync(request, cancellationToken);
        }
    }
}
