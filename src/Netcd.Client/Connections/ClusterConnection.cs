using System.Net;
using Netcd.SharedSource.X509;

namespace Netcd.Client.Connections;

/// <summary>Sends requests with failover: tries each endpoint until one responds, starting with the one that responded last.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClusterConnection : IDisposable
{
    private const int ReadBufferBytesMax = 65536;

    private static readonly string[] KeptHeaders = ["X-Etcd-Index", "X-Raft-Index", "X-Raft-Term", "X-Etcd-Cluster-Id"];

    private readonly NetcdClientOptions _options;
    private readonly HttpMessageInvoker _http;
    private readonly BasicAuthHeader? _login;
    // Cancels requests in flight: disposing of the connection pool closes only idle connections.
    private readonly TlsClientCertificate? _certificate;
    private readonly CancellationTokenSource _disposed = new();
    private volatile EndpointOrder _endpoints;

    public ClusterConnection(NetcdClientOptions options)
    {
        _options = options;
        _endpoints = EndpointOrder.Of(options.Endpoints);
        _login = options.UserName is { } name ? new BasicAuthHeader(name, options.Password ?? "") : null;
        _certificate = TlsClientCertificate.Of(options.Certificate, options.Intermediates, nameof(options));
        var sockets = TlsClientCertificate.AttachOwnTls(
            options.Certificate, SocketsHandlerFactory.Create(options, _certificate), isHttp2: false);
        _http = new HttpMessageInvoker(options.Wrap?.Invoke(sockets) ?? sockets);
    }

    /// <summary>The client URLs in the order they are tried, starting with the one that responded last.</summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get => [.. _endpoints.InOrder()];
        set => _endpoints = EndpointOrder.Of(value).StartingWith(_endpoints.InOrder().First());
    }

    /// <summary>
    /// Sends a request. Fails over to the next member if the request is a read, or if the failed member cannot have received it.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">No member responded.</exception>
    /// <exception cref="OperationCanceledException">The caller canceled. The inner exception describes how far the request got.</exception>
    public async Task<ClusterResponse> SendAsync(ClusterRequest request, CancellationToken cancellationToken)
    {
        var failures = new List<EndpointFailure>();
        Uri[] endpoints = [.. _endpoints.InOrder()];
        foreach (var endpoint in endpoints)
        {
            using var timeout = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token, _disposed.Token);
            try
            {
                using var response = await SendStreamingAsync(endpoint, request, linked.Token).ConfigureAwait(false);
                var reply = new ClusterResponse(
                    endpoint,
                    response.StatusCode,
                    HeadersOf(response),
                    await ReadBodyAsync(response.Content, timeout, linked.Token).ConfigureAwait(false));
                if (!IsUnavailable(reply))
                {
                    _endpoints = _endpoints.StartingWith(endpoint);
                    return reply;
                }

                var errorMessage = ErrorJson.Read(reply.Body).Message;
                failures.Add(Failure(
                    endpoint, new HttpRequestException($"{(int)reply.Status} {errorMessage}".TrimEnd(), inner: null, reply.Status)));
            }
            catch (OperationCanceledException cancelled) when (cancellationToken.IsCancellationRequested)
            {
                failures.AddRange(endpoints.Skip(failures.Count).Select(late => TimedOut(
                    late, late == endpoint ? "no response before the timeout" : "not tried before the timeout")));
                throw new OperationCanceledException(
                    cancelled.Message, new ClusterUnavailableException(failures, mayBeDone: request.IsWrite), cancellationToken);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
            {
                ThrowIfDisposed();
                failures.Add(Failure(endpoint, failure));
            }

            if (request.IsWrite && !IsUnsent(failures[^1].Exception))
            {
                SkipEndpoint(endpoint);
                throw new ClusterUnavailableException(failures, mayBeDone: true);
            }
        }

        throw new ClusterUnavailableException(failures, mayBeDone: false);
    }

    /// <summary>Sends a request to one member. The response is streamed and has no timeout.</summary>
    /// <exception cref="HttpRequestException">The member did not respond.</exception>
    /// <exception cref="ObjectDisposedException">The client has been disposed.</exception>
    public async Task<HttpResponseMessage> SendStreamingAsync(Uri endpoint, ClusterRequest question, CancellationToken cancellationToken)
    {
        ThrowIfDisposed();
        var file = UnixSocketEndpoint.PathOf(endpoint);

        // Disable canonicalization, which would alter keys that contain dots or escapes.
        var target = new Uri(
            (file is null ? endpoint.OriginalString.TrimEnd('/') : UnixSocketEndpoint.UrlOf(endpoint, file)) + question.Target,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(question.Method, target);
        if (file is not null)
        {
            request.Options.Set(NetcdClientOptions.SocketFile, file);
            request.Headers.Host = UnixSocketEndpoint.Host;
        }

        if (question.Content is { } content)
        {
            request.Content = new ReadOnlyMemoryContent(content);
            request.Content.Headers.TryAddWithoutValidation("Content-Type", question.ContentType);
        }

        if (_login is { } login)
        {
            request.Headers.Authorization = login.Header;
        }

        return await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Wraps a failure of <see cref="SendStreamingAsync"/> in an exception that names the endpoint.</summary>
    public ClusterUnavailableException WrapFailure(Uri endpoint, Exception failure) => new([Failure(endpoint, failure)], mayBeDone: false);

    /// <summary>Makes the next request start with another endpoint.</summary>
    public void SkipEndpoint(Uri endpoint) => _endpoints = _endpoints.StartingAfter(endpoint);

    /// <summary>
    /// Switches to another endpoint if this member hangs or has no leader, and another member has one. Returns whether it switched.
    /// </summary>
    public async Task<bool> FailOverIfIsolatedAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        Uri[] others = [.. _endpoints.InOrder().Where(other => other != endpoint)];
        if (others.Length == 0 || await HasLeaderAsync(endpoint, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        foreach (var other in others)
        {
            if (await HasLeaderAsync(other, cancellationToken).ConfigureAwait(false))
            {
                _endpoints = _endpoints.StartingWith(other);
                return true;
            }
        }

        return false;
    }

    /// <summary>Creates a linked token source that is also canceled when the client is disposed.</summary>
    public CancellationTokenSource LinkToDisposal(CancellationToken cancellationToken) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _disposed.Token);

    /// <exception cref="ObjectDisposedException">The client has been disposed.</exception>
    public void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(NetcdClient));

    public void Dispose()
    {
        _disposed.Cancel();
        _http.Dispose();
        _certificate?.Dispose();
    }

    internal static Dictionary<string, string> HeadersOf(HttpResponseMessage response)
    {
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in KeptHeaders)
        {
            if (response.Headers.TryGetValues(name, out var values))
            {
                headers[name] = values.First();
            }
        }

        return headers;
    }

    private async Task<bool> HasLeaderAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            using var response = await SendStreamingAsync(endpoint, new ClusterRequest(HttpMethod.Get, "/v2/members/leader"), linked.Token)
                .ConfigureAwait(false);
            return response.StatusCode < HttpStatusCode.InternalServerError;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }

    /// <summary>
    /// Reads the whole body. The timeout restarts with each chunk, so a large directory may take long to transfer but must not stall.
    /// </summary>
    private async Task<byte[]> ReadBodyAsync(HttpContent content, CancellationTokenSource timeout, CancellationToken cancellationToken)
    {
        using var body = new MemoryStream();
        var stream = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        await using (stream.ConfigureAwait(false))
        {
            var buffer = new byte[Math.Clamp(content.Headers.ContentLength ?? ReadBufferBytesMax, 1, ReadBufferBytesMax)];
            while (await stream.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var length)
            {
                body.Write(buffer, 0, length);
                timeout.CancelAfter(_options.RequestTimeout);
            }
        }

        return body.ToArray();
    }

    /// <summary>
    /// Returns whether to try another endpoint: this one is a proxy without a reachable member, or a member without a leader.
    /// </summary>
    private static bool IsUnavailable(ClusterResponse response) =>
        response.Status is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable;

    /// <summary>Returns whether the connection failed before the member could receive the request.</summary>
    private static bool IsUnsent(Exception failure) => IsCertificateRefused(failure) || failure switch
    {
        HttpRequestException refused => refused.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        OperationCanceledException canceled => canceled.InnerException is TimeoutException, // The inner exception marks a connect timeout.
        _ => false,
    };

    /// <summary>
    /// Returns whether the member rejected the client certificate. With TLS 1.3, the alert arrives in place of the response.
    /// </summary>
    private static bool IsCertificateRefused(Exception failure) =>
        failure.GetBaseException().Message is var reason
        && reason.Contains(" alert ", StringComparison.Ordinal)
        && (reason.Contains("certificate", StringComparison.Ordinal) || reason.Contains("unknown ca", StringComparison.Ordinal));

    private static EndpointFailure TimedOut(Uri endpoint, string reason) => new(endpoint, reason, new TimeoutException(reason));

    private EndpointFailure Failure(Uri endpoint, Exception failure) => new(
        endpoint,
        failure switch
        {
            OperationCanceledException { InnerException: TimeoutException } =>
                $"no connection within {SocketsHandlerFactory.ConnectTimeoutOf(_options).TotalSeconds:0.###} s",
            OperationCanceledException => $"no response within {_options.RequestTimeout.TotalSeconds:0.###} s",
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"no secure connection: {failure.GetBaseException().Message}",
            HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
                when UnixSocketEndpoint.PathOf(endpoint) is null => failure.Message, // This message includes the address.
            _ => failure.GetBaseException().Message,
        },
        failure);
}
