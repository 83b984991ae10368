using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>Finds what in the flags of a cluster is allowed, but seldom meant.</summary>
internal static class ClusterNotes
{
    /// <param name="flags">All flags.</param>
    /// <param name="settings">The settings that were made of the flags.</param>
    /// <param name="memberExists">Whether this is a restart, which ignores what says how the cluster began.</param>
    public static IEnumerable<StartupNote> All(FlagValues flags, NetcdSettings settings, bool memberExists) =>
    [
        .. settings.RunsAsProxy ? [] : Unadvertised(flags),
        .. EveryAddress(flags, EtcdFlags.AdvertiseClientUrls, "clients"),
        .. memberExists || settings.RunsAsProxy ? [] : EveryAddress(flags, EtcdFlags.InitialAdvertisePeerUrls, "other members"),
        .. memberExists || settings.RunsAsProxy ? [] : SharedNames(settings),
    ];

    /// <summary>Only a configuration file may leave these out.</summary>
    private static IEnumerable<StartupNote> Unadvertised(FlagValues flags)
    {
        if (flags.IsSet(EtcdFlags.ListenClientUrls) && !flags.IsSet(EtcdFlags.AdvertiseClientUrls))
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(EtcdFlags.ListenClientUrls)} is set without "
                    + $"{flags.NameOf(EtcdFlags.AdvertiseClientUrls)}: other clients than those of this machine are led to "
                    + $"{flags.Get(EtcdFlags.AdvertiseClientUrls)} (give the URLs that they reach this member by)");
        }
    }

    /// <summary>A name that was copied with its URL and not changed makes one member out of two.</summary>
    private static IEnumerable<StartupNote> SharedNames(NetcdSettings settings)
    {
        if (!InitialCluster.TryParse(settings.InitialCluster, out var cluster, out _))
        {
            yield break;
        }

        foreach (var name in cluster.Names.Where(name => cluster.UrlsOf(name).Count > cluster.UrlsOf(settings.Name).Count))
        {
            yield return new(
                LogLevel.Warning, $"{settings.NameOf(EtcdFlags.InitialCluster)} gives the name {name} to "
                    + $"{string.Join(" and to ", cluster.UrlsOf(name))}: that is one member with several URLs (if they are "
                    + "several members, give each a name of its own)");
        }
    }

    /// <summary>URLs that lead each client to its own machine.</summary>
    private static IEnumerable<StartupNote> EveryAddress(FlagValues flags, Flag<HostUrlList> flag, string others) =>
        from url in flags.Get(flag).Urls
        where IPAddress.TryParse(url.Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        select new StartupNote(
            LogLevel.Warning, $"{flags.NameOf(flag)} has {url}, which leads {others} to their own machine (give an address or a "
                + "name by which they reach this one)");
}
