using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Proxying;

namespace Netcd.Configuration;

/// <summary>The flags of proxy mode, in which the server stores no data and forwards client requests to a cluster.</summary>
internal static class ProxyFlags
{
    public static readonly Flag<string> Proxy = new(
        "proxy", "off", FlagReaders.OneOf("off", "readonly", "on"),
        "Run as a v2 proxy for the members of --initial-cluster: off, on, or readonly for GET only.");

    public static readonly Flag<int> FailureWait = new(
        "proxy-failure-wait", "5000", FlagReaders.Count, "Milliseconds for which a failed member is skipped.");

    public static readonly Flag<int> RefreshInterval = new(
        "proxy-refresh-interval", "30000", FlagReaders.Count, "Milliseconds between refreshes of the member list.");

    public static readonly Flag<int> DialTimeout = new(
        "proxy-dial-timeout", "1000", FlagReaders.Count, "Connect timeout in milliseconds (0 disables it).");

    public static readonly Flag<int> WriteTimeout = new(
        "proxy-write-timeout", "5000", FlagReaders.Count, "Write timeout in milliseconds (0 disables it).");

    public static readonly Flag<int> ReadTimeout = new(
        "proxy-read-timeout", "0", FlagReaders.Count,
        "Read timeout in milliseconds (0 disables it); it also closes idle watches.");

    public static IReadOnlyList<Flag> All { get; } =
        [Proxy, FailureWait, RefreshInterval, DialTimeout, WriteTimeout, ReadTimeout];

    /// <summary>The member flags that also apply to a proxy.</summary>
    private static readonly Flag[] SharedWithMembers =
    [
        EtcdFlags.Name, EtcdFlags.DataDir, EtcdFlags.ListenClientUrls, EtcdFlags.ListenClientHttpUrls,
        EtcdFlags.ListenMetricsUrls, EtcdFlags.ConsoleUrls, EtcdFlags.ConsoleWithoutClientCert, EtcdFlags.EnableConsole, EtcdFlags.Cors,
        EtcdFlags.HostWhitelist, EtcdFlags.InitialCluster,
        DiscoveryFlags.Url, DiscoveryFlags.Proxy, DiscoveryFlags.Domain, DiscoveryFlags.ServiceName, .. V3DiscoveryFlags.All,
    ];

    private static readonly string[] MemberSections = ["Member", "Clustering", "Discovery", "Disaster recovery", "Data directory"];

    /// <summary>Validates the settings that only a proxy uses.</summary>
    public static IEnumerable<string> Problems(FlagValues flags, NetcdSettings settings)
    {
        if (flags.IsValid(RefreshInterval) && settings.Proxy.RefreshInterval <= TimeSpan.Zero)
        {
            yield return $"{flags.NameOf(RefreshInterval)} must be >0 (set to 0ms)";
        }

        if (ProxyClusterFile.ExistsIn(settings.DataDir) || settings.Discovery.IsEnabled)
        {
            yield break; // The cluster is already known or will be discovered.
        }

        var cluster = settings.NameOf(EtcdFlags.InitialCluster);
        if (!InitialCluster.TryParse(settings.InitialCluster, out var members, out var problem))
        {
            yield return $"error setting up initial cluster: {problem} (correct {cluster}: name=http://host:port, one pair for "
                + "each peer URL of the cluster behind the proxy)";
        }
        else if (members.Names.Count == 0)
        {
            yield return $"{cluster} names no member (give name=http://host:port with the peer URL of at least one)";
        }
    }

    /// <summary>Reports member flags that a proxy ignores, and --proxy if a member ignores it.</summary>
    public static IEnumerable<StartupNote> Notes(FlagValues flags, NetcdSettings settings)
    {
        var ignored = settings.RunsAsProxy
            ? EtcdFlags.Sections.Where(section => MemberSections.Contains(section.Title)).SelectMany(section => section.Flags)
                .Except(SharedWithMembers).Append(EtcdFlags.AuditLog).Where(flags.IsSet).Select(flags.NameOf).ToArray()
            : [];
        if (ignored.Length > 0)
        {
            yield return new(LogLevel.Information, $"{string.Join(", ", ignored)}: no effect on a proxy - ignoring.");
        }

        if (settings is { RunsAsProxy: false, Proxy.IsRequested: true })
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(Proxy)} has no effect: {settings.DataDir} holds a member, which keeps running (give a "
                    + $"proxy a {EtcdFlags.DataDir} of its own)");
        }
    }
}
