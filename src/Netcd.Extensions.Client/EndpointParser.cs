namespace Netcd.Extensions.Hosting;

/// <summary>Parses a comma-separated list of client URLs from configuration.</summary>
internal static class EndpointParser
{
    /// <exception cref="ArgumentException">The list is empty or has an invalid URL.</exception>
    public static IReadOnlyList<Uri> Parse(string endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var urls = endpoints.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return urls.Length > 0
            ? [.. urls.Select(ParseUrl)]
            : throw new ArgumentException("No client URL was given; expected one like http://10.0.0.1:2379.", nameof(endpoints));
    }

    private static Uri ParseUrl(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var endpoint)
        && (endpoint.Scheme == Uri.UriSchemeHttp || endpoint.Scheme == Uri.UriSchemeHttps)
            ? endpoint
            : throw new ArgumentException($"'{url}' is not a client URL such as http://10.0.0.1:2379.", nameof(url));
}
