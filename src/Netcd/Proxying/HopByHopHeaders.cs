using System.Collections.Frozen;

namespace Netcd.Proxying;

/// <summary>The hop-by-hop headers, which a proxy does not forward (RFC 9110 §7.6.1).</summary>
internal static class HopByHopHeaders
{
    private static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization", "Te", "Trailer", "Trailers", "Transfer-Encoding",
        "Upgrade");

    public static bool Contains(string name) => Names.Contains(name);
}
