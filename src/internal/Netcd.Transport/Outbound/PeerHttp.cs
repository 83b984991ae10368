using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Netcd.Http.Accepting;
using Netcd.Platform.Tls;
using Netcd.SharedSource;

namespace Netcd.Transport.Outbound;

/// <summary>Sends HTTP/1.1 requests to peers. Thread-safe.</summary>
/// <remarks>All peer connections are created here, so that they are configured the same way.</remarks>
public sealed class PeerHttp : IDisposable
{
    private const int KeepAliveSeconds = 30;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _dialTimeout;
    private readonly TimeProvider _time;
    private readonly IPeerTls? _tls;

    /// <summary>Created on first use: a single-member cluster sends no requests and starts faster without it.</summary>
    private readonly Lazy<HttpMessageInvoker> _client;

    /// <param name="dialTimeout">The connect timeout; infinite for no limit.</param>
    /// <param name="time">The clock for timeouts.</param>
    /// <param name="tls">The TLS settings for https peer URLs.</param>
    /// <remarks>Without <paramref name="tls"/>, https peers are validated against the system's trust store.</remarks>
    public PeerHttp(TimeSpan dialTimeout, TimeProvider time, IPeerTls? tls)
    {
        (_dialTimeout, _time, _tls) = (dialTimeout, time, tls);
        _client = new(CreateClient);
    }

    /// <summary>Whether callers resume on a socket thread, where they must not block. Default: on the thread pool.</summary>
    public bool CompletesInline { get; init; }

    /// <summary>etcd closes a peer connection after 5 s of idleness, so by default none is reused that late.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>The timeout of a handshake follows it.</summary>
    public TimeSpan ElectionTimeout { get; init; }

    /// <summary>
    /// Whether a request failed for a reason outside this process. If so, returns etcd's text for it. Anything else is a bug.
    /// </summary>
    public static bool IsPeerError(Exception exception, Uri url, [NotNullWhen(true)] out string? reason)
    {
        reason = PeerFailures.IsPeerError(exception) ? PeerFailures.Classify(exception, url).Reason : null;
        return reason is not null;
    }

    /// <summary>Creates a request for a path at a member's peer URL, which may name a Unix socket.</summary>
    public static HttpRequestMessage CreateRequest(HttpMethod method, Uri peerUrl, string path) =>
        UnixSocketUrl.From(peerUrl)?.CreateRequest(method, path) ?? new HttpRequestMessage(method, new Uri(peerUrl, path));

    /// <summary>Sends the request and reads the response headers.</summary>
    /// <exception cref="HttpRequestException">No response was received.</exception>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Version = HttpVersion.Version11;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        return _client.Value.SendAsync(request, cancellationToken);
    }

    public void Dispose() => _client.Value.Dispose(); // Creates the client if necessary, so that no request can start after this.

    private HttpMessageInvoker CreateClient() => new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1, // Preserves the bytes of forwarded headers.
            PooledConnectionIdleTimeout = IdleTimeout,
            ConnectTimeout = Timeout.InfiniteTimeSpan, // ConnectAsync applies its own timeout, on this member's clock.
            ConnectCallback = ConnectAsync,
            PlaintextStreamFilter = static (context, _) => new(HttpClientTls.Unwrap(context.PlaintextStream)),
        },
        disposeHandler: true);

    /// <summary>Dials and performs the TLS handshake here, so that each handshake uses the current certificates.</summary>
    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        context.InitialRequestMessage.Options.TryGetValue(UnixSocketUrl.OptionKey, out var unix);
        var transport = unix is null ? await DialAsync(context, cancellationToken) : await DialAsync(unix, cancellationToken);
        var server = unix is null ? context.DnsEndPoint : new DnsEndPoint(unix.Host, port: 0);
        var stream = context.InitialRequestMessage.RequestUri?.Scheme == Uri.UriSchemeHttps && _tls is not null
            ? await HandshakeAsync(transport, server, _tls, cancellationToken)
            : transport;
        if (CompletesInline)
        {
            // Only now: a handshake computes for milliseconds, and the socket threads carry all Raft messages.
            SocketThreads.CompleteInline(transport.Socket);
        }

        return stream;
    }

    private async ValueTask<Stream> HandshakeAsync(
        Stream stream, DnsEndPoint endPoint, IPeerTls tls, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(PeerTimeouts.Extend(HandshakeTimeout, ElectionTimeout), _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var handshake = tls.Begin(endPoint.Host);
        try
        {
            return HttpClientTls.Wrap(await handshake.Options.ConnectAsync(stream, linked.Token));
        }
        catch (Exception failure)
        {
            throw failure switch
            {
                OperationCanceledException when deadline.IsCancellationRequested =>
                    new TimeoutException("tls: handshake timeout"),
                AuthenticationException or IOException => new PeerTlsException(
                    PeerTlsFailures.Of(failure, handshake.RejectionReason(), $"{endPoint.Host}:{endPoint.Port}"), failure),
                _ => failure,
            };
        }
    }

    /// <summary>Needs no timeout: connecting to a Unix socket succeeds or fails at once.</summary>
    private static async ValueTask<NetworkStream> DialAsync(UnixSocketUrl url, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(url.Path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (ArgumentOutOfRangeException)
        {
            socket.Dispose();
            throw new SocketException((int)SocketError.InvalidArgument, "the path is too long for a socket");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async ValueTask<NetworkStream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(_dialTimeout, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        Socket? socket = null;
        try
        {
            socket = await TcpConnector.ConnectAsync(context.DnsEndPoint, HostAddresses.FindAsync, _tls?.SourceAddress, linked.Token);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
            SelfConnection.ThrowIfSelfConnected(socket);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }
}
