using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>Warns about cluster flags that are valid but probably a mistake.</summary>
internal static class ClusterFlagWarnings
{
    /// <param name="flags">All flags.</param>
    /// <param name="settings">The settings built from the flags.</param>
    /// <param name="memberExists">Whether this is a restart, which ignores the bootstrap flags.</param>
    public static IEnumerable<StartupNote> All(FlagValues flags, NetcdSettings settings, bool memberExists) =>
    [
        .. settings.RunsAsProxy ? [] : MissingAdvertiseUrls(flags),
        .. WildcardAddresses(flags, EtcdFlags.AdvertiseClientUrls, "clients"),
        .. memberExists || settings.RunsAsProxy ? [] : WildcardAddresses(flags, EtcdFlags.InitialAdvertisePeerUrls, "other members"),
        .. memberExists || settings.RunsAsProxy ? [] : DuplicateNames(settings),
    ];

    /// <summary>Warns about listen URLs without advertise URLs, which only a configuration file allows.</summary>
    private static IEnumerable<StartupNote> MissingAdvertiseUrls(FlagValues flags)
    {
        if (flags.IsSet(EtcdFlags.ListenClientUrls) && !flags.IsSet(EtcdFlags.AdvertiseClientUrls))
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(EtcdFlags.ListenClientUrls)} is set without "
                    + $"{flags.NameOf(EtcdFlags.AdvertiseClientUrls)}: clients on other machines are directed to "
                    + $"{flags.Get(EtcdFlags.AdvertiseClientUrls)} (give the URLs that they reach this member by)");
        }
    }

    /// <summary>Warns about a repeated name: an entry that was copied without changing the name merges two members into one.</summary>
    private static IEnumerable<StartupNote> DuplicateNames(NetcdSettings settings)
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

    /// <summary>Warns about advertised wildcard addresses, which point each client to its own machine.</summary>
    private static IEnumerable<StartupNote> WildcardAddresses(FlagValues flags, Flag<HostUrlList> flag, string others) =>
        from url in flags.Get(flag).Urls
        where IPAddress.TryParse(url.Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        select new StartupNote(
            LogLevel.Warning, $"{flags.NameOf(flag)} has {url}, which leads {others} to their own machine (give an address or a "
                + "name by which they reach this one)");
}
