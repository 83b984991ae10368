using System.Net;
using Netcd.Host.Ports;

namespace Netcd.Embedded;

/// <summary>URLs with commas between them.</summary>
internal static class UrlList
{
    /// <summary>In a form that all members agree on, for the IDs of members are made of it.</summary>
    public static string[] Read(string urls) => [.. Parts(urls).Select(url => url.TrimEnd('/')).Order(StringComparer.Ordinal)];

    /// <summary>Names with their URLs, where a name may come more than once.</summary>
    public static ILookup<string, string> ReadCluster(string cluster) => Parts(cluster)
        .Select(member => member.Split('=', 2))
        .ToLookup(pair => pair[0].Trim(), pair => pair.Length == 2 ? pair[1].Trim().TrimEnd('/') : "");

    /// <summary>What is wrong with a URL of a port; null if nothing is.</summary>
    public static string? ProblemOf(string url) =>
        !Uri.TryCreate(url, UriKind.Absolute, out var parsed) || (parsed.Scheme != Uri.UriSchemeHttp && parsed.Scheme != Uri.UriSchemeHttps)
            ? $"'{url}' is no URL like http://10.0.0.1:2380"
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

    /// <summary>Whether it stands for all addresses of the machine, and so is none to call.</summary>
    private static bool IsEvery(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Where this process reaches what listens at a URL.</summary>
    public static Uri OnThisMachine(string url) =>
        IPAddress.TryParse(new Uri(url).Host.Trim('[', ']'), out var address) && IsEvery(address)
            ? new UriBuilder(url) { Host = "127.0.0.1" }.Uri
            : new Uri(url);

    private static string[] Parts(string text) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
