using System.Collections.Immutable;

namespace Netcd.Client.Connections;

/// <summary>The endpoints of a cluster, and the index of the one to try first. Immutable.</summary>
internal sealed record EndpointOrder(ImmutableArray<Uri> All, int First)
{
    /// <summary>Creates the list, starting with the first endpoint.</summary>
    /// <exception cref="ArgumentException">The list is empty, or an endpoint is not a client URL.</exception>
    public static EndpointOrder Of(IReadOnlyList<Uri> endpoints)
    {
        if (endpoints.Count == 0)
        {
            throw new ArgumentException("No endpoint is given.", nameof(endpoints));
        }

        // Uri parses 'localhost:2379' as a URL with the scheme 'localhost'.
        return endpoints.FirstOrDefault(endpoint => !IsClientUrl(endpoint)) is { } other
            ? throw new ArgumentException(
                $"'{other.OriginalString}' is not a client URL such as http://10.0.0.1:2379.", nameof(endpoints))
            : new EndpointOrder([.. endpoints], First: 0);
    }

    public IEnumerable<Uri> InOrder() => Enumerable.Range(First, All.Length).Select(index => All[index % All.Length]);

    public EndpointOrder StartingWith(Uri endpoint) =>
        All[First] == endpoint || !All.Contains(endpoint) ? this : this with { First = All.IndexOf(endpoint) };

    /// <summary>Advances past the endpoint, unless another request has already done so.</summary>
    public EndpointOrder StartingAfter(Uri endpoint) =>
        All[First] == endpoint ? this with { First = (First + 1) % All.Length } : this;

    private static bool IsClientUrl(Uri endpoint) =>
        endpoint.IsAbsoluteUri
        && (endpoint is { Scheme: "http" or "https", Host.Length: > 0 } || UnixSocketEndpoint.PathOf(endpoint) is { Length: > 0 });
}
