using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Transport.Inquiry;

namespace Netcd.Configuration;

/// <summary>Validates settings that were parsed successfully. Errors use etcd's wording, followed by advice.</summary>
internal static class SettingsValidator
{
    private const int ElectionTimeoutMsMax = 50_000;
    private const int HeartbeatsPerElectionMin = 5;

    /// <summary>Validates each flag on its own.</summary>
    public static IEnumerable<string> FlagProblems(FlagValues flags, NetcdSettings settings) =>
    [
        .. CheckUnsupportedFlags(flags), .. CheckTimeoutRanges(settings), .. CheckName(settings), .. CheckEmptyHosts(flags),
        .. CheckWorkingDirectory(settings), .. LogFlags.Problems(flags),
    ];

    /// <summary>Finds flags that conflict or that require another flag.</summary>
    public static IEnumerable<string> CombinationProblems(FlagValues flags, NetcdSettings settings) =>
    [
        .. settings.RunsAsProxy ? [] : CheckAdvertiseUrls(flags), .. DiscoveryFlags.Problems(flags), .. V3Flags.Problems(flags),
        .. ConsistencyFlags.Problems(flags), .. StatefulSetFlags.Problems(flags),
        .. V3DiscoveryFlags.Problems(flags), .. V2Deprecation.Problems(flags), .. CheckHeartbeatRatio(flags, settings),
        .. CheckSharedPorts(flags, settings), .. CheckRecoveryFlags(settings),
    ];

    /// <summary>Validates the bootstrap settings of a member with an empty data directory. A restart ignores them.</summary>
    public static IEnumerable<string> NewClusterProblems(NetcdSettings settings)
    {
        if (settings.Name.Length == 0 || settings.Discovery.IsEnabled)
        {
            return []; // An empty name is already reported, and discovered members are not known yet.
        }

        var flag = settings.NameOf(EtcdFlags.InitialCluster);
        if (!InitialCluster.TryParse(settings.InitialCluster, out var cluster, out var problem))
        {
            problem = StrayText.Detect(settings.InitialCluster)?.Cause ?? problem;
            return [$"error setting up initial cluster: {problem} (correct {flag}: name=http://host:port, " +
                "one pair for each URL)"];
        }

        var name = settings.Name;
        var advertised = string.Join(',', settings.InitialAdvertisePeerUrls.Select(url => $"{name}={url}"));
        if (!cluster.Names.Contains(name))
        {
            return [$"couldn't find local name \"{name}\" in the initial cluster configuration " +
                $"(add {advertised} to {flag}, or start with a {settings.NameOf(EtcdFlags.Name)} that it lists)"];
        }

        return [.. CheckMembership(settings, cluster, advertised)];
    }

    private static IEnumerable<string> CheckMembership(NetcdSettings settings, InitialCluster cluster, string advertised)
    {
        var flag = settings.NameOf(EtcdFlags.InitialCluster);
        var peerUrls = settings.NameOf(EtcdFlags.InitialAdvertisePeerUrls);
        if (cluster.HasDuplicateUrl())
        {
            yield return $"{flag}: initial cluster {cluster} has duplicate url (give each member peer URLs of its own)";
        }

        foreach (var url in cluster.AllUrls)
        {
            if (settings.Member.AdvertiseClientUrls.Contains(url))
            {
                yield return $"{flag}: {url} is a client URL of this member (give peer URLs, " +
                    $"for this member those of {settings.NameOf(EtcdFlags.ListenPeerUrls)})";
            }
        }

        if (settings.Member.JoinsExisting)
        {
            foreach (var problem in CheckJoin(settings, cluster))
            {
                yield return problem;
            }
        }
        else if (IsNameDuplicated(settings, cluster))
        {
            yield return $"{flag} gives the name {settings.Name} to {string.Join(" and to ", cluster.UrlsOf(settings.Name))} "
                + $"(give each member a name of its own; if all of them are URLs of this member, list them in {peerUrls} too)";
        }
        else if (!PeerUrlSets.AreSame(cluster.UrlsOf(settings.Name), settings.InitialAdvertisePeerUrls))
        {
            yield return $"{flag} must include {advertised} given {peerUrls}=" +
                $"{string.Join(',', settings.InitialAdvertisePeerUrls)}, but it is {cluster} " +
                $"(forgot to set {flag} or {peerUrls}?)";
        }
    }

    /// <summary>Whether this member's name has extra URLs, probably those of an entry that was copied without changing the name.</summary>
    private static bool IsNameDuplicated(NetcdSettings settings, InitialCluster cluster)
    {
        var urls = cluster.UrlsOf(settings.Name);
        return urls.Count > settings.InitialAdvertisePeerUrls.Count
            && settings.InitialAdvertisePeerUrls.All(urls.Contains);
    }

    /// <summary>A joining member fetches the membership from the others, so at least one of them must be listed.</summary>
    private static IEnumerable<string> CheckJoin(NetcdSettings settings, InitialCluster cluster)
    {
        if (cluster.Names.Count == 1)
        {
            yield return $"{settings.NameOf(EtcdFlags.InitialClusterState)}=existing joins a running cluster, but " +
                $"{settings.NameOf(EtcdFlags.InitialCluster)} lists none of its members (list all of them, this one " +
                "included, as printed by member add)";
        }
    }

    private static IEnumerable<string> CheckUnsupportedFlags(FlagValues flags)
    {
        foreach (var (flag, instead) in UnsupportedEtcdFlags.Rejected)
        {
            if (UnsupportedEtcdFlags.IsNonDefault(flag, flags))
            {
                yield return $"{flags.NameOf(flag)} is not supported by this version of netcd: remove it ({instead})";
            }
        }
    }

    private static IEnumerable<string> CheckTimeoutRanges(NetcdSettings settings)
    {
        var heartbeatMs = (long)settings.Member.HeartbeatInterval.TotalMilliseconds;
        var electionMs = (long)settings.Member.ElectionTimeout.TotalMilliseconds;
        if (heartbeatMs == 0)
        {
            yield return $"{settings.NameOf(EtcdFlags.HeartbeatInterval)} must be >0 (set to 0ms)";
        }

        var election = settings.NameOf(EtcdFlags.ElectionTimeout);
        if (electionMs == 0)
        {
            yield return $"{election} must be >0 (set to 0ms)";
        }

        if (electionMs > ElectionTimeoutMsMax)
        {
            yield return $"{election}[{electionMs}ms] is too long, and should be set less than " +
                $"{ElectionTimeoutMsMax}ms";
        }
    }

    private static IEnumerable<string> CheckName(NetcdSettings settings)
    {
        if (settings.Name.Length == 0)
        {
            yield return $"{settings.NameOf(EtcdFlags.Name)} must not be empty (give this member a name)";
        }
    }

    /// <summary>Rejects a relative data directory if the working directory was deleted. A shell can still start programs there.</summary>
    private static IEnumerable<string> CheckWorkingDirectory(NetcdSettings settings)
    {
        if (!Path.IsPathRooted(settings.DataDir) && !Directory.Exists("."))
        {
            yield return $"{settings.NameOf(EtcdFlags.DataDir)}: {settings.DataDir} would be in the working directory, which was "
                + "deleted (start netcd in another one, or give a path that begins with /)";
        }
    }

    /// <summary>Rejects empty hosts, as etcd 3.4 does: "http://$IP:2380" with an unset variable must not listen on all addresses.</summary>
    private static IEnumerable<string> CheckEmptyHosts(FlagValues flags)
    {
        foreach (var flag in (Flag<HostUrlList>[])[
            EtcdFlags.ListenPeerUrls, EtcdFlags.ListenClientUrls, EtcdFlags.ListenClientHttpUrls,
            EtcdFlags.ListenMetricsUrls, EtcdFlags.ConsoleUrls])
        {
            if (FindUrlWithoutHost(flags, flag) is { } url)
            {
                yield return $"{flags.NameOf(flag)}: expected IP in URL for binding ({url}) (0.0.0.0 means every address)";
            }
        }

        foreach (var flag in (Flag<HostUrlList>[])[EtcdFlags.InitialAdvertisePeerUrls, EtcdFlags.AdvertiseClientUrls])
        {
            if (FindUrlWithoutHost(flags, flag) is { } url)
            {
                yield return $"{flags.NameOf(flag)} \"{flags.Get(flag)}\" must be \"host:port\" (unexpected empty host ({url})) "
                    + "(give an address or a name of this machine)";
            }
        }
    }

    private static HostUrl? FindUrlWithoutHost(FlagValues flags, Flag<HostUrlList> flag) =>
        flags.IsValid(flag) ? flags.Get(flag).Urls.FirstOrDefault(url => url.Host.Length == 0) : null;

    /// <summary>
    /// Requires advertise URLs if listen URLs are set. A configuration file only gets a warning, because etcd uses the default there
    /// and published files rely on that.
    /// </summary>
    private static IEnumerable<string> CheckAdvertiseUrls(FlagValues flags)
    {
        var listen = EtcdFlags.ListenClientUrls;
        if (flags.IsSet(listen) && flags.IsValid(listen) && !flags.IsSet(EtcdFlags.AdvertiseClientUrls)
            && !flags.IsSet(EtcdFlags.ConfigFile))
        {
            yield return $"{EtcdFlags.AdvertiseClientUrls} is required when {flags.NameOf(listen)} is set explicitly " +
                "(give the URLs that clients reach this member by)";
        }
    }

    private static IEnumerable<string> CheckHeartbeatRatio(FlagValues flags, NetcdSettings settings)
    {
        var heartbeatMs = (long)settings.Member.HeartbeatInterval.TotalMilliseconds;
        var electionMs = (long)settings.Member.ElectionTimeout.TotalMilliseconds;
        var (heartbeat, election) = (EtcdFlags.HeartbeatInterval, EtcdFlags.ElectionTimeout);
        if (flags.IsValid(heartbeat) && flags.IsValid(election)
            && electionMs > 0
            && electionMs < HeartbeatsPerElectionMin * heartbeatMs)
        {
            yield return $"{flags.NameOf(election)}[{electionMs}ms] should be at least as " +
                $"{HeartbeatsPerElectionMin} times as {flags.NameOf(heartbeat)}[{heartbeatMs}ms] " +
                "(raise the first or lower the second)";
        }
    }

    private static IEnumerable<string> CheckRecoveryFlags(NetcdSettings settings)
    {
        if (settings is { RootPasswordFile.Length: > 0 } and ({ V3: null } or { RunsAsProxy: true }))
        {
            yield return $"{settings.NameOf(EtcdFlags.RootPasswordFile)} turns on v3 authentication, and needs a member with the v3 API";
        }

        if (settings.Rejoin.Count > 1)
        {
            yield return $"{settings.NameOf(EtcdFlags.Rejoin)} takes one URL (of a running member)";
        }

        if (settings.Rejoin.FirstOrDefault(url => url.IsUnixSocket) is { } file)
        {
            yield return $"{settings.NameOf(EtcdFlags.Rejoin)} cannot use the socket file {file} (give an http or https URL)";
        }

        if (settings is { Rejoin: [{ Scheme: "https" }], RejoinLoginFile.Length: > 0 }
            && RejoinTls.SkipsVerification(settings.ClientTls, settings.PeerTls))
        {
            yield return $"{settings.NameOf(EtcdFlags.RejoinLoginFile)} cannot be set with {settings.NameOf(TlsFlags.Client.AutoTls)}: "
                + $"an impostor could get the password (give {TlsFlags.Client.TrustedCaFile})";
        }
    }

    private static IEnumerable<string> CheckSharedPorts(FlagValues flags, NetcdSettings settings)
    {
        var (clients, peers) = (EtcdFlags.ListenClientUrls, EtcdFlags.ListenPeerUrls);
        if (flags.IsValid(clients) && flags.IsValid(peers))
        {
            // Port 0 picks a different port each time.
            foreach (var url in settings.ListenClientUrls.Intersect(settings.ListenPeerUrls).Where(url => url.Port > 0))
            {
                yield return $"{flags.NameOf(clients)} and {flags.NameOf(peers)} both list {url} " +
                    "(clients and members need ports of their own)";
            }
        }
    }
}
