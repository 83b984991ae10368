using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.SharedSource;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Inquiry;

/// <summary>Queries other members over HTTP. Thread-safe.</summary>
public sealed class ClusterInquiry(TimeSpan electionTimeout, TimeProvider time, ILoggerFactory loggers, IPeerTls? tls = null)
    : IClusterInquiry, IDisposable
{
    private const int ResponseBytesMax = 1024 * 1024;

    /// <summary>A lease response may list all keys of the lease.</summary>
    private const int LeaseResponseBytesMax = 1024 * 1024 * 1024;

    /// <summary>Room for two entries of the greatest size.</summary>
    private const int PiecesBytesMax = 129 * 1024 * 1024;

    /// <summary>The number of log lines allowed per path and peer every 30 s.</summary>
    private const int LinesMax = 3;

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10);

    private readonly PeerHttp _http = new(PeerTimeouts.Extend(DialTimeout, electionTimeout), time, tls)
    {
        ElectionTimeout = electionTimeout,
    };

    /// <summary>Keeps its connections from one renewal to the next. If the leader has just closed one, it is sent again.</summary>
    private readonly PeerHttp _renewals = new(PeerTimeouts.Extend(DialTimeout, electionTimeout), time, tls)
    {
        ElectionTimeout = electionTimeout,
        IdleTimeout = TimeSpan.FromMinutes(10),
        CompletesInline = true,
    };

    private readonly LogThrottle _throttle = new(time);
    private readonly ILogger _logger = loggers.CreateLogger<ClusterInquiry>();

    public Task<RemoteCluster?> GetMembersAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(peerUrl, HttpMethod.Get, "/members", content: null, ReadMembers, timeout, cancellationToken);

    public Task<RemoteVersion?> GetVersionAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(peerUrl, HttpMethod.Get, "/version", content: null, ReadVersion, timeout, cancellationToken);

    public Task<RemoteHash?> GetHashAsync(
        string peerUrl, ClusterId cluster, long revision, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(
            peerUrl,
            HttpMethod.Get,
            "/members/hashkv",
            new StringContent(
                string.Create(CultureInfo.InvariantCulture, $$"""{"revision":{{revision}}}"""),
                new MediaTypeHeaderValue("application/json"))
            {
                Headers = { { PeerHeaders.ClusterId, cluster.ToString() } },
            },
            (response, body) => ReadHash(response, body, cluster),
            timeout,
            cancellationToken);

    public Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        GetPageAsync(peerUrl, "/netcd/members", timeout, cancellationToken);

    /// <summary>Returns the body of a page; empty if the peer does not serve it, as an etcd; null on any failure.</summary>
    public Task<byte[]?> GetPageAsync(string peerUrl, string path, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(
            peerUrl,
            HttpMethod.Get,
            path,
            content: null,
            static (response, body) => (int)response.StatusCode switch
            {
                200 => body,
                403 or 404 => [],
                _ => null,
            },
            timeout,
            cancellationToken);

    public Task<byte[]?> GetPiecesAsync(
        string peerUrl, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(
            peerUrl,
            HttpMethod.Post,
            "/netcd/pieces",
            ProtobufOf(request),
            static (response, body) => response.StatusCode == HttpStatusCode.OK ? body : null,
            timeout,
            cancellationToken,
            PiecesBytesMax);

    public Task<RemoteVersion?> ConnectForRenewalsAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(peerUrl, HttpMethod.Get, "/version", content: null, ReadVersion, timeout, cancellationToken, isForRenewals: true);

    public Task<byte[]?> SendLeaseRequestAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(
            peerUrl,
            HttpMethod.Post,
            path,
            ProtobufOf(request),
            static (response, body) => response.StatusCode switch
            {
                HttpStatusCode.OK => body,
                HttpStatusCode.NotFound => [],
                _ => null,
            },
            timeout,
            cancellationToken,
            LeaseResponseBytesMax,
            isForRenewals: path == "/leases");

    public async Task<bool?> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) =>
        await QueryAsync(
            peerUrl,
            HttpMethod.Post,
            string.Create(CultureInfo.InvariantCulture, $"/members/promote/{learner.Value}"),
            content: null,
            static (response, _) => new StrongBox<HttpStatusCode>(response.StatusCode),
            timeout,
            cancellationToken) switch
        {
            { Value: HttpStatusCode.OK } => true,
            { Value: HttpStatusCode.NotFound or HttpStatusCode.PreconditionFailed } => false,
            _ => null,
        };

    public async Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(peerUrl, UriKind.Absolute, out var url))
        {
            return [peerUrl]; // Leave the validation to the caller.
        }

        if (UnixSocketUrl.From(url) is { } unix)
        {
            return [$"unix:{Path.GetFullPath(unix.Path)}"];
        }

        try
        {
            // Dns throws for 0.0.0.0, which members often listen on.
            var addresses = IPAddress.TryParse(url.Host, out var literal)
                ? [literal]
                : await HostAddresses.FindAsync(url.Host, cancellationToken);
            return [.. addresses.Select(address => new IPEndPoint(address, url.Port).ToString())];
        }
        catch (SocketException)
        {
            return [];
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _renewals.Dispose();
    }

    private async Task<T?> QueryAsync<T>(
        string peerUrl,
        HttpMethod method,
        string path,
        HttpContent? content,
        Func<HttpResponseMessage, byte[], T?> read,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        int responseBytesMax = ResponseBytesMax,
        bool isForRenewals = false)
        where T : class
    {
        timeout = PeerTimeouts.Extend(timeout, electionTimeout);
        using var deadline = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            var url = new Uri(peerUrl, UriKind.Absolute);
            try
            {
                using var request = PeerHttp.CreateRequest(method, url, path);
                request.Content = content;
                using var response = await (isForRenewals ? _renewals : _http).SendAsync(request, linked.Token);
                await response.Content.LoadIntoBufferAsync(responseBytesMax, linked.Token);
                return read(response, await response.Content.ReadAsByteArrayAsync(linked.Token));
            }
            catch (Exception failure) when (PeerFailures.IsPeerError(failure))
            {
                LogFailure(path, peerUrl, PeerFailures.Classify(failure, url).ToString());
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailure(path, peerUrl, $"no response within {timeout.TotalSeconds} s");
        }
        catch (Exception failure)
            when (failure is UriFormatException or JsonException or KeyNotFoundException or InvalidOperationException
                or FormatException)
        {
            LogFailure(path, peerUrl, failure.Message);
        }

        return null;
    }

    /// <summary>Logs a failed query. Rate-limited, because an unreachable cluster is queried repeatedly.</summary>
    private void LogFailure(string path, string peerUrl, string reason)
    {
        if (_throttle.ShouldLog(peerUrl + path, LinesMax, out var suppressed))
        {
            TransportLog.InquiryFailed(_logger, path, peerUrl, reason, new SuppressedLines(suppressed));
        }
    }

    private static ReadOnlyMemoryContent ProtobufOf(ReadOnlyMemory<byte> message) =>
        new(message) { Headers = { ContentType = new MediaTypeHeaderValue("application/protobuf") } };

    private static RemoteCluster ReadMembers(HttpResponseMessage response, byte[] body)
    {
        if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
        {
            throw new FormatException("it is not ready (status 503)");
        }

        var clusterId = PeerHeaders.Value(response, PeerHeaders.ClusterId)
            ?? throw new FormatException("the response has no X-Etcd-Cluster-ID; is it a member's peer URL?");
        using var json = JsonDocument.Parse(body);
        return new RemoteCluster(
            new ClusterId(ulong.Parse(clusterId, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)),
            [.. json.RootElement.EnumerateArray().Select(ReadMember).OrderBy(member => member.Id)]);
    }

    /// <summary>etcd 3.4 ignores the cluster ID of the request, so check that of the response. Go omits fields that are zero.</summary>
    private static RemoteHash? ReadHash(HttpResponseMessage response, byte[] body, ClusterId cluster)
    {
        if (response.StatusCode is not (HttpStatusCode.OK or HttpStatusCode.PreconditionFailed))
        {
            return null;
        }

        if (PeerHeaders.Value(response, PeerHeaders.ClusterId) != cluster.ToString())
        {
            throw new FormatException("cluster ID mismatch");
        }

        using var json = JsonDocument.Parse(body);
        return new RemoteHash(
            json.RootElement.TryGetProperty("hash", out var hash) ? hash.GetUInt32() : 0,
            json.RootElement.TryGetProperty("compact_revision", out var compacted) ? compacted.GetInt64() : 0,
            json.RootElement.GetProperty("header").GetProperty("revision").GetInt64());
    }

    private static RemoteMember ReadMember(JsonElement json) => new()
    {
        Id = new MemberId(json.GetProperty("id").GetUInt64()),
        Name = json.TryGetProperty("name", out var name) ? name.GetString() ?? "" : "",
        PeerUrls = ReadUrls(json, "peerURLs"),
        ClientUrls = ReadUrls(json, "clientURLs"),
        IsLearner = json.TryGetProperty("isLearner", out var isLearner) && isLearner.GetBoolean(),
    };

    /// <summary>etcd writes null for an empty list.</summary>
    private static ImmutableArray<string> ReadUrls(JsonElement json, string name) =>
        json.TryGetProperty(name, out var urls) && urls.ValueKind == JsonValueKind.Array
            ? [.. urls.EnumerateArray().Select(url => url.GetString() ?? "")]
            : [];

    /// <summary>The first release of etcd 2 has no such endpoint.</summary>
    private static RemoteVersion ReadVersion(HttpResponseMessage response, byte[] body)
    {
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return new RemoteVersion("2.0.0", "2.0.0");
        }

        using var json = JsonDocument.Parse(body);
        return new RemoteVersion(
            json.RootElement.GetProperty("etcdserver").GetString() ?? "",
            json.RootElement.GetProperty("etcdcluster").GetString() ?? "");
    }
}
