using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Inquiry;

/// <summary>Asks other members over HTTP. Thread-safe.</summary>
public sealed class ClusterInquiry(TimeProvider time, ILoggerFactory loggers, IPeerTls? tls = null) : IClusterInquiry, IDisposable
{
    private const int AnswerBytesMax = 1024 * 1024;

    /// <summary>Such an answer may name all keys of a lease.</summary>
    private const int LeaseAnswerBytesMax = 1024 * 1024 * 1024;

    /// <summary>Lines about one question to one member that may pass every 30 s.</summary>
    private const int LinesMax = 3;

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10);

    private readonly PeerHttp _http = new(DialTimeout, time, tls);
    private readonly RepeatedLines _lines = new(time);
    private readonly ILogger _logger = loggers.CreateLogger<ClusterInquiry>();

    public Task<RemoteCluster?> GetMembersAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(peerUrl, HttpMethod.Get, "/members", question: null, ReadMembers, timeout, cancellationToken);

    public Task<RemoteVersion?> GetVersionAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(peerUrl, HttpMethod.Get, "/version", question: null, ReadVersion, timeout, cancellationToken);

    public Task<RemoteV3State?> GetV3StateAsync(
        string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(peerUrl, HttpMethod.Get, "/members/hashkv", new StringContent("""{"revision":0}"""), ReadV3State, timeout, cancellationToken);

    public Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(
            peerUrl,
            HttpMethod.Get,
            "/netcd/members",
            question: null,
            static (response, body) => response.StatusCode == HttpStatusCode.OK ? body : null,
            timeout,
            cancellationToken);

    public Task<byte[]?> AskAboutLeaseAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> question, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(
            peerUrl,
            HttpMethod.Post,
            path,
            new ReadOnlyMemoryContent(question) { Headers = { ContentType = new MediaTypeHeaderValue("application/protobuf") } },
            static (response, body) => response.StatusCode switch
            {
                HttpStatusCode.OK => body,
                HttpStatusCode.NotFound => [],
                _ => null,
            },
            timeout,
            cancellationToken,
            LeaseAnswerBytesMax);

    public async Task<bool> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) =>
        await AskAsync(
            peerUrl,
            HttpMethod.Post,
            string.Create(CultureInfo.InvariantCulture, $"/members/promote/{learner.Value}"),
            question: null,
            static (response, body) => response.StatusCode == HttpStatusCode.OK ? body : null,
            timeout,
            cancellationToken) is not null;

    public async Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(peerUrl, UriKind.Absolute, out var url))
        {
            return [peerUrl]; // What somebody else has to judge.
        }

        if (UnixSocketUrl.From(url) is { } unix)
        {
            return [$"unix:{Path.GetFullPath(unix.Path)}"];
        }

        try
        {
            var addresses = await Dns.GetHostAddressesAsync(url.Host, cancellationToken);
            return [.. addresses.Select(address => new IPEndPoint(address, url.Port).ToString())];
        }
        catch (SocketException)
        {
            return [];
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<T?> AskAsync<T>(
        string peerUrl,
        HttpMethod method,
        string path,
        HttpContent? question,
        Func<HttpResponseMessage, byte[], T?> read,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        int answerBytesMax = AnswerBytesMax)
        where T : class
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            var url = new Uri(peerUrl, UriKind.Absolute);
            try
            {
                using var request = PeerHttp.CreateRequest(method, url, path);
                request.Content = question;
                using var response = await _http.SendAsync(request, either.Token);
                await response.Content.LoadIntoBufferAsync(answerBytesMax, either.Token);
                return read(response, await response.Content.ReadAsByteArrayAsync(either.Token));
            }
            catch (Exception failure) when (Failures.IsOfThePeer(failure))
            {
                Tell(path, peerUrl, Failures.Of(failure, url).ToString());
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Tell(path, peerUrl, $"no answer within {timeout.TotalSeconds} s");
        }
        catch (Exception failure)
            when (failure is UriFormatException or JsonException or KeyNotFoundException or InvalidOperationException
                or FormatException)
        {
            Tell(path, peerUrl, failure.Message);
        }

        return null;
    }

    /// <summary>A cluster that is away is asked again and again.</summary>
    private void Tell(string path, string peerUrl, string reason)
    {
        if (_lines.MayPass(peerUrl + path, LinesMax, out var held))
        {
            Log.InquiryFailed(_logger, path, peerUrl, reason, new HeldLines(held));
        }
    }

    private static RemoteCluster ReadMembers(HttpResponseMessage response, byte[] body)
    {
        var clusterId = PeerHeaders.Value(response, PeerHeaders.ClusterId)
            ?? throw new FormatException("the answer has no X-Etcd-Cluster-ID; is it a member's peer URL?");
        using var json = JsonDocument.Parse(body);
        return new RemoteCluster(
            new ClusterId(ulong.Parse(clusterId, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)),
            [.. json.RootElement.EnumerateArray().Select(ReadMember).OrderBy(member => member.Id)]);
    }

    private static RemoteV3State? ReadV3State(HttpResponseMessage response, byte[] body)
    {
        if (response.StatusCode != HttpStatusCode.OK)
        {
            return null;
        }

        using var json = JsonDocument.Parse(body);
        return new RemoteV3State(json.RootElement.GetProperty("header").GetProperty("revision").GetInt64());
    }

    private static RemoteMember ReadMember(JsonElement json) => new()
    {
        Id = new MemberId(json.GetProperty("id").GetUInt64()),
        Name = json.TryGetProperty("name", out var name) ? name.GetString() ?? "" : "",
        PeerUrls = ReadUrls(json, "peerURLs"),
        ClientUrls = ReadUrls(json, "clientURLs"),
        IsLearner = json.TryGetProperty("isLearner", out var isLearner) && isLearner.GetBoolean(),
    };

    /// <summary>etcd writes null for a list without members.</summary>
    private static ImmutableArray<string> ReadUrls(JsonElement json, string name) =>
        json.TryGetProperty(name, out var urls) && urls.ValueKind == JsonValueKind.Array
            ? [.. urls.EnumerateArray().Select(url => url.GetString() ?? "")]
            : [];

    /// <summary>The first release of etcd 2 has no such page.</summary>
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
