using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace Netcd.Transport.Outbound;

/// <summary>Sends HTTP/1.1 requests to members. Thread-safe.</summary>
/// <remarks>The one place that knows how connections to members are made, so that all of them are made alike.</remarks>
public sealed class PeerHttp : IDisposable
{
    private const int KeepAliveSeconds = 30;

    /// <summary>etcd closes a peer connection that was idle for 5 s; one that is about to be closed must not be used.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan HandshakeTimeMax = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _dialTimeout;
    private readonly TimeProvider _time;
    private readonly IPeerTls? _tls;

    /// <summary>Made for the first request: a member that is alone has none, and starts sooner without.</summary>
    private readonly Lazy<HttpMessageInvoker> _client;

    /// <param name="dialTimeout">How long a connection may take to come about; infinite for no limit.</param>
    /// <param name="time">The clock for that.</param>
    /// <param name="tls">How members are dialed whose URL says https.</param>
    /// <remarks>Without <paramref name="tls"/>, members whose URL says https are checked as the system checks servers.</remarks>
    public PeerHttp(TimeSpan dialTimeout, TimeProvider time, IPeerTls? tls)
    {
        (_dialTimeout, _time, _tls) = (dialTimeout, time, tls);
        _client = new(NewClient);
    }

    /// <summary>
    /// Whether a request failed for a reason outside this process, which is then told in etcd's words; anything else is a bug.
    /// </summary>
    public static bool IsFailureOfMember(Exception exception, Uri url, [NotNullWhen(true)] out string? reason)
    {
        reason = Failures.IsOfThePeer(exception) ? Failures.Of(exception, url).Reason : null;
        return reason is not null;
    }

    /// <summary>Creates a request for a path at a member's peer URL, which may name a Unix socket.</summary>
    internal static HttpRequestMessage CreateRequest(HttpMethod method, Uri peerUrl, string path) =>
        UnixSocketUrl.From(peerUrl)?.CreateRequest(method, path) ?? new HttpRequestMessage(method, new Uri(peerUrl, path));

    /// <summary>Sends the request and reads the head of the response.</summary>
    /// <exception cref="HttpRequestException">No response came.</exception>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Version = HttpVersion.Version11;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        return _client.Value.SendAsync(request, cancellationToken);
    }

    public void Dispose() => _client.Value.Dispose(); // Also one without requests, so that none begins after this.

    private HttpMessageInvoker NewClient() => new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1, // Byte by byte, for what is passed on.
            PooledConnectionIdleTimeout = IdleMax,
            ConnectTimeout = Timeout.InfiniteTimeSpan, // ConnectAsync has its own, by this member's clock.
            ConnectCallback = ConnectAsync,
        },
        disposeHandler: true);

    /// <summary>A stream that is TLS already is taken as it is: that is how each handshake has the certificates of its time.</summary>
    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        context.InitialRequestMessage.Options.TryGetValue(UnixSocketUrl.OptionKey, out var unix);
        var stream = unix is null ? await DialAsync(context, cancellationToken) : await DialAsync(unix, cancellationToken);
        var server = unix is null ? context.DnsEndPoint : new DnsEndPoint(unix.Host, port: 0);
        return context.InitialRequestMessage.RequestUri?.Scheme == Uri.UriSchemeHttps && _tls is not null
            ? await SecureAsync(stream, server, _tls, cancellationToken)
            : stream;
    }

    private async ValueTask<Stream> SecureAsync(
        Stream stream, DnsEndPoint place, IPeerTls tls, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(HandshakeTimeMax, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var handshake = tls.Begin(place.Host);
        var secure = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            await secure.AuthenticateAsClientAsync(handshake.Options, either.Token);
            return secure;
        }
        catch (Exception failure)
        {
            await secure.DisposeAsync();
            throw failure switch
            {
                OperationCanceledException when deadline.IsCancellationRequested =>
                    new TimeoutException("tls: handshake timeout"),
                AuthenticationException or IOException => new PeerTlsException(
                    PeerTlsFailures.Of(failure, handshake.Refusal(), $"{place.Host}:{place.Port}"), failure),
                _ => failure,
            };
        }
    }

    /// <summary>Needs no timeout: connecting to a Unix socket succeeds or fails at once.</summary>
    private static async ValueTask<Stream> DialAsync(UnixSocketUrl url, CancellationToken cancellationToken)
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

    private async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(_dialTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
            await socket.ConnectAsync(context.DnsEndPoint, either.Token);
            SelfConnection.Refuse(socket);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            socket.Dispose();
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
