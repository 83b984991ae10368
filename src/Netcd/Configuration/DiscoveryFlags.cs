using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The flags with which a new member discovers the others without <c>--initial-cluster</c>.</summary>
internal static class DiscoveryFlags
{
    public static readonly Flag<string> Url = Text(
        "discovery", "Discovery URL used to bootstrap a new cluster.");

    public static readonly Flag<string> Proxy = Text("discovery-proxy", "HTTP proxy for requests to the discovery service.");

    public static readonly Flag<string> Fallback = new(
        "discovery-fallback", "proxy", FlagReaders.OneOf("proxy", "exit"),
        "What to do if the discovered cluster is already full: proxy or exit.");

    public static readonly Flag<string> Domain = Text(
        "discovery-srv", "DNS domain whose SRV records list the members of a new cluster.");

    public static readonly Flag<string> ServiceName = Text(
        "discovery-srv-name", "Suffix of the SRV service name: _etcd-server-NAME._tcp.");

    public static readonly Flag<bool> Service = new(
        "discovery-service", "false", FlagReaders.Boolean,
        "Run a discovery service: GET /new?size=3 returns a discovery URL for a new three-member cluster.");

    /// <summary>The discovery flags that etcd also has.</summary>
    public static IReadOnlyList<Flag> All { get; } = [Url, Proxy, Fallback, Domain, ServiceName];

    /// <summary>Validates the discovery flags.</summary>
    public static IEnumerable<string> Problems(FlagValues flags)
    {
        Flag[] methods = [EtcdFlags.InitialCluster, Url, Domain, V3DiscoveryFlags.Endpoints];
        if (methods.Where(flag => flags.TextOf(flag).Length > 0 && flags.IsSet(flag)).Take(2).ToArray() is [var one, var other])
        {
            yield return "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\" or " +
                $"\"discovery-srv\" (remove {flags.NameOf(one)} or {flags.NameOf(other)})";
        }

        var url = flags.Get(Url);
        if (url.Length > 0 && !HasDirectory(url))
        {
            yield return $"{flags.NameOf(Url)}: {url} is not a discovery service URL " +
                "(it looks like http://10.0.0.1:2379/v2/keys/_etcd/registry/TOKEN)";
        }

        if (flags.Get(Proxy) is { Length: > 0 } proxy && ParseProxyUrl(proxy) is null)
        {
            yield return $"{flags.NameOf(Proxy)}: "
                + $"{StrayText.Sanitize(proxy)} is not an HTTP proxy URL (it looks like http://10.0.0.1:3128)";
        }
    }

    private static bool HasDirectory(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed)
        && parsed is { Scheme: "http" or "https", AbsolutePath.Length: > 1 };

    /// <summary>Parses the value of <see cref="Proxy"/>, in which http:// is optional. Returns null if it is not a URL.</summary>
    public static Uri? ParseProxyUrl(string text) =>
        Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out var url) ? url : null;

    private static Flag<string> Text(string name, string help) => new(name, "", FlagReaders.Text, help);
}
