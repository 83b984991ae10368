using System.Net;
using Netcd.Host.Ports;

namespace Netcd.Embedded;

/// <summary>Parses comma-separated lists of URLs.</summary>
internal static class UrlList
{
    /// <summary>Parses the URLs into a canonical form and order, because member IDs are derived from them.</summary>
    public static string[] Parse(string urls) => [.. Parts(urls).Select(url => url.TrimEnd('/')).Order(StringComparer.Ordinal)];

    /// <summary>Parses name=URL pairs. A name may occur more than once.</summary>
    public static ILookup<string, string> ParseCluster(string cluster) => Parts(cluster)
        .Select(member => member.Split('=', 2))
        .ToLookup(pair => pair[0].Trim(), pair => pair.Length == 2 ? pair[1].Trim().TrimEnd('/') : "");

    /// <summary>Returns why a URL is invalid, or null if it is valid.</summary>
    public static string? ProblemOf(string url) =>
        !Uri.TryCreate(url, UriKind.Absolute, out var parsed) || (parsed.Scheme != Uri.UriSchemeHttp && parsed.Scheme != Uri.UriSchemeHttps)
            ? $"'{url}' is not a URL like http://10.0.0.1:2380"
            : parsed.PathAndQuery != "/" ? $"'{url}' has a path; it must end with the port"
            : !url.TrimEnd('/').EndsWith($":{parsed.Port}", StringComparison.Ordinal) ? $"'{url}' has no port"
            : parsed.Port == 0 ? $"'{url}' has port 0; choose one, for others have to know it"
            : null;

    /// <summary>Converts a URL that has no problem.</summary>
    public static HostUrl ToHostUrl(string url)
    {
        var parsed = new Uri(url);
        return new HostUrl(parsed.Scheme, parsed.Host.Trim('[', ']'), parsed.Port);
    }

    public static bool IsSecure(string url) => url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether an address is the wildcard address, which cannot be connected to.</summary>
    private static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Returns the URL at which this process can reach a listen URL.</summary>
    public static Uri ToLocalUrl(string url) =>
        IPAddress.TryParse(new Uri(url).Host.Trim('[', ']'), out var address) && IsWildcard(address)
            ? new UriBuilder(url) { Host = "127.0.0.1" }.Uri
            : new Uri(url);

    private static string[] Parts(string text) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
