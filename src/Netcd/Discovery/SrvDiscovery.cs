using System.Net;
using System.Net.Sockets;
using Netcd.Host.Ports;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;

namespace Netcd.Discovery;

/// <summary>Discovers the cluster's members from a domain's SRV records. As in etcd, each record is one member.</summary>
internal sealed class SrvDiscovery(SrvResolver resolver)
{
    private const string Service = "etcd-server";

    /// <summary>Returns the options with all initial members.</summary>
    /// <remarks>
    /// Member IDs are derived from peer URLs and must be the same on every member. So the records' URLs are used, even if this member
    /// advertises an address and its record has a host name.
    /// </remarks>
    /// <exception cref="MemberStartException">The records do not list this member, or list a host that does not resolve.</exception>
    public async Task<MemberOptions> JoinAsync(MemberOptions options, CancellationToken cancellationToken)
    {
        var own = new HashSet<(string Scheme, IPEndPoint Place)>();
        var advertised = options.AdvertisePeerUrls ?? [];
        foreach (var url in advertised)
        {
            own.UnionWith(await ResolveAsync(Parse(url), cancellationToken));
        }

        var found = await FindAsync(cancellationToken);
        var (ownUrls, others) = (new List<string>(), new List<string>());
        foreach (var url in found)
        {
            var endPoints = await ResolveAsync(url, cancellationToken);
            if (endPoints.Count == 0)
            {
                throw new MemberStartException(
                    $"host {url.Host} of an SRV record does not resolve. Without it this member would bootstrap a different cluster "
                        + $"than the others: "
                    + "make the name resolve, or remove the record");
            }

            (endPoints.Overlaps(own) ? ownUrls : others).Add($"{url}");
        }

        if (ownUrls is not [var ownUrl])
        {
            throw new MemberStartException(
                $"cannot find local etcd member \"{options.Name}\" in SRV records: exactly one must lead to --initial-advertise-peer-urls "
                + $"({string.Join(',', advertised)}), but they lead to {string.Join(", ", found)}");
        }

        var names = Enumerable.Range(0, int.MaxValue).Select(number => $"{number}").Where(name => name != options.Name);
        return options with
        {
            AdvertisePeerUrls = [ownUrl],
            InitialCluster =
            [
                new InitialMember(options.Name, [ownUrl]),
                .. others.Zip(names, (url, name) => new InitialMember(name, [url])),
            ],
        };
    }

    /// <summary>Returns the cluster's peer URLs.</summary>
    /// <exception cref="MemberStartException">There are no records.</exception>
    public async Task<IReadOnlyList<HostUrl>> FindAsync(CancellationToken cancellationToken) =>
        await resolver.FindAsync(Service, cancellationToken) is { Count: > 0 } found
            ? found
            : throw new MemberStartException($"SRV discovery failed: {resolver.DescribeNotFound(Service)}");

    private static HostUrl Parse(string url) =>
        HostUrl.TryParse(url, out var parsed, out var problem) ? parsed : throw new MemberStartException(problem);

    private static async Task<HashSet<(string Scheme, IPEndPoint Place)>> ResolveAsync(HostUrl url, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = IPAddress.TryParse(url.Host, out var literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(url.Host, cancellationToken);
            return [.. addresses.Select(address => (url.Scheme, new IPEndPoint(address, url.Port)))];
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
