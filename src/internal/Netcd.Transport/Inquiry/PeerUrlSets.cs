using System.Net;
using System.Net.Sockets;

namespace Netcd.Transport.Inquiry;

/// <summary>Compares lists of URLs that may name the same hosts in different ways.</summary>
public static class PeerUrlSets
{
    /// <summary>Whether both lists contain the same URLs, in any order. Host names are resolved only if the strings differ.</summary>
    public static bool AreSame(IEnumerable<string> left, IEnumerable<string> right)
    {
        var lefts = left.Order(StringComparer.Ordinal).ToArray();
        var rights = right.Order(StringComparer.Ordinal).ToArray();
        return lefts.SequenceEqual(rights) || (lefts.Length == rights.Length &&
            lefts.Select(Resolve).Order(StringComparer.Ordinal).SequenceEqual(
                rights.Select(Resolve).Order(StringComparer.Ordinal)));
    }

    /// <summary>Replaces the URL's host name with its address. Returns the URL unchanged if the name does not resolve.</summary>
    private static string Resolve(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed.HostNameType != UriHostNameType.Dns
            || parsed.Scheme is "unix" or "unixs")
        {
            return url;
        }

        try
        {
            var address = Dns.GetHostAddresses(parsed.Host).OrderBy(found => found.AddressFamily).FirstOrDefault();
            return address is null ? url : $"{parsed.Scheme}://{new IPEndPoint(address, parsed.Port)}";
        }
        catch (SocketException)
        {
            return url;
        }
    }
}
