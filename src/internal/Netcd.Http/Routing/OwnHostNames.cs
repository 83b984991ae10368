using System.Net;

namespace Netcd.Http.Routing;

/// <summary>The host names that a foreign web page cannot make resolve to this server, as it does in DNS rebinding. Immutable.</summary>
/// <param name="names">The names that the operator has given, in addition to IP addresses and localhost.</param>
public sealed class OwnHostNames(IReadOnlyCollection<string> names)
{
    /// <summary>Returns the name in a Host header or in a URL without a path. It has no port and no brackets.</summary>
    public static string NameOf(string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var host = address.Split("://")[^1];
        var end = host.StartsWith('[') ? host.IndexOf(']', StringComparison.Ordinal) + 1 : host.IndexOf(':', StringComparison.Ordinal);
        return (end > 0 ? host[..end] : host).Trim('[', ']');
    }

    public bool Contains(string name) => IPAddress.TryParse(name, out _)
        || string.Equals(name, "localhost", StringComparison.OrdinalIgnoreCase)
        || names.Contains(name, StringComparer.OrdinalIgnoreCase);
}
