using System.Net;
using System.Net.Sockets;
using Netcd.Host.Ports;
using Netcd.Server;
using Netcd.Server.Membership;
using Netcd.Server.Startup;

namespace Netcd.Discovery;

/// <summary>Finds the members of a cluster in the SRV records of a domain, as etcd does: one record is one member.</summary>
internal sealed class SrvRecords(ServiceRecords records)
{
    private const string Service = "etcd-server";

    /// <summary>The options with all founders.</summary>
    /// <remarks>
    /// IDs are made from peer URLs, and every member has to come to the same: those of the records count, also where this member
    /// advertises its address and the record has its name.
    /// </remarks>
    /// <exception cref="MemberStartException">The records don't name this member, or name a host that is not known here.</exception>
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
            var places = await ResolveAsync(url, cancellationToken);
            if (places.Count == 0)
            {
                throw new MemberStartException(
                    $"host {url.Host} of an SRV record is unknown here. Without it this member would found another cluster than the others: "
                    + "make the name known, or remove the record");
            }

            (places.Overlaps(own) ? ownUrls : others).Add($"{url}");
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
                new FoundingMember(options.Name, [ownUrl]),
                .. others.Zip(names, (url, name) => new FoundingMember(name, [url])),
            ],
        };
    }

    /// <summary>The peer URLs of the cluster.</summary>
    /// <exception cref="MemberStartException">There are no records.</exception>
    public async Task<IReadOnlyList<HostUrl>> FindAsync(CancellationToken cancellationToken) =>
        await records.FindAsync(Service, cancellationToken) is { Count: > 0 } found
            ? found
            : throw new MemberStartException($"SRV discovery failed: {records.Describe(Service)}");

    private static HostUrl Parse(string url) =>
        HostUrl.TryParse(url, out var parsed, out var problem) ? parsed : throw new MemberStartException(problem);

    private static async Task<HashSet<(string Scheme, IPEndPoint Place)>> ResolveAsync(HostUrl url, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(url.Host, cancellationToken);
            return [.. addresses.Select(address => (url.Scheme, new IPEndPoint(address, url.Port)))];
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
