using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>How a new member discovers the others. Immutable.</summary>
/// <param name="Url">The cluster's directory at a discovery service; empty for none.</param>
/// <param name="Proxy">The HTTP proxy for that service; empty for none.</param>
/// <param name="FallsBackToProxy">Whether the member runs as a proxy if the cluster is already full.</param>
/// <param name="Domain">The domain whose SRV records list the members; empty for none.</param>
/// <param name="ServiceName">The suffix of the SRV service name; may be empty.</param>
internal sealed record DiscoverySettings(string Url, string Proxy, bool FallsBackToProxy, string Domain, string ServiceName)
{
    /// <summary>The v3 discovery service; null for none.</summary>
    public V3DiscoverySettings? V3 { get; init; }

    /// <summary>Whether the members register at a discovery service.</summary>
    public bool UsesService => Url.Length > 0 || V3 is not null;

    /// <summary>Whether the members are discovered at the first start instead of being listed.</summary>
    public bool IsEnabled => UsesService || Domain.Length > 0;

    public static DiscoverySettings From(FlagValues flags) => new(
        flags.Get(DiscoveryFlags.Url),
        flags.Get(DiscoveryFlags.Proxy),
        flags.Get(DiscoveryFlags.Fallback) == "proxy",
        flags.Get(DiscoveryFlags.Domain),
        flags.Get(DiscoveryFlags.ServiceName))
    {
        V3 = flags.Get(V3DiscoveryFlags.Endpoints).Length > 0 ? new V3DiscoverySettings(flags) : null,
    };
}
