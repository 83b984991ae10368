using System.Net;
using System.Net.Sockets;

namespace Netcd.Host.Ports;

/// <summary>Resolves listen URLs, and groups those that share an address.</summary>
public static class ListenAddress
{
    /// <summary>
    /// Groups <paramref name="urls"/> by address: localhost and 127.0.0.1 are one, http and https may share a port, and 0.0.0.0
    /// covers every address.
    /// </summary>
    /// <exception cref="ListenException">A name does not resolve.</exception>
    public static IEnumerable<IGrouping<EndPoint, HostUrl>> Group(IEnumerable<HostUrl> urls, string flag)
    {
        var resolved = urls.Distinct().Select(url => new ResolvedUrl(ToEndPoint(url, flag), url)).ToArray();
        return resolved.GroupBy(other => WidenToWildcard(other.EndPoint, other.Url, resolved), other => other.Url);
    }

    /// <summary>Returns whether two addresses conflict, so that only one can be bound.</summary>
    public static bool Overlap(EndPoint one, EndPoint other) =>
        one.Equals(other) || (one is IPEndPoint first && other is IPEndPoint second && first.Port == second.Port
            && (IsWildcard(first.Address) || IsWildcard(second.Address)));

    /// <summary>
    /// Returns the wildcard address that covers <paramref name="endPoint"/> with the same scheme, or else that address itself. A URL
    /// without TLS on one address must not become reachable on all.
    /// </summary>
    private static EndPoint WidenToWildcard(EndPoint endPoint, HostUrl url, ResolvedUrl[] resolved) =>
        resolved.FirstOrDefault(other => other.Url.IsSecure == url.IsSecure && url.Port > 0
            && other.EndPoint is IPEndPoint wildcard && IsWildcard(wildcard.Address) && Overlap(wildcard, endPoint))?.EndPoint ?? endPoint;

    private static EndPoint ToEndPoint(HostUrl url, string flag)
    {
        if (url.IsUnixSocket)
        {
            try
            {
                return new UnixDomainSocketEndPoint(url.Authority);
            }
            catch (ArgumentOutOfRangeException)
            {
                throw ListenException.TooLong(url, flag);
            }
        }

        var address = Resolve(url, flag);
        return new IPEndPoint(
            IsWildcard(address) && Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : address, // As in Go, 0.0.0.0 and [::] both mean dual-stack.
            url.Port);
    }

    private static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static IPAddress Resolve(HostUrl url, string flag)
    {
        if (IPAddress.TryParse(url.Host, out var literal))
        {
            return literal;
        }

        try
        {
            var addresses = Dns.GetHostAddresses(url.Host);
            return addresses.FirstOrDefault(address => address.AddressFamily == AddressFamily.InterNetwork)
                ?? addresses.FirstOrDefault()
                ?? throw ListenException.CannotResolve(url.Host, flag);
        }
        catch (SocketException)
        {
            throw ListenException.CannotResolve(url.Host, flag);
        }
    }

    private sealed record ResolvedUrl(EndPoint EndPoint, HostUrl Url);
}
