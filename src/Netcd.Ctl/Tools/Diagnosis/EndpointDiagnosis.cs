using System.Net;
using System.Net.Sockets;
using Netcd.Client;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Explains why a client URL does not respond, and suggests a fix.</summary>
internal static class EndpointDiagnosis
{
    /// <summary>What a netcd responds in both APIs while its start is held up.</summary>
    private const string NotCaughtUp = "netcd: this member has not caught up yet";

    private const string NothingListens = "Nothing listens there. Start the member, or check its --listen-client-urls.";

    private const string HostUnreachable =
        "The host is unreachable. Check that it is up, that its address is correct, and that no firewall blocks it.";

    public static async Task<Finding> ExplainAsync(NetcdClientOptions options, Uri url, NetcdException problem)
    {
        var failure = (problem as ClusterUnavailableException)?.Failures[^1];
        var reason = failure?.Reason ?? problem.Message;
        if (reason.Contains($"{NotCaughtUp}: its peers have another history", StringComparison.Ordinal))
        {
            return HistoryDiagnosis.Fault($"{url.OriginalString} has another history than its peers, and serves no client");
        }

        if (reason.Contains("a quorum has other keys", StringComparison.Ordinal))
        {
            return new Finding(
                FindingLevel.Fault, $"{url.OriginalString} has other keys than a quorum, and serves no client",
                "Its log says what differs, after DATA INCONSISTENCY.", Alert.NetcdKeysDiffer);
        }

        if (reason.Contains(NotCaughtUp, StringComparison.Ordinal))
        {
            return new Finding(
                FindingLevel.Fault,
                $"{url.OriginalString} is starting, and serves no client yet: it repairs damaged files, or cannot write to its disk",
                "Keep the other members running. If it takes long, its log says what it waits for.",
                Alert.NetcdFilesDamaged);
        }

        var text = $"{url.OriginalString} does not respond like a member: {reason.TrimEnd('.')}";
        var advice = reason.Contains(GuardDiagnosis.NoMemory, StringComparison.Ordinal)
            ? GuardDiagnosis.MemoryAdvice
            : await AdviseAsync(options, url, failure?.Exception ?? problem);
        return new Finding(FindingLevel.Fault, text, advice, advice is NothingListens or HostUnreachable ? Alert.NetcdMemberDown : null);
    }

    private static async Task<string> AdviseAsync(NetcdClientOptions options, Uri url, Exception problem)
    {
        if (url.Scheme is "unix" or "unixs")
        {
            return "Check that the member is running, and that this socket is in its --listen-client-urls, which are relative to where "
                + "it was started.";
        }

        switch (problem)
        {
            case NetcdException when problem.Message.Contains("disk is full", StringComparison.Ordinal):
                return "Free some space on its disk. It then accepts clients again, without a restart.";
            case NetcdException { StatusCode: HttpStatusCode.NotFound }:
                return "It serves neither the v2 nor the v3 API. Check that it is a member's client URL, and not its peer URL. "
                    + "Without v2, a URL of --listen-client-http-urls is not enough: add one of --listen-client-urls.";
            case HttpRequestException { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } }:
                return NothingListens;
            case HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError }:
                return "The host name does not resolve. Check the spelling, /etc/hosts and DNS.";
            case OperationCanceledException { InnerException: TimeoutException }:
                return url.Scheme == "https" && await AcceptsConnectionAsync(options, url) // The connect timeout covers the handshake.
                    ? "The connection is accepted, but the TLS handshake does not end in time. Check for a member that is suspended or "
                        + "overloaded. If it is only slow, raise --timeout."
                    : HostUnreachable;
        }

        var certificate = await PresentedCertificate.FetchAsync(options, url);
        if (url.Scheme == "https" && certificate is null && await RespondsWithoutTlsAsync(options, url))
        {
            return $"It speaks no TLS. Use http://{url.Authority}";
        }

        return (url.Scheme, certificate, problem) switch
        {
            ("http", { }, _) => $"It speaks TLS. Use https://{url.Authority}",

            // A refusal of the client's certificate is neither a response nor a timeout.
            ("https", { Problem: null }, NetcdException { StatusCode: not null }) => "TLS works. Its log says why it refuses the request.",
            ("https", { Problem: null }, OperationCanceledException) => "TLS works, but no response arrives in time. Check its load.",
            ("https", { } presented, _) => presented.Advise(url, hasClientCertificate: options.Certificate is not null),
            (_, null, OperationCanceledException) =>
                "The connection is accepted, but no response arrives. Check for a firewall, or a member that is suspended or out of "
                    + "memory or file descriptors.",
            _ => "Check that it is a member's client URL.",
        };
    }

    private static async Task<bool> AcceptsConnectionAsync(NetcdClientOptions options, Uri url)
    {
        using var timeout = new CancellationTokenSource(options.ConnectTimeout);
        try
        {
            using var socket = await TcpConnector.ConnectAsync(new DnsEndPoint(url.Host, url.Port), timeout.Token);
            return true;
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<bool> RespondsWithoutTlsAsync(NetcdClientOptions options, Uri url)
    {
        try
        {
            using var client = new NetcdClient(options with { Endpoints = [new Uri($"http://{url.Authority}")], UserName = null });
            await client.Statistics.GetVersionAsync();
            return true;
        }
        catch (NetcdException)
        {
            return false;
        }
    }
}
