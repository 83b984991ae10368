using System.Net;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.Connections;

/// <summary>Sends requests with failover: tries each endpoint until one responds, starting with the one that responded last.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClusterConnection : IDisposable
{
    private const int ReadBufferBytesMax = 65536;

    private static readonly string[] KeptHeaders = ["X-Etcd-Index", "X-Raft-Index", "X-Raft-Term", "X-Etcd-Cluster-Id"];

    private readonly NetcdClientOptions _options;
    private readonly BasicAuthHeader? _login;

    /// <summary>Cancels requests in flight: disposing of the connection pool closes only idle connections.</summary>
    private readonly CancellationTokenSource _disposed = new();

    public ClusterConnection(NetcdClientOptions options)
    {
        _options = options;
        _login = options.UserName is { } name ? new BasicAuthHeader(name, options.Password, options.PasswordProvider) : null;
        Members = new MemberConnections(options);
    }

    public MemberConnections Members { get; }

    /// <summary>
    /// Sends a request. Fails over to the next member if the request is a read, or if the failed member cannot have received it.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">No member responded.</exception>
    /// <exception cref="OperationCanceledException">The caller canceled. The inner exception describes how far the request got.</exception>
    public async Task<ClusterResponse> SendAsync(ClusterRequest request, CancellationToken cancellationToken)
    {
        var failures = new List<EndpointFailure>();
        List<Uri> endpoints = [.. Members.Endpoints];
        for (var position = 0; position < endpoints.Count; position++)
        {
            var endpoint = endpoints[position];
            var member = Members.To(endpoint);
            using var timeout = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token, _disposed.Token);
            using var call = new MonitoredCall(member.Monitor, isIdempotent: !request.IsWrite || request.IsHarmlessIfLate, linked.Token);
            var isWithdrawn = false;
            try
            {
                using var response = await SendStreamingAsync(member, request, call, call.Token).ConfigureAwait(false);
                var reply = new ClusterResponse(
                    endpoint,
                    response.StatusCode,
                    HeadersOf(response),
                    await ReadBodyAsync(response.Content, timeout, call).ConfigureAwait(false))
                {
                    ContentLength = request.Method == HttpMethod.Head ? response.Content.Headers.ContentLength : null,
                };
                if (reply.Status >= HttpStatusCode.InternalServerError)
                {
                    Members.OnServerError();
                }

                if (!IsUnavailable(reply))
                {
                    Record(member, request, reply, call);
                    return reply;
                }

                var errorMessage = ErrorJson.Read(reply.Body).Message;
                failures.Add(Failure(
                    endpoint, new HttpRequestException($"{(int)reply.Status} {errorMessage}".TrimEnd(), inner: null, reply.Status)));
            }
            catch (OperationCanceledException cancelled) when (cancellationToken.IsCancellationRequested)
            {
                failures.AddRange(endpoints.Skip(position).Select(late => TimedOut(
                    late, late == endpoint ? "no response before the timeout" : "not tried before the timeout")));
                throw new OperationCanceledException(
                    cancelled.Message, new ClusterUnavailableException(failures, mayBeDone: request.IsWrite), cancellationToken);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
            {
                ThrowIfDisposed();
                failures.Add(call.IsAborted ? TimedOut(endpoint, MonitoredCall.Reason) : Failure(endpoint, failure));
                isWithdrawn = call.IsAborted && !call.Abandon();
            }

            if (request.IsWrite && !isWithdrawn && !IsUnsent(failures[^1].Exception))
            {
                Members.Skip(endpoint);
                throw new ClusterUnavailableException(failures, mayBeDone: true);
            }

            if (isWithdrawn && endpoints.Count == 1)
            {
                endpoints.Add(endpoint); // Its address now leads to a member that serves.
            }
        }

        throw new ClusterUnavailableException(failures, mayBeDone: false);
    }

    /// <summary>Sends a request to one member, and again if the password has changed. The response is streamed without a timeout.</summary>
    /// <exception cref="HttpRequestException">The member did not respond.</exception>
    /// <exception cref="ObjectDisposedException">The client has been disposed.</exception>
    public async Task<HttpResponseMessage> SendStreamingAsync(
        MemberConnection member, ClusterRequest question, MonitoredCall? call, CancellationToken cancellationToken)
    {
        ThrowIfDisposed();
        var login = _login is null ? null : await _login.GetAsync(refused: null, cancellationToken).ConfigureAwait(false);
        var response = await SendOnceAsync().ConfigureAwait(false);
        if (response.StatusCode != HttpStatusCode.Unauthorized || _login is null)
        {
            return response;
        }

        var refused = login;
        try
        {
            login = await _login.GetAsync(refused, cancellationToken).ConfigureAwait(false);
            if (login.Equals(refused))
            {
                return response;
            }
        }
        catch
        {
            response.Dispose();
            throw;
        }

        response.Dispose();
        return await SendOnceAsync().ConfigureAwait(false);

        async Task<HttpResponseMessage> SendOnceAsync()
        {
            using var request = member.CreateRequest(question);
            if (question.Content is { } content)
            {
                request.Content = new WriteContent(content, call);
                request.Content.Headers.TryAddWithoutValidation("Content-Type", question.ContentType);
            }

            request.Headers.Authorization = login;
            try
            {
                return await member.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (ObjectDisposedException closed) when (!_disposed.IsCancellationRequested)
            {
                throw new HttpRequestException(HttpRequestError.ConnectionError, "the client has just left this member", closed);
            }
        }
    }

    /// <summary>Wraps a failure of <see cref="SendStreamingAsync"/> in an exception that names the endpoint.</summary>
    public ClusterUnavailableException WrapFailure(Uri endpoint, Exception failure) => new([Failure(endpoint, failure)], mayBeDone: false);

    /// <summary>Creates a linked token source that is also canceled when the client leaves a member, or is disposed.</summary>
    public CancellationTokenSource LinkTo(MemberConnection member, CancellationToken cancellationToken) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, member.Monitor.Left, _disposed.Token);

    /// <exception cref="ObjectDisposedException">The client has been disposed.</exception>
    public void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(NetcdClient));

    public void Dispose()
    {
        _disposed.Cancel();
        Members.Dispose();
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

    /// <summary>Records what a response says about its member.</summary>
    private void Record(MemberConnection member, ClusterRequest request, ClusterResponse reply, MonitoredCall call)
    {
        Members.Prefer(member);
        call.IsAnswered = reply.Status < HttpStatusCode.InternalServerError;
        if (request.IsLocalRead)
        {
            member.Monitor.RecordLocalRead();
        }
        else if (reply is { IsSuccess: true, RaftTerm: > 0 })
        {
            member.Monitor.RecordService(reply.RaftTerm); // Only the keys API sends the term.
        }
    }

    /// <summary>
    /// Reads the whole body. The timeout restarts with each chunk, so a large directory may take long to transfer but must not stall.
    /// </summary>
    private async Task<byte[]> ReadBodyAsync(HttpContent content, CancellationTokenSource timeout, MonitoredCall call)
    {
        using var body = new MemoryStream();
        var stream = await content.ReadAsStreamAsync(call.Token).ConfigureAwait(false);
        await using (stream.ConfigureAwait(false))
        {
            var buffer = new byte[Math.Clamp(content.Headers.ContentLength ?? ReadBufferBytesMax, 1, ReadBufferBytesMax)];
            while (await stream.ReadAsync(buffer, call.Token).ConfigureAwait(false) is > 0 and var length)
            {
                body.Write(buffer, 0, length);
                call.RecordTransfer(body.Length);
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
