using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.SharedSource;
using Netcd.SharedSource.X509;

namespace Netcd.Client.V3.Connections;

/// <summary>The connections to one endpoint, created at their first use. Unary calls and streams share them.</summary>
internal sealed class EndpointChannel : IDisposable
{
    private const int StreamWindowBytes = 2 * 1024 * 1024;

    private readonly string _address;
    private readonly ConcurrentDictionary<string, Uri> _methodUrls = new();
    private readonly Lazy<(HttpMessageHandler Handler, HttpMessageInvoker Invoker)> _http;
    private readonly Lazy<GrpcChannel> _channel;
    private int _isFailing;

    public EndpointChannel(Uri endpoint, NetcdV3ClientOptions options, SslStreamCertificateContext? certificate)
    {
        if (endpoint is not { IsAbsoluteUri: true, Scheme: "http" or "https" or "unix" or "unixs" })
        {
            throw new ArgumentException(
                $"The endpoint {NameOf(endpoint)} must start with http://, https://, unix:// or unixs://.", nameof(options));
        }

        Endpoint = endpoint;
        BytesMax = (options.RequestBytesMax, options.ResponseBytesMax);
        _address = $"{(UsesTls(endpoint) ? "https" : "http")}://{(SocketPathOf(endpoint) is null ? endpoint.Authority : "localhost")}";
        _http = new(() =>
        {
            var handler = CreateHandler(endpoint, options, certificate);
            return (handler, new HttpMessageInvoker(handler));
        });
        _channel = new(() => GrpcChannel.ForAddress(
            _address,
            new GrpcChannelOptions
            {
                HttpHandler = _http.Value.Handler,
                MaxSendMessageSize = BytesMax.Request,
                MaxReceiveMessageSize = BytesMax.Response,
            }));
    }

    public Uri Endpoint { get; }

    /// <summary>The limits of a message; null for none.</summary>
    public (int? Request, int? Response) BytesMax { get; }

    public string Name => NameOf(Endpoint);

    public HttpMessageInvoker Http => _http.Value.Invoker;

    public CallInvoker Streams => _channel.Value.CreateCallInvoker();

    /// <summary>Returns the URL of a method. No two services have a method of the same name.</summary>
    public Uri UrlOf(string service, string name) =>
        _methodUrls.GetOrAdd(name, static (name, at) => new Uri($"{at._address}/{at.service}/{name}"), (_address, service));

    /// <summary>Returns an endpoint as text, without a password that the URL may hold.</summary>
    public static string NameOf(Uri url) =>
        url is { IsAbsoluteUri: true, UserInfo.Length: > 0 } ? $"{url.Scheme}://{url.Authority}" : url.OriginalString;

    /// <summary>Records the outcome of an attempt, and returns whether it differs from the previous one.</summary>
    public bool Record(bool isFailing)
    {
        var state = isFailing ? 1 : 0;
        return Volatile.Read(ref _isFailing) != state && Interlocked.Exchange(ref _isFailing, state) != state;
    }

    public void Dispose()
    {
        if (_channel.IsValueCreated)
        {
            _channel.Value.Dispose();
        }

        if (_http.IsValueCreated)
        {
            Http.Dispose();
        }
    }

    private static bool UsesTls(Uri endpoint) => endpoint.Scheme is "https" or "unixs";

    private static HttpMessageHandler CreateHandler(Uri endpoint, NetcdV3ClientOptions options, SslStreamCertificateContext? certificate)
    {
        var path = SocketPathOf(endpoint);
        var usesTls = UsesTls(endpoint);
        var handler = new SocketsHttpHandler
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
            SslOptions = usesTls ? CreateTlsOptions(options, certificate) : new SslClientAuthenticationOptions(),
            ConnectCallback = (context, cancellationToken) => path is null
                ? ConnectAsync(context.DnsEndPoint, cancellationToken)
                : ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken),

            // The tunnel to a proxy is HTTP/1.1.
            PlaintextStreamFilter = (context, _) => ValueTask.FromResult(context.NegotiatedHttpVersion.Major == 2
                ? new HandshakeStream(context.PlaintextStream, usesTls, hasCertificate: options.Certificate is not null)
                : context.PlaintextStream),
        };

        var secured = usesTls ? TlsClientCertificate.AttachOwnTls(options.Certificate, handler, isHttp2: true) : handler;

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

    private static SslClientAuthenticationOptions CreateTlsOptions(NetcdV3ClientOptions options, SslStreamCertificateContext? certificate)
    {
        var tls = TrustedCas.OfServers(options.Authorities).CreateClientOptions(certificate);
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
