using System.Diagnostics.CodeAnalysis;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.Host.Ports;

namespace Netcd.Gateway;

/// <summary>The flags of <c>netcd gateway start</c>, with the names and defaults of etcd 3.4.</summary>
internal static class GatewayFlags
{
    public static readonly Flag<HostUrl[]> Endpoints = new(
        "endpoints", "127.0.0.1:2379", ReadEndpoints, "Client ports of the members, as host:port or URLs, separated by commas.");

    public static readonly Flag<HostUrl[]> ListenAddress = new(
        "listen-addr", "127.0.0.1:23790", ReadEndpoints, "Address and port to listen on.");

    public static readonly Flag<TimeSpan> RetryDelay = new(
        "retry-delay", "1m0s", ReadDuration, "Delay before an unreachable member is retried, such as 30s.");

    public static readonly Flag<string> Domain = new(
        "discovery-srv", "", FlagReaders.Text, "DNS domain whose SRV records list the members, instead of --endpoints.");

    public static readonly Flag<string> ServiceName = new(
        "discovery-srv-name", "", FlagReaders.Text, "Suffix of the SRV service name: _etcd-client-NAME._tcp.");

    public static readonly Flag<bool> InsecureDiscovery = new(
        "insecure-discovery", "false", FlagReaders.Boolean,
        "Accept members from SRV records without verifying their certificates against the domain.");

    public static readonly Flag<string> TrustedCaFile = new(
        "trusted-ca-file", "", FlagReaders.Text, "CA certificates for that verification. Default: the system's.");

    public static IReadOnlyList<Flag> All { get; } =
        [Endpoints, ListenAddress, RetryDelay, Domain, ServiceName, InsecureDiscovery, TrustedCaFile];

    /// <summary>Parses host:port pairs or URLs. As in etcd, only host and port matter, because the traffic is not inspected.</summary>
    private static bool ReadEndpoints(
        string text, [NotNullWhen(true)] out HostUrl[]? urls, [NotNullWhen(false)] out string? problem)
    {
        var found = new List<HostUrl>();
        foreach (var part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var url = part.Contains("://", StringComparison.Ordinal) ? part : "http://" + part;
            if (!HostUrl.TryParse(url, out var parsed, out _) || parsed.Host.Length == 0)
            {
                (urls, problem) = (null, $"error parsing endpoint \"{part}\" (give host:port, such as 10.0.0.1:2379)");
                return false;
            }

            found.Add(parsed);
        }

        urls = found.Count > 0 ? [.. found] : null;
        problem = found.Count > 0 ? null : "no endpoints found (give host:port, such as 10.0.0.1:2379)";
        return found.Count > 0;
    }

    private static bool ReadDuration(string text, out TimeSpan duration, [NotNullWhen(false)] out string? problem)
    {
        problem = GoDuration.TryParse(text, out duration) && duration > TimeSpan.Zero
            ? null
            : "invalid duration (give one such as 30s or 1m0s)";
        return problem is null;
    }
}
