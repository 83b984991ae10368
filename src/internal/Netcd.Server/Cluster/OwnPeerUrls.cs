using System.Collections.Immutable;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>Decides which member a process is that has no ID, because its data is lost. The rejoin and the repair both ask here.</summary>
/// <remarks>A peer URL that leads to this process decides. A name alone proves too little, since flags get copied.</remarks>
internal static class OwnPeerUrls
{
    /// <summary>Returns the URLs under which the cluster lists this process, or else those under which it is to be added.</summary>
    public static ImmutableArray<string> Choose(MemberOptions options, IReadOnlyList<RemoteMember> listed)
    {
        if (options.DefaultPeerUrls.FirstOrDefault(IsListed) is { } listedDefault)
        {
            return [listedDefault];
        }

        var advertised = options.AdvertisePeerUrls ?? [];
        if (advertised.Any(IsListed))
        {
            return advertised;
        }

        // As at a bootstrap, and in etcd, the entry may have a host name in place of the advertised address.
        var entry = options.InitialCluster.FirstOrDefault(entry => entry.Name == options.Name);
        return entry is not null && PeerUrlSets.AreSame(entry.PeerUrls, advertised) ? entry.PeerUrls : advertised;

        bool IsListed(string url) => listed.Any(member => member.PeerUrls.Contains(url));
    }

    /// <summary>Returns the member that the cluster lists at this process's URLs, or null.</summary>
    public static RemoteMember? FindMember(MemberOptions options, IReadOnlyList<RemoteMember> listed)
    {
        var urls = Choose(options, listed);
        return listed.FirstOrDefault(member => member.PeerUrls.Intersect(urls).Any());
    }
}
