using System.Globalization;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.Host.Ports;
using Netcd.Raft;
using Netcd.Server.Logging;

namespace Netcd.Logging;

/// <summary>Writes the server's startup log lines, in etcd's order.</summary>
internal static class StartupLog
{
    /// <summary>Logs what was found before logging was set up: variables, ignored flags and invalid levels.</summary>
    public static void WriteNotes(IEnumerable<StartupNote> notes, string? levelProblem, ILogger logger)
    {
        foreach (var note in notes)
        {
            if (note.Level == LogLevel.Error)
            {
                HostLog.Error(logger, note.Text);
            }
            else if (note.Level == LogLevel.Warning)
            {
                HostLog.Warning(logger, note.Text);
            }
            else
            {
                HostLog.Note(logger, note.Text);
            }
        }

        if (levelProblem is not null)
        {
            HostLog.BadPackageLevels(logger, levelProblem);
        }
    }

    public static void WriteVersions(bool isNew, string dataDir, ILogger logger)
    {
        foreach (var line in VersionText.Lines)
        {
            HostLog.Version(logger, line);
        }

        HostLog.Cpus(logger, Environment.ProcessorCount, Environment.ProcessorCount);
        if (!isNew)
        {
            var directory = new LogFields(new("data-dir", dataDir), new("dir-type", "member"));
            HostLog.InitializedBefore(logger, directory);
        }
    }

    public static void WriteSettings(NetcdSettings settings, bool isNew, ILogger logger)
    {
        foreach (var (name, value) in ListSettings(settings, isNew))
        {
            HostLog.Setting(logger, name, value);
        }

        if (settings.LogFormat == LogFormat.Capnslog)
        {
            return;
        }

        var peerUrls = new LogFields([new("listen-peer-urls", Texts(settings.ListenPeerUrls))]);
        HostLog.Structured(logger, "configuring peer listeners", peerUrls);
        var clientUrls = new LogFields([new("listen-client-urls", Texts(settings.ListenClientUrls))]);
        HostLog.Structured(logger, "configuring client listeners", clientUrls);
        var all = Fields(settings, isNew);
        HostLog.Structured(logger, "starting an etcd server", all);
    }

    /// <summary>Logs, in the structured log only, that the member is now serving.</summary>
    public static void WriteNowServing(NetcdSettings settings, MemberId member, ILogger logger)
    {
        if (settings.LogFormat == LogFormat.Capnslog)
        {
            return;
        }

        var fields = new LogFields(
            new("local-member-id", member),
            new("initial-advertise-peer-urls", settings.InitialAdvertisePeerUrls),
            new("listen-peer-urls", Texts(settings.ListenPeerUrls)),
            new("advertise-client-urls", settings.Member.AdvertiseClientUrls),
            new("listen-client-urls", Texts(settings.ListenClientUrls)),
            new("listen-metrics-urls", Texts(settings.ListenMetricsUrls)));
        HostLog.Structured(logger, "now serving peer/client/metrics", fields);
    }

    /// <summary>Logs, in the structured log only, that the member has stopped.</summary>
    public static void WriteClosed(NetcdSettings settings, ILogger logger)
    {
        var member = new LogFields(
            new("name", settings.Name),
            new("data-dir", settings.DataDir),
            new("advertise-peer-urls", settings.InitialAdvertisePeerUrls),
            new("advertise-client-urls", settings.Member.AdvertiseClientUrls));
        HostLog.Structured(logger, "closed etcd server", member);
    }

    /// <summary>Logs for each client URL whether it is served securely.</summary>
    public static void WriteServing(IEnumerable<HostUrl> clientUrls, ILogger logger)
    {
        foreach (var url in clientUrls.Distinct())
        {
            var address = url.Authority;
            if (url.IsSecure)
            {
                HostLog.ServesSecurely(logger, address);
            }
            else
            {
                HostLog.ServesInsecurely(logger, address);
            }
        }
    }

    public static void WriteListening(ListenPorts ports, ILogger logger)
    {
        foreach (var url in ports[PortKind.Peer].SelectMany(port => port.Urls))
        {
            HostLog.ListeningForPeers(logger, url);
        }

        foreach (var url in ports[PortKind.Client].Concat(ports[PortKind.ClientHttp]).SelectMany(port => port.Urls))
        {
            HostLog.ListeningForClients(logger, url);
        }

        foreach (var url in ports[PortKind.Metrics].SelectMany(port => port.Urls))
        {
            HostLog.ListeningForMetrics(logger, url);
        }

        foreach (var url in ports[PortKind.Console].SelectMany(port => port.Urls))
        {
            HostLog.ListeningForConsole(logger, url);
        }

        foreach (var port in Enum.GetValues<PortKind>().SelectMany(kind => ports[kind]))
        {
            if (port.Urls.Count == 1)
            {
                continue;
            }

            foreach (var same in port.Urls.GroupBy(url => url.IsSecure).Where(same => same.Count() > 1))
            {
                var urls = string.Join(" and ", same);
                HostLog.OnePlace(logger, urls);
            }
        }
    }

    private static IEnumerable<(string Name, string Value)> ListSettings(NetcdSettings settings, bool isNew)
    {
        yield return ("name", settings.Name);
        yield return ("data dir", settings.DataDir);
        yield return ("member dir", Path.Combine(settings.DataDir, "member"));
        if (settings.WalDir is { } walDir)
        {
            yield return ("dedicated WAL dir", walDir);
        }

        yield return ("heartbeat", Milliseconds(settings.Member.HeartbeatInterval));
        yield return ("election", Milliseconds(settings.Member.ElectionTimeout));
        yield return ("snapshot count", settings.Member.SnapshotCount.ToString(CultureInfo.InvariantCulture));
        yield return ("advertise client URLs", string.Join(',', settings.Member.AdvertiseClientUrls));
        if (isNew)
        {
            yield return ("initial advertise peer URLs", string.Join(',', settings.InitialAdvertisePeerUrls));
            yield return ("initial cluster", settings.InitialCluster);
        }
    }

    /// <summary>Returns those of etcd's fields that apply to netcd, in etcd's order.</summary>
    private static LogFields Fields(NetcdSettings settings, bool isNew) => new(
    [
        new("etcd-version", VersionText.EtcdVersion),
        new("netcd-version", VersionText.Version),
        new("git-sha", VersionText.Commit),
        new("max-cpu-set", Environment.ProcessorCount),
        new("max-cpu-available", Environment.ProcessorCount),
        new("member-initialized", !isNew),
        new("name", settings.Name),
        new("data-dir", settings.DataDir),
        new("wal-dir", settings.WalDir ?? ""),
        new("wal-dir-dedicated", settings.WalDir ?? ""),
        new("member-dir", Path.Combine(settings.DataDir, "member")),
        new("force-new-cluster", settings.Member.ForceNewCluster),
        new("heartbeat-interval", FormatGoDuration(settings.Member.HeartbeatInterval)),
        new("election-timeout", FormatGoDuration(settings.Member.ElectionTimeout)),
        new("initial-election-tick-advance", settings.Member.AdvancesElectionTicks),
        new("snapshot-count", settings.Member.SnapshotCount),
        new("max-wals", settings.Member.WalsMax),
        new("max-snapshots", settings.Member.SnapshotsMax),
        new("initial-advertise-peer-urls", settings.InitialAdvertisePeerUrls),
        new("listen-peer-urls", Texts(settings.ListenPeerUrls)),
        new("advertise-client-urls", settings.Member.AdvertiseClientUrls),
        new("listen-client-urls", Texts(settings.ListenClientUrls)),
        new("listen-metrics-urls", Texts(settings.ListenMetricsUrls)),
        new("cors", settings.AllowedOrigins),
        new("initial-cluster", isNew ? settings.InitialCluster : ""),
        new("initial-cluster-state", settings.Member.JoinsExisting ? "existing" : "new"),
        new("initial-cluster-token", isNew ? settings.Member.InitialClusterToken : ""),
        new("pre-vote", settings.Member.PreVote),
    ]);

    private static string[] Texts(IEnumerable<HostUrl> urls) => [.. urls.Select(url => url.ToString())];

    private static string FormatGoDuration(TimeSpan time) => GoDuration.Format(time.Ticks * TimeSpan.NanosecondsPerTick);

    private static string Milliseconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds}ms");
}
