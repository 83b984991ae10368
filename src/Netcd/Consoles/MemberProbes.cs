using System.Buffers;
using System.Net;
using System.Text;
using Netcd.Api.Metrics;
using Netcd.Server;
using Netcd.SharedSource.Probes;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using Netcd.Transport.Outbound;

namespace Netcd.Consoles;

/// <summary>Asks the members how they are, for the console. Contacts only the URLs of the cluster's own list. Thread-safe.</summary>
/// <param name="listMembers">Returns the cluster's current members.</param>
/// <param name="peerTls">The TLS settings for their peer ports.</param>
/// <param name="clientTls">The TLS settings for their client ports.</param>
internal sealed class MemberProbes(Func<IEnumerable<RemoteMember>> listMembers, IPeerTls peerTls, IPeerTls clientTls) : IDisposable
{
    private const int PageBytesMax = 16 * 1024 * 1024;
    private const string ListPath = "/v3/cluster/member/list";

    /// <summary>Shorter than the three seconds after which the page asks again.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10);

    private readonly PeerHttp _peers = new(DialTimeout, TimeProvider.System, peerTls);
    private readonly PeerHttp _clients = new(DialTimeout, TimeProvider.System, clientTls);
    private readonly Lock _gate = new();
    private Task<MemberReport?[]>? _round;

    /// <summary>Returns the metrics of this process if it is that member, which may not reach itself at its own URLs.</summary>
    private Func<RemoteMember, string?> ReadOwn { get; init; } = static _ => null;

    public static MemberProbes Of(Member member, MeterReader meters, IPeerTls peerTls, IPeerTls clientTls) => new(
        () => member.Cluster.Members.Values.Select(
            static one => new RemoteMember { Id = one.Id, PeerUrls = one.PeerUrls, ClientUrls = one.ClientUrls }),
        peerTls, clientTls)
    {
        ReadOwn = one => one.Id == member.Id ? TextOf(meters) : null,
    };

    /// <summary>Returns a report of each member that responds, or null if the user may not list the members.</summary>
    /// <remarks>All callers share the round that is under way, which reads only pages that need no login.</remarks>
    public async Task<MemberReport[]?> ProbeAllAsync(Action<HttpRequestMessage> asUser, CancellationToken cancellationToken)
    {
        Task<MemberReport?[]> round;
        lock (_gate)
        {
            // A member without client URLs has never started, so its peer URL is only what somebody has typed.
            round = _round = _round is { IsCompleted: false }
                ? _round
                : Task.Run(() => Task.WhenAll(listMembers().Where(static member => !member.ClientUrls.IsEmpty).Select(ProbeAsync)));
        }

        MemberReport[] reports = [.. (await round).OfType<MemberReport>()];
        if (reports.Length == 0 || reports.Any(static report => report.NetcdVersion is not null))
        {
            return reports; // A netcd member serves /netcd/members to everybody.
        }

        foreach (var url in reports.Select(static report => report.Url).OfType<string>())
        {
            if (await TrySendAsync(_clients, url, "/v2/members", cancellationToken) is { Status: HttpStatusCode.OK }
                || await TrySendAsync(_clients, url, ListPath, cancellationToken, body: [], asUser) is { Status: HttpStatusCode.OK })
            {
                return reports;
            }
        }

        return null;
    }

    /// <summary>Posts to the client port of a member. Returns null if there is no such member, or it does not respond.</summary>
    public async Task<Page?> PostAsync(
        string id, string path, byte[] body, Action<HttpRequestMessage> asUser, CancellationToken cancellationToken) =>
        listMembers().FirstOrDefault(member => $"{member.Id}" == id) is { } found
        && await FindMetricsAsync(_clients, found, found.ClientUrls, "/metrics", cancellationToken) is { } own
            ? await TrySendAsync(_clients, own.Url, path, cancellationToken, body, asUser)
            : null;

    public void Dispose()
    {
        _peers.Dispose();
        _clients.Dispose();
    }

    private static string TextOf(MeterReader meters)
    {
        var text = new ArrayBufferWriter<byte>();
        meters.Write(new PrometheusTextWriter(text));
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private async Task<MemberReport?> ProbeAsync(RemoteMember member)
    {
        if (ReadOwn(member) is { } own)
        {
            return new MemberReport($"{member.Id}", MemberHealthMetrics.Parse(own), TimeSpan.Zero);
        }

        using var timeout = new CancellationTokenSource(ProbeTimeout);
        if ((await FindMetricsAsync(_peers, member, member.PeerUrls, "/netcd/summary", timeout.Token)
            ?? await FindMetricsAsync(_clients, member, member.ClientUrls, "/metrics", timeout.Token)) is { } found)
        {
            return new MemberReport($"{member.Id}", found.Metrics, found.Skew) { Url = found.Url };
        }

        // Its client port may refuse this process, or serve only gRPC.
        foreach (var url in member.PeerUrls)
        {
            if (await TrySendAsync(_peers, url, "/version", timeout.Token) is { Status: HttpStatusCode.OK } page)
            {
                return new MemberReport($"{member.Id}", new MemberHealthMetrics(), page.Skew);
            }
        }

        return null;
    }

    /// <summary>Skips a URL at which another member responds, as when each advertises <c>localhost</c>.</summary>
    private static async Task<(string Url, MemberHealthMetrics Metrics, TimeSpan? Skew)?> FindMetricsAsync(
        PeerHttp http, RemoteMember member, IEnumerable<string> urls, string path, CancellationToken cancellationToken)
    {
        foreach (var url in urls)
        {
            if (await TrySendAsync(http, url, path, cancellationToken) is { Status: HttpStatusCode.OK } page
                && MemberHealthMetrics.Parse(Encoding.UTF8.GetString(page.Body)) is var metrics
                && (metrics.MemberId ?? $"{member.Id}") == $"{member.Id}")
            {
                return (url, metrics, page.Skew);
            }
        }

        return null;
    }

    private static async Task<Page?> TrySendAsync(
        PeerHttp http, string url, string path, CancellationToken cancellationToken,
        byte[]? body = null, Action<HttpRequestMessage>? asUser = null)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed.Scheme is not ("http" or "https" or "unix" or "unixs"))
        {
            return null;
        }

        try
        {
            using var request = PeerHttp.CreateRequest(body is null ? HttpMethod.Get : HttpMethod.Post, parsed, path);
            request.Content = body is null ? null : new ByteArrayContent(body);
            asUser?.Invoke(request);
            var sentAt = DateTimeOffset.UtcNow;
            using var response = await http.SendAsync(request, cancellationToken);
            var skew = ClockSkew.Of(response, sentAt, DateTimeOffset.UtcNow);
            await response.Content.LoadIntoBufferAsync(PageBytesMax, cancellationToken);
            return new Page(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken), skew);
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException
            || PeerHttp.IsPeerError(failure, parsed, out _))
        {
            return null;
        }
    }

    /// <summary>A member's response, and how far its clock is ahead.</summary>
    public sealed record Page(HttpStatusCode Status, byte[] Body, TimeSpan? Skew);
}
