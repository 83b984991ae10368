using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Transport.Inquiry;

namespace Netcd.Configuration;

/// <summary>etcd's default peer URL for a member that listens on 0.0.0.0: the default route's address, with the listener's port.</summary>
internal sealed class DefaultRouteUrl : FlagSource
{
    private static readonly Flag<HostUrlList> Advertised = EtcdFlags.InitialAdvertisePeerUrls;

    private readonly FlagValues _given;

    private DefaultRouteUrl(FlagValues given, string urls) => (_given, Values[Advertised]) = (given, urls);

    public StartupNote Note => new(LogLevel.Information, $"detected default host for advertise: {NameOf(Advertised)}={Values[Advertised]}");

    /// <summary>Returns the URLs that may replace the flag's value, the preferred one first.</summary>
    /// <param name="given">The flags from all other sources.</param>
    /// <param name="settings">The settings built from them.</param>
    /// <param name="listAddresses">Lists this machine's addresses on its default routes, the preferred one first.</param>
    public static string[] List(FlagValues given, NetcdSettings settings, Func<IReadOnlyList<IPAddress>> listAddresses) =>
        settings is { ListenPeerUrls: [{ Host: "0.0.0.0", Port: > 0, IsUnixSocket: false } listener, ..], RunsAsProxy: false }
        && given.IsValid(Advertised) && given.TextOf(Advertised) == Advertised.DefaultText
            ? [.. listAddresses().Select(address => $"{listener with { Host = address.ToString() }}")]
            : [];

    /// <summary>Returns the URLs with which a member with these flags may have been bootstrapped. Old data has localhost.</summary>
    public static ImmutableArray<string> ListDefaults(string[] urls, FlagValues given, NetcdSettings settings) =>
        urls.Length == 0 || given.IsSet(Advertised) ? []
        : ListensAtLocalhostUrl(settings) ? [.. urls, Advertised.DefaultText]
        : [.. urls];

    /// <summary>Chooses among the URLs of <see cref="List"/>. Returns null if the flag keeps its value.</summary>
    public static DefaultRouteUrl? Find(string[] urls, FlagValues given, NetcdSettings settings, bool memberExists) =>
        urls.Length > 0 && Choose(urls, given, settings, memberExists) is { } chosen ? new(given, chosen) : null;

    public override string NameOf(Flag flag) => _given.NameOf(flag);

    public override string OriginOf(Flag flag) => "default route";

    private static bool IsLoopback(HostUrl url) =>
        url.Host == "localhost" || (IPAddress.TryParse(url.Host, out var address) && IPAddress.IsLoopback(address));

    private static bool ListensAtLocalhostUrl(NetcdSettings settings) =>
        settings.ListenPeerUrls.Any(static listener => $"{listener with { Host = "localhost" }}" == Advertised.DefaultText);

    private static string? Choose(string[] urls, FlagValues given, NetcdSettings settings, bool memberExists)
    {
        if (given.IsSet(EtcdFlags.InitialCluster) && InitialCluster.TryParse(settings.InitialCluster, out var cluster, out _)
            && cluster.UrlsOf(settings.Name) is [_, ..] listed)
        {
            // Its own entry decides, also at a restart: a repair or a rejoin looks for the member under this URL.
            return urls.FirstOrDefault(url => PeerUrlSets.AreSame(listed, [url]));
        }

        // A rejoin adds an unlisted member at this URL, with or without data. Only a cluster on this machine can reach localhost.
        var mayBeAtLocalhost = settings.Rejoin is [var peer] ? IsLoopback(peer) && ListensAtLocalhostUrl(settings) : memberExists;
        if (mayBeAtLocalhost || given.IsSet(Advertised))
        {
            return null;
        }

        // SRV discovery keeps the one URL that has a record, and that may be localhost.
        return settings.Discovery.Domain.Length > 0 ? $"{urls[0]},{Advertised.DefaultText}" : urls[0];
    }
}
