using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Rejoining;

namespace Netcd.Configuration;

/// <summary>Finds everything that is wrong with settings whose texts could be read, in etcd's words and what to do next.</summary>
internal static class SettingsCheck
{
    private const int ElectionTimeoutMsMax = 50_000;
    private const int HeartbeatsPerElectionMin = 5;

    /// <summary>Flags whose value is wrong by itself.</summary>
    public static IEnumerable<string> FlagProblems(FlagValues flags, NetcdSettings settings) =>
    [
        .. Refused(flags), .. Limits(settings), .. Unnamed(settings), .. Hostless(flags),
        .. Placeless(settings),
    ];

    /// <summary>Flags that do not fit together or that lack another one.</summary>
    public static IEnumerable<string> RelationProblems(FlagValues flags, NetcdSettings settings) =>
    [
        .. settings.RunsAsProxy ? [] : Advertised(flags), .. DiscoveryFlags.Problems(flags), .. V3Flags.Problems(flags), .. Heartbeats(flags, settings),
        .. SharedPorts(flags, settings), .. Recovery(settings),
    ];

    /// <summary>Problems of a member that starts with an empty data directory; a restart ignores these settings.</summary>
    public static IEnumerable<string> NewClusterProblems(NetcdSettings settings)
    {
        if (settings.Name.Length == 0 || settings.Discovery.FindsMembers)
        {
            return []; // Told already, or found later; a cluster without a name for this member says nothing more.
        }

        var flag = settings.NameOf(EtcdFlags.InitialCluster);
        if (!InitialCluster.TryParse(settings.InitialCluster, out var cluster, out var problem))
        {
            problem = StrayText.In(settings.InitialCluster)?.Cause ?? problem;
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

        return [.. Membership(settings, cluster, advertised)];
    }

    private static IEnumerable<string> Membership(NetcdSettings settings, InitialCluster cluster, string advertised)
    {
        var flag = settings.NameOf(EtcdFlags.InitialCluster);
        var peerUrls = settings.NameOf(EtcdFlags.InitialAdvertisePeerUrls);
        if (cluster.HasDuplicateUrl())
        {
            yield return $"{flag}: initial cluster {cluster} has duplicate url (give each member peer URLs of its own)";
        }

        foreach (var url in cluster.AllUrls)
        {
            if (settings.AdvertiseClientUrls.Contains(url))
            {
                yield return $"{flag}: {url} is where this member answers clients (give peer URLs, " +
                    $"for this member those of {settings.NameOf(EtcdFlags.ListenPeerUrls)})";
            }
        }

        if (!settings.InitialClusterIsNew)
        {
            foreach (var problem in Joining(settings, cluster))
            {
                yield return problem;
            }
        }
        else if (IsGivenTwice(settings, cluster))
        {
            yield return $"{flag} gives the name {settings.Name} to {string.Join(" and to ", cluster.UrlsOf(settings.Name))} "
                + $"(give each member a name of its own; if all of them are URLs of this member, list them in {peerUrls} too)";
        }
        else if (!cluster.UrlsOf(settings.Name).SequenceEqual(settings.InitialAdvertisePeerUrls))
        {
            yield return $"{flag} must include {advertised} given {peerUrls}=" +
                $"{string.Join(',', settings.InitialAdvertisePeerUrls)}, but it is {cluster} " +
                $"(forgot to set {flag} or {peerUrls}?)";
        }
    }

    /// <summary>Whether this member's name has its own URLs and more: those of a member whose name was not changed.</summary>
    private static bool IsGivenTwice(NetcdSettings settings, InitialCluster cluster)
    {
        var urls = cluster.UrlsOf(settings.Name);
        return urls.Count > settings.InitialAdvertisePeerUrls.Count
            && settings.InitialAdvertisePeerUrls.All(urls.Contains);
    }

    /// <summary>A member that joins asks the others who belongs to the cluster, so it has to know one.</summary>
    private static IEnumerable<string> Joining(NetcdSettings settings, InitialCluster cluster)
    {
        if (cluster.Names.Count == 1)
        {
            yield return $"{settings.NameOf(EtcdFlags.InitialClusterState)}=existing joins a running cluster, but " +
                $"{settings.NameOf(EtcdFlags.InitialCluster)} lists none of its members (list all of them, this one " +
                "included, as the answer to adding it says)";
        }
    }

    private static IEnumerable<string> Refused(FlagValues flags)
    {
        foreach (var (flag, instead) in OtherEtcdFlags.Refused)
        {
            if (OtherEtcdFlags.AsksForSomething(flag, flags))
            {
                yield return $"{flags.NameOf(flag)} is not supported by this version of netcd: remove it ({instead})";
            }
        }
    }

    private static IEnumerable<string> Limits(NetcdSettings settings)
    {
        if (settings.HeartbeatIntervalMs == 0)
        {
            yield return $"{settings.NameOf(EtcdFlags.HeartbeatInterval)} must be >0 (set to 0ms)";
        }

        var election = settings.NameOf(EtcdFlags.ElectionTimeout);
        if (settings.ElectionTimeoutMs == 0)
        {
            yield return $"{election} must be >0 (set to 0ms)";
        }

        if (settings.ElectionTimeoutMs > ElectionTimeoutMsMax)
        {
            yield return $"{election}[{settings.ElectionTimeoutMs}ms] is too long, and should be set less than " +
                $"{ElectionTimeoutMsMax}ms";
        }
    }

    private static IEnumerable<string> Unnamed(NetcdSettings settings)
    {
        if (settings.Name.Length == 0)
        {
            yield return $"{settings.NameOf(EtcdFlags.Name)} must not be empty (give this member a name)";
        }
    }

    /// <summary>A shell that stands in a deleted directory still starts programs there.</summary>
    private static IEnumerable<string> Placeless(NetcdSettings settings)
    {
        if (!Path.IsPathRooted(settings.DataDir) && !Directory.Exists("."))
        {
            yield return $"{settings.NameOf(EtcdFlags.DataDir)}: {settings.DataDir} would lie in the working directory, which was "
                + "deleted (start netcd in another one, or give a path that begins with /)";
        }
    }

    /// <summary>As in 3.4: "http://$IP:2380" with an unset variable must not open a port to every network.</summary>
    private static IEnumerable<string> Hostless(FlagValues flags)
    {
        foreach (var flag in (Flag<HostUrlList>[])[
            EtcdFlags.ListenPeerUrls, EtcdFlags.ListenClientUrls, EtcdFlags.ListenClientHttpUrls,
            EtcdFlags.ListenMetricsUrls, EtcdFlags.ConsoleUrls])
        {
            if (HostlessUrl(flags, flag) is { } url)
            {
                yield return $"{flags.NameOf(flag)}: expected IP in URL for binding ({url}) (0.0.0.0 means every address)";
            }
        }

        foreach (var flag in (Flag<HostUrlList>[])[EtcdFlags.InitialAdvertisePeerUrls, EtcdFlags.AdvertiseClientUrls])
        {
            if (HostlessUrl(flags, flag) is { } url)
            {
                yield return $"{flags.NameOf(flag)} \"{flags.Get(flag)}\" must be \"host:port\" (unexpected empty host ({url})) "
                    + "(give an address or a name of this machine)";
            }
        }
    }

    private static HostUrl? HostlessUrl(FlagValues flags, Flag<HostUrlList> flag) =>
        flags.IsReadable(flag) ? flags.Get(flag).Urls.FirstOrDefault(url => url.Host.Length == 0) : null;

    /// <summary>In a configuration file etcd takes the default for them, and so do published files; that gets a warning.</summary>
    private static IEnumerable<string> Advertised(FlagValues flags)
    {
        var listen = EtcdFlags.ListenClientUrls;
        if (flags.IsSet(listen) && flags.IsReadable(listen) && !flags.IsSet(EtcdFlags.AdvertiseClientUrls)
            && !flags.IsSet(EtcdFlags.ConfigFile))
        {
            yield return $"{EtcdFlags.AdvertiseClientUrls} is required when {flags.NameOf(listen)} is set explicitly " +
                "(give the URLs that clients reach this member by)";
        }
    }

    private static IEnumerable<string> Heartbeats(FlagValues flags, NetcdSettings settings)
    {
        var (heartbeat, election) = (EtcdFlags.HeartbeatInterval, EtcdFlags.ElectionTimeout);
        if (flags.IsReadable(heartbeat) && flags.IsReadable(election)
            && settings.ElectionTimeoutMs > 0
            && settings.ElectionTimeoutMs < (long)HeartbeatsPerElectionMin * settings.HeartbeatIntervalMs)
        {
            yield return $"{flags.NameOf(election)}[{settings.ElectionTimeoutMs}ms] should be at least as " +
                $"{HeartbeatsPerElectionMin} times as {flags.NameOf(heartbeat)}[{settings.HeartbeatIntervalMs}ms] " +
                "(raise the first or lower the second)";
        }
    }

    private static IEnumerable<string> Recovery(NetcdSettings settings)
    {
        if (settings is { ForceNewCluster: true, Rejoin.Count: > 0 })
        {
            yield return $"{settings.NameOf(EtcdFlags.ForceNewCluster)} and {settings.NameOf(EtcdFlags.Rejoin)} exclude each " +
                "other (force one member to go on alone, and have the others rejoin it)";
        }

        if (settings.Rejoin.Count > 1)
        {
            yield return $"{settings.NameOf(EtcdFlags.Rejoin)} takes one URL (of a member that runs)";
        }

        if (settings.Rejoin.FirstOrDefault(url => url.IsSocketFile) is { } file)
        {
            yield return $"{settings.NameOf(EtcdFlags.Rejoin)} cannot ask by the socket file {file} (give an http or https URL)";
        }

        if (settings is { Rejoin: [{ Scheme: "https" }], RejoinLoginFile.Length: > 0 }
            && RejoinTls.TakesAnybody(settings.ClientTls, settings.PeerTls))
        {
            yield return $"{settings.NameOf(EtcdFlags.RejoinLoginFile)} cannot be set with {settings.NameOf(TlsFlags.Client.AutoTls)}: "
                + $"anybody could answer and get the password (give {TlsFlags.Client.TrustedCaFile})";
        }
    }

    private static IEnumerable<string> SharedPorts(FlagValues flags, NetcdSettings settings)
    {
        var (clients, peers) = (EtcdFlags.ListenClientUrls, EtcdFlags.ListenPeerUrls);
        if (flags.IsReadable(clients) && flags.IsReadable(peers))
        {
            // Port 0 is another one each time.
            foreach (var url in settings.ListenClientUrls.Intersect(settings.ListenPeerUrls).Where(url => url.Port > 0))
            {
                yield return $"{flags.NameOf(clients)} and {flags.NameOf(peers)} both list {url} " +
                    "(clients and members need ports of their own)";
            }
        }
    }
}
