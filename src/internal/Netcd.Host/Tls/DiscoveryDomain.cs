namespace Netcd.Host.Tls;

/// <summary>The DNS domain that peer certificates must be valid for, when SRV records name the peers and public CAs are trusted.</summary>
/// <param name="Domain">The domain of the SRV records.</param>
/// <param name="HostsAreKnown">Whether the hosts come from this member's own log instead of those records.</param>
/// <remarks>
/// An attacker can get a public certificate for their own host and name that host in a forged DNS response. So a new member accepts
/// only certificates for the domain, as etcd does. A restarted member also accepts the host: its log cannot be forged.
/// </remarks>
public sealed record DiscoveryDomain(string Domain, bool HostsAreKnown)
{
    /// <summary>Returns the accepted names. The peer's certificate must match one of them.</summary>
    public string[] NamesFor(string host) => HostsAreKnown ? [Domain, host] : [Domain];
}
