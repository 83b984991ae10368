using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Netcd.Host.Ports;
using Netcd.Http.Tls;
using Netcd.Platform.Tls;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Startup.Rejoining;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using static Netcd.Rejoining.RejoinClient;

namespace Netcd.Rejoining;

/// <summary>Reads and changes a running cluster's membership through one member's v2 API.</summary>
internal sealed class V2RejoinClient : IMembersApi, IDisposable
{
    private readonly HostUrl _url;
    private readonly PeerHandshake _handshake;
    private readonly HttpClient _http;
    private readonly LoginFile? _login;

    /// <param name="url">A member's client URL.</param>
    /// <param name="tls">The TLS settings for an https URL.</param>
    /// <param name="login">The credentials; null for none.</param>
    /// <param name="timeout">That of each request.</param>
    public V2RejoinClient(HostUrl url, IPeerTls tls, LoginFile? login, TimeSpan timeout)
    {
        (_url, _login) = (url, login);
        _handshake = tls.Begin(url.Host);
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        _http = new HttpClient(HttpClientTls.Apply(_handshake.Options, handler, url.IsSecure))
        {
            BaseAddress = new Uri(url.ToString()),
            Timeout = timeout,
            MaxResponseContentBufferSize = ResponseBytesMax,
        };
        if (login is not null)
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", login.Credentials);
        }
    }

    /// <inheritdoc cref="IRejoinClient.PingAsync"/>
    public async Task<string?> PingAsync(CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/version");
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return null;
        }
        catch (HttpRequestException failure)
        {
            return IsUnreachable(failure) ? $"{_url} is unreachable: {failure.Message} ({UrlAdvice})" : null;
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{_url} does not respond within {_http.Timeout.TotalSeconds} s ({UrlAdvice})";
        }
    }

    /// <summary>Returns what the responding member knows of a member; null if it does not say.</summary>
    /// <remarks>etcd 3.4 and later report that in their metrics, as netcd does, also without v2 and without a login.</remarks>
    public async Task<PeerView?> ReadViewAsync(MemberId member, CancellationToken cancellationToken)
    {
        try
        {
            return PeerView.Parse(await _http.GetStringAsync(new Uri("/metrics", UriKind.Relative), cancellationToken), member);
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Returns whether the member serves the v2 API.</summary>
    /// <exception cref="MemberStartException">There is no response.</exception>
    public async Task<bool> IsServedAsync(CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Get, "/v2/members", content: null, cancellationToken);
        return response.StatusCode != HttpStatusCode.NotFound;
    }

    /// <summary>Returns whether a quorum read ends in a server error, as it does without a quorum.</summary>
    /// <remarks>v3's root may change a netcd's members, but may be no v2 user. The probe makes such a read without a login.</remarks>
    /// <exception cref="MemberStartException">There is no response.</exception>
    public async Task<bool> LacksQuorumAsync(CancellationToken cancellationToken)
    {
        var status = await ReadStatusAsync($"/v2/keys/{QuorumKey}?quorum=true");
        return (status == HttpStatusCode.Unauthorized ? await ReadStatusAsync("/readyz/linearizable_read") : status)
            >= HttpStatusCode.InternalServerError;

        async Task<HttpStatusCode> ReadStatusAsync(string path)
        {
            using var response = await ExchangeAsync(HttpMethod.Get, path, content: null, cancellationToken);
            return response.StatusCode;
        }
    }

    public async Task<RemoteCluster> ListAsync(CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Get, "/v2/members", content: null, cancellationToken);
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        try
        {
            var cluster = response.Headers.GetValues("X-Etcd-Cluster-Id").First();
            using var json = JsonDocument.Parse(body);
            return new(
                new ClusterId(ulong.Parse(cluster, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)),
                [.. json.RootElement.GetProperty("members").EnumerateArray().Select(ReadMember)]);
        }
        catch (Exception malformed) when (malformed is JsonException or KeyNotFoundException or FormatException
            or InvalidOperationException or OverflowException)
        {
            throw body.AsSpan().StartsWith("Client sent an HTTP request to an HTTPS server"u8)
                ? RejoinError("returned 400 instead of a member list, because it uses TLS", "write https://")
                : RejoinError($"returned {(int)response.StatusCode} instead of a member list; is it a client URL?", UrlAdvice);
        }
    }

    public async Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken)
    {
        var content = new ByteArrayContent(SerializeMember(peerUrls));
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using var response = await SendAsync(HttpMethod.Post, "/v2/members", content, cancellationToken);
        return response.StatusCode == HttpStatusCode.Created ? null : await DescribeErrorAsync(response, cancellationToken);
    }

    public async Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Delete, $"/v2/members/{member}", content: null, cancellationToken);
        return response.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.Gone
            ? null
            : await DescribeErrorAsync(response, cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, HttpContent? content, CancellationToken cancellationToken)
    {
        var response = await ExchangeAsync(method, path, content, cancellationToken);
        return response.StatusCode == HttpStatusCode.Unauthorized ? throw Unauthorized() : response;
    }

    private async Task<HttpResponseMessage> ExchangeAsync(
        HttpMethod method, string path, HttpContent? content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        try
        {
            return await _http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException failure)
        {
            throw ConnectionFailed(failure);
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw RejoinError($"does not respond within {_http.Timeout.TotalSeconds} s", UrlAdvice);
        }
    }

    private MemberStartException ConnectionFailed(HttpRequestException failure)
    {
        if (_handshake.RejectionReason() is { } refusal)
        {
            return RejoinError(
                $"is not trusted: {refusal}", "correct its certificate, or give its CA as --trusted-ca-file or "
                    + "--peer-trusted-ca-file");
        }

        return _url.Scheme == "https" && !IsUnreachable(failure)
            ? RejoinError(
                $"ended the connection: {TlsFailures.Describe(failure)}", "the log of the member there says why; it may want a certificate "
                    + "from a different CA than those of --cert-file and --peer-cert-file")
            : RejoinError($"is unreachable: {failure.Message}", UrlAdvice);
    }

    private static bool IsUnreachable(HttpRequestException failure) =>
        failure.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError;

    private MemberStartException Unauthorized() =>
        new($"--rejoin: {_url} returned 401, because authentication is enabled {LoginFile.AdviceFor(_login)}");

    private async Task<string> DescribeErrorAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var body = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        return $"{_url} returned {(int)response.StatusCode} {body.Trim()}";
    }

    private MemberStartException RejoinError(string problem, string advice) => new($"--rejoin: {_url} {problem} ({advice})");

    private static byte[] SerializeMember(IEnumerable<string> peerUrls)
    {
        using var body = new MemoryStream();
        using (var json = new Utf8JsonWriter(body))
        {
            json.WriteStartObject();
            json.WriteStartArray("peerURLs");
            foreach (var url in peerUrls)
            {
                json.WriteStringValue(url);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return body.ToArray();
    }

    private static RemoteMember ReadMember(JsonElement json) => new()
    {
        Id = new(ulong.Parse(json.GetProperty("id").GetString() ?? "", NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)),
        Name = json.GetProperty("name").GetString() ?? "",
        PeerUrls = [.. json.GetProperty("peerURLs").EnumerateArray().Select(url => url.GetString() ?? "")],
        ClientUrls = json.TryGetProperty("clientURLs", out var urls) && urls.ValueKind == JsonValueKind.Array
            ? [.. urls.EnumerateArray().Select(url => url.GetString() ?? "")]
            : [],
    };
}
