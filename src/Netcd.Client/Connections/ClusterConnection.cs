using System.Net;

namespace Netcd.Client.Connections;

/// <summary>Asks one member after another until one answers, beginning with the one that answered last.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClusterConnection : IDisposable
{
    private const int PieceLengthMax = 65536;

    private static readonly string[] KeptHeaders = ["X-Etcd-Index", "X-Raft-Index", "X-Raft-Term", "X-Etcd-Cluster-Id"];

    private readonly NetcdClientOptions _options;
    private readonly HttpMessageInvoker _http;
    private readonly Login? _login;
    private readonly CancellationTokenSource _disposed = new(); // The pool of connections ends only those on which nobody waits.
    private volatile EndpointOrder _endpoints;

    public ClusterConnection(NetcdClientOptions options)
    {
        _options = options;
        _endpoints = EndpointOrder.Of(options.Endpoints);
        _login = options.UserName is { } name ? new Login(name, options.Password ?? "") : null;
        var sockets = Sockets.Create(options);
        _http = new HttpMessageInvoker(options.Wrap?.Invoke(sockets) ?? sockets);
    }

    /// <summary>The client URLs that are asked, the one that answered last first.</summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get => [.. _endpoints.InTurn()];
        set => _endpoints = EndpointOrder.Of(value).StartingWith(_endpoints.InTurn().First());
    }

    /// <summary>Makes one request, at a second member too if the first cannot have seen it or only reads.</summary>
    /// <exception cref="ClusterUnavailableException">No member answered.</exception>
    /// <exception cref="OperationCanceledException">
    /// The caller wants no answer any more. The exception within tells how far the request came.
    /// </exception>
    public async Task<Answer> SendAsync(Question question, CancellationToken cancellationToken)
    {
        var failures = new List<EndpointFailure>();
        Uri[] endpoints = [.. _endpoints.InTurn()];
        foreach (var endpoint in endpoints)
        {
            using var limit = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token, _disposed.Token);
            try
            {
                using var response = await BeginAsync(endpoint, question, patience.Token).ConfigureAwait(false);
                var answer = new Answer(
                    endpoint,
                    response.StatusCode,
                    HeadersOf(response),
                    await ReadAsync(response.Content, limit, patience.Token).ConfigureAwait(false));
                if (!IsUnserved(answer))
                {
                    _endpoints = _endpoints.StartingWith(endpoint);
                    return answer;
                }

                var refusal = ErrorJson.Read(answer.Body).Message;
                failures.Add(Failure(endpoint, new HttpRequestException($"{(int)answer.Status} {refusal}".TrimEnd(), inner: null, answer.Status)));
            }
            catch (OperationCanceledException cancelled) when (cancellationToken.IsCancellationRequested)
            {
                failures.AddRange(endpoints.Skip(failures.Count).Select(late => Late(
                    late, late == endpoint ? "no answer until the time was over" : "not asked before the time was over")));
                throw new OperationCanceledException(
                    cancelled.Message, new ClusterUnavailableException(failures, mayBeDone: question.IsChange), cancellationToken);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
            {
                ThrowIfDisposed();
                failures.Add(Failure(endpoint, failure));
            }

            if (question.IsChange && !IsUnsent(failures[^1].Exception))
            {
                PassOver(endpoint);
                throw new ClusterUnavailableException(failures, mayBeDone: true);
            }
        }

        throw new ClusterUnavailableException(failures, mayBeDone: false);
    }

    /// <summary>Makes one request at one member, whose answer is read as it comes and may take for ever.</summary>
    /// <exception cref="HttpRequestException">It does not answer.</exception>
    /// <exception cref="ObjectDisposedException">The client was disposed of.</exception>
    public async Task<HttpResponseMessage> BeginAsync(Uri endpoint, Question question, CancellationToken cancellationToken)
    {
        ThrowIfDisposed();
        var file = SocketFile.PathOf(endpoint);

        // As it is: the class Uri would change keys with dots or escapes in them.
        var target = new Uri(
            (file is null ? endpoint.OriginalString.TrimEnd('/') : SocketFile.UrlOf(endpoint, file)) + question.Target,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(question.Method, target);
        if (file is not null)
        {
            request.Options.Set(NetcdClientOptions.SocketFile, file);
            request.Headers.Host = SocketFile.Host;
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

    /// <summary>Says of which member a failure of <see cref="BeginAsync"/> is.</summary>
    public ClusterUnavailableException Explain(Uri endpoint, Exception failure) => new([Failure(endpoint, failure)], mayBeDone: false);

    /// <summary>Begins with another member next time.</summary>
    public void PassOver(Uri endpoint) => _endpoints = _endpoints.StartingAfter(endpoint);

    /// <summary>
    /// Begins with another member next time if this one is frozen or has lost the others, and another one is well. False if it stays.
    /// </summary>
    public async Task<bool> LeaveIfCutOffAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        Uri[] others = [.. _endpoints.InTurn().Where(other => other != endpoint)];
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

    /// <summary>Cancelled also when the client is disposed of.</summary>
    public CancellationTokenSource LinkToEnd(CancellationToken cancellationToken) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _disposed.Token);

    /// <exception cref="ObjectDisposedException">The client was disposed of.</exception>
    public void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(NetcdClient));

    public void Dispose()
    {
        _disposed.Cancel();
        _http.Dispose();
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
        using var limit = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        try
        {
            using var response = await BeginAsync(endpoint, new Question(HttpMethod.Get, "/v2/members/leader"), patience.Token).ConfigureAwait(false);
            return response.StatusCode < HttpStatusCode.InternalServerError;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }

    /// <summary>The whole of an answer. Its time begins anew with each piece: a big directory may take long on its way, but not rest.</summary>
    private async Task<byte[]> ReadAsync(HttpContent content, CancellationTokenSource limit, CancellationToken patience)
    {
        using var body = new MemoryStream();
        var answer = await content.ReadAsStreamAsync(patience).ConfigureAwait(false);
        await using (answer.ConfigureAwait(false))
        {
            var piece = new byte[Math.Clamp(content.Headers.ContentLength ?? PieceLengthMax, 1, PieceLengthMax)];
            while (await answer.ReadAsync(piece, patience).ConfigureAwait(false) is > 0 and var length)
            {
                body.Write(piece, 0, length);
                limit.CancelAfter(_options.RequestTimeout);
            }
        }

        return body.ToArray();
    }

    /// <summary>A proxy without a member behind it, or a member that knows no leader: another one may do better.</summary>
    private static bool IsUnserved(Answer answer) =>
        answer.Status is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable;

    /// <summary>Whether the connection failed before the member took anything from it.</summary>
    private static bool IsUnsent(Exception failure) => IsCertificateRefused(failure) || failure switch
    {
        HttpRequestException refused => refused.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        OperationCanceledException tooLate => tooLate.InnerException is TimeoutException, // It has one if no connection was made in time.
        _ => false,
    };

    /// <summary>Whether the member did not like the certificate of this client, which TLS 1.3 says in the place of an answer.</summary>
    private static bool IsCertificateRefused(Exception failure) =>
        failure.GetBaseException().Message is var reason
        && reason.Contains(" alert ", StringComparison.Ordinal)
        && (reason.Contains("certificate", StringComparison.Ordinal) || reason.Contains("unknown ca", StringComparison.Ordinal));

    private static EndpointFailure Late(Uri endpoint, string reason) => new(endpoint, reason, new TimeoutException(reason));

    private EndpointFailure Failure(Uri endpoint, Exception failure) => new(
        endpoint,
        failure switch
        {
            OperationCanceledException { InnerException: TimeoutException } =>
                $"no connection within {Sockets.ConnectTimeoutOf(_options).TotalSeconds:0.###} s",
            OperationCanceledException => $"no answer within {_options.RequestTimeout.TotalSeconds:0.###} s",
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"no secure connection: {failure.GetBaseException().Message}",
            HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
                when SocketFile.PathOf(endpoint) is null => failure.Message, // It names the address, too.
            _ => failure.GetBaseException().Message,
        },
        failure);
}
