using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The flags that netcd implements, with the names and defaults of etcd 3.4, grouped as in the help text.</summary>
internal static class EtcdFlags
{
    private const string LocalClientUrl = "http://localhost:2379";
    private const string LocalPeerUrl = "http://localhost:2380";

    public static readonly Flag<string> Name =
        new("name", "default", FlagReaders.Text, "Human-readable name of this member.");

    public static readonly Flag<string> DataDir =
        new("data-dir", "", FlagReaders.Text, "Data directory, for the WAL and the snapshots. Default: <name>.etcd.");

    public static readonly Flag<string> WalDir =
        new("wal-dir", "", FlagReaders.Text, "Separate directory for the WAL, for example on a dedicated disk.");

    public static readonly Flag<ulong> SnapshotCount = new(
        "snapshot-count", "100000", FlagReaders.Unsigned, "Number of applied entries that triggers a snapshot.");

    public static readonly Flag<ulong> SnapshotCatchUpEntries = new(
        "snapshot-catchup-entries", "5000", FlagReaders.Unsigned, "Entries before a snapshot that stay in memory for slow followers.")
    {
        DeprecatedAlias = new Flag<ulong>("experimental-snapshot-catchup-entries", "5000", FlagReaders.Unsigned, help: ""),
    };

    public static readonly Flag<int> MaxSnapshots =
        new("max-snapshots", "2", FlagReaders.Count, "Snapshot files to keep (0 keeps all).");

    public static readonly Flag<int> MaxWals =
        new("max-wals", "5", FlagReaders.Count, "WAL files to keep from before the last snapshot (0 keeps all).");

    public static readonly Flag<int> HeartbeatInterval =
        new("heartbeat-interval", "100", FlagReaders.Count, "Milliseconds between heartbeats.");

    public static readonly Flag<int> ElectionTimeout = new(
        "election-timeout", "1000", FlagReaders.Count, "Election timeout in milliseconds; at least 5 heartbeat intervals.");

    public static readonly Flag<HostUrlList> ListenClientUrls =
        new("listen-client-urls", LocalClientUrl, HostUrlList.Read, "URLs to listen on for client traffic.");

    public static readonly Flag<HostUrlList> ListenClientHttpUrls = new(
        "listen-client-http-urls", "", HostUrlList.ReadOptional,
        "URLs to listen on for HTTP clients. If given, --listen-client-urls serve only gRPC.");

    public static readonly Flag<HostUrlList> ListenPeerUrls =
        new("listen-peer-urls", LocalPeerUrl, HostUrlList.Read, "URLs to listen on for peer traffic.");

    public static readonly Flag<HostUrlList> ListenMetricsUrls = new(
        "listen-metrics-urls", "", HostUrlList.ReadOptional,
        "URLs that serve only /health and /metrics; https uses the client TLS settings.");

    public static readonly Flag<HostUrlList> ConsoleUrls = new(
        "console-urls", "", HostUrlList.ReadOptional,
        "URLs that serve the web console and reject cross-origin requests; https uses the client TLS settings.");

    public static readonly Flag<bool> ConsoleWithoutClientCert = new(
        "console-without-client-cert", "false", FlagReaders.Boolean,
        "Serve the whole API on the console's http URLs, although the client URLs require a certificate.");

    public static readonly Flag<bool> EnableConsole = new(
        "enable-console", "false", FlagReaders.Boolean, "Also serve the web console on the client URLs, under /console/.");

    public static readonly Flag<AllowedOrigins> Cors = new(
        "cors", "", AllowedOrigins.Read, "Origins of the web pages that may use the API, separated by commas (* allows all).");

    public static readonly Flag<string> HostWhitelist = new(
        "host-whitelist", "*", FlagReaders.Text, "Allowed Host headers of requests without TLS, separated by commas (* allows all).");

    public static readonly Flag<HostUrlList> AdvertiseClientUrls =
        new("advertise-client-urls", LocalClientUrl, HostUrlList.Read, "Client URLs that this member advertises.");

    public static readonly Flag<HostUrlList> InitialAdvertisePeerUrls = new(
        "initial-advertise-peer-urls", LocalPeerUrl, HostUrlList.Read, "Peer URLs that this member advertises.");

    public static readonly Flag<string> InitialCluster = new(
        "initial-cluster", "", FlagReaders.Text,
        "All members of the cluster, as name=url pairs. Default: this member alone.");

    public static readonly Flag<string> InitialClusterState = new(
        "initial-cluster-state", "new", FlagReaders.OneOf("new", "existing"),
        "Bootstrap a cluster ('new') or join a running one ('existing').");

    public static readonly Flag<string> InitialClusterToken = new(
        "initial-cluster-token", "etcd-cluster", FlagReaders.Text, "Token that makes the cluster and member IDs unique at bootstrap.");

    public static readonly Flag<int> MaxLearners = new(
        "max-learners", "1", FlagReaders.Count, "Number of learners beyond which this member adds none.")
    {
        DeprecatedAlias = new Flag<int>("experimental-max-learners", "1", FlagReaders.Count, help: ""),
    };

    public static readonly Flag<bool> StandbyLearners = new(
        "standby-learners", "true", FlagReaders.Boolean,
        "Keep the members of 'member add --learner' without a vote until 'member promote', as etcd does.");

    public static readonly Flag<bool> AvoidLeadership = new(
        "avoid-leadership", "false", FlagReaders.Boolean, "Lead only while no other member can, and then hand the leadership back.");

    public static readonly Flag<bool> AutoRepair = new(
        "auto-repair", "true", FlagReaders.Boolean, "Repair damaged files from this member's own log or from the other members.");

    public static readonly Flag<bool> StrictReconfigCheck = new(
        "strict-reconfig-check", "true", FlagReaders.Boolean,
        "Reject membership changes that could cause quorum loss.");

    public static readonly Flag<bool> PreVote = new(
        "pre-vote", "true", FlagReaders.Boolean,
        "Run Raft's pre-vote phase before an election (3.4 dialect only). etcd 3.4 defaults to false.");

    public static readonly Flag<bool> InitialElectionTickAdvance = new(
        "initial-election-tick-advance", "true", FlagReaders.Boolean,
        "Shorten the first election timeout after startup.");

    public static readonly Flag<bool> ForceNewCluster = new(
        "force-new-cluster", "false", FlagReaders.Boolean,
        "Keep the data and start as a single-member cluster, after a permanent loss of quorum.");

    public static readonly Flag<bool> ForceDespiteQuorum = new(
        "force-despite-quorum", "false", FlagReaders.Boolean,
        "With --force-new-cluster: proceed even if enough other members are running to form a quorum.");

    public static readonly Flag<HostUrlList> Rejoin = new(
        "rejoin", "", HostUrlList.ReadOptional,
        "Client URL of a running cluster to rejoin; the member's old data is moved aside.");

    public static readonly Flag<string> RejoinLoginFile = new(
        "rejoin-login-file", "", FlagReaders.Text,
        "File with name:password of a user with the root role, for --rejoin when authentication is enabled.");

    public static readonly Flag<string> RootPasswordFile = new(
        "root-password-file", "", FlagReaders.Text,
        "File with a password for root. If v3 authentication is off, it is turned on with it before any client is served.");

    public static readonly Flag<bool> EnableV2 = new(
        "enable-v2", "true", FlagReaders.Boolean,
        "Serve etcd's v2 API; false returns 404 and keeps the data. Unless it is given, v3 authentication closes v2 too.");

    public static readonly Flag<bool> Debug =
        new("debug", "false", FlagReaders.Boolean, "Log at level DEBUG; also prints the stack trace of a failure.");

    public static readonly Flag<string> Logger = new(
        "logger", "capnslog", FlagReaders.OneOf("capnslog", "zap"), "Log format: capnslog for text, zap for JSON.");

    public static readonly Flag<string> LogOutput =
        new("log-output", "default", FlagReaders.Text, "Deprecated alias of --log-outputs.");

    public static readonly Flag<string> LogOutputs = new(
        "log-outputs", "default", FlagReaders.Text,
        "Where to log, separated by commas: stderr, stdout, systemd/journal, files. Default: stderr, or the journal under systemd.")
    {
        DeprecatedAlias = LogOutput,
    };

    public static readonly Flag<string> LogLevel = new(
        "log-level", "info", LogFlags.ReadLevel,
        "Lowest level to log: debug, info, warn, error, panic or fatal.");

    public static readonly Flag<string> LogPackageLevels = new(
        "log-package-levels", "", FlagReaders.Text, "Levels by package, such as 'etcdserver=DEBUG,wal=WARNING'.");

    public static readonly Flag<string> ClientLimitsFile = new(
        "client-limits-file", "", FlagReaders.Text,
        "File with the limits of users, certificates and networks, and the quotas of key prefixes. Reloaded when it changes.");

    public static readonly Flag<string> AuditLog = new(
        "audit-log", "", FlagReaders.Text,
        "Audit log file, with one JSON line per request: user, operation and result. Default: no audit log.");

    public static readonly Flag<string> Dialect = new(
        "dialect", "", FlagReaders.OneOf("", "3.7", "3.6", "3.5", "3.4", "2.3"),
        "The etcd version of a new cluster: 3.7, 3.6, 3.5, 3.4 or 2.3. It also raises an existing one. Default: keep it, or 3.4. "
        + "In a drop-in package for etcd, the default is that etcd version.");

    public static readonly Flag<bool> AllowV3Keys = new(
        "allow-v3-keys", "false", FlagReaders.Boolean,
        "Leave etcd's v3 data untouched instead of taking it over, and disable the v3 API.");

    public static readonly Flag<int> WatchHistory = new(
        "watch-history", "1000", FlagReaders.Count,
        "Size of the v2 event history for watches with waitIndex; at least 1000, as in etcd. More uses more memory.");

    public static readonly Flag<string> ConfigFile = new(
        "config-file", "", FlagReaders.Text,
        "Configuration file in etcd's YAML format; other flags and environment variables are then ignored.");

    public static readonly Flag<bool> Version =
        new("version", "false", FlagReaders.Boolean, "Print the version and exit.") { HasVariable = false };

    public static IReadOnlyList<FlagSection> Sections { get; } =
    [
        new("Member", [
            Name, DataDir, WalDir, SnapshotCount, SnapshotCatchUpEntries, MaxSnapshots, MaxWals, HeartbeatInterval, ElectionTimeout,
            InitialElectionTickAdvance, ListenClientUrls, ListenClientHttpUrls, ListenPeerUrls, ListenMetricsUrls, ConsoleUrls,
            ConsoleWithoutClientCert, EnableConsole, Cors, HostWhitelist, ClientLimitsFile, EnableV2,
            V2Deprecation.Stage, FeatureGates.List]),
        new("v3 API", V3Flags.All),
        new("Clustering", [
            AdvertiseClientUrls, InitialAdvertisePeerUrls, InitialCluster, InitialClusterState, InitialClusterToken,
            StrictReconfigCheck, MaxLearners, StandbyLearners, AvoidLeadership, PreVote, AutoRepair, FeatureGates.SetMemberLocalAddr]),
        new("Consistency", ConsistencyFlags.All),
        new("Discovery", [.. DiscoveryFlags.All, DiscoveryFlags.Service, .. V3DiscoveryFlags.All]),
        new("Kubernetes", StatefulSetFlags.All),
        new("Proxy", ProxyFlags.All),
        new("Security", [
            .. TlsFlags.Client.All, .. TlsFlags.Peer.All, TlsFlags.PeerSkipsAddressCheck, TlsFlags.CipherSuites, TlsFlags.MinVersion,
            TlsFlags.MaxVersion, TlsFlags.AutoTlsYears, RootPasswordFile]),
        new("Backup", BackupFlags.All),
        new("Disaster recovery", [ForceNewCluster, ForceDespiteQuorum, Rejoin, RejoinLoginFile]),
        new("Logging", [
            Debug, Logger, LogFlags.Format, LogOutputs, LogOutput, LogLevel, LogPackageLevels, LogFlags.Rotates, LogFlags.RotationConfig,
            LogFlags.WarningApply, LogFlags.WarningUnary, AuditLog]),
        new("Telemetry", TelemetryFlags.All),
        new("Data directory", [Dialect, AllowV3Keys, WatchHistory]),
        new("Configuration file", [ConfigFile]),
        new("Information", [Version]),
    ];

    /// <summary>The flags that define a new cluster or determine whether a member already exists.</summary>
    public static IReadOnlyList<Flag> BootstrapFlags { get; } =
        [Name, DataDir, WalDir, InitialCluster, InitialClusterState, InitialAdvertisePeerUrls];

    private static IEnumerable<Flag> Listed => Sections.SelectMany(section => section.Flags);

    /// <summary>Every flag that the command line accepts, including those of <see cref="UnsupportedEtcdFlags"/>.</summary>
    public static IReadOnlyList<Flag> All { get; } =
        [.. Listed.Union(Listed.Select(flag => flag.DeprecatedAlias).OfType<Flag>()), .. UnsupportedEtcdFlags.All];
}

/// <summary>A titled group of flags in the help text.</summary>
internal sealed record FlagSection(string Title, IReadOnlyList<Flag> Flags);
