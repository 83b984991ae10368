using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Logging;
using Netcd.Server.Corruption;

namespace Netcd.Configuration;

/// <summary>All server settings, read from flags and variables but not yet validated against each other.</summary>
internal sealed record NetcdSettings
{
    public required string Name { get; init; }

    /// <summary>Never empty: defaults to the name plus ".etcd", in the working directory.</summary>
    public required string DataDir { get; init; }

    /// <summary>Whether <see cref="DataDir"/> is the default because the user set none.</summary>
    public required bool DataDirIsDefault { get; init; }

    /// <summary>Null if the WAL is inside <see cref="DataDir"/>.</summary>
    public required string? WalDir { get; init; }

    public required IReadOnlyList<HostUrl> ListenClientUrls { get; init; }

    public required IReadOnlyList<HostUrl> ListenClientHttpUrls { get; init; }

    /// <summary>All URLs that serve clients.</summary>
    public IReadOnlyList<HostUrl> ClientUrls => [.. ListenClientUrls, .. ListenClientHttpUrls];

    public required IReadOnlyList<HostUrl> ListenPeerUrls { get; init; }

    public required IReadOnlyList<HostUrl> ListenMetricsUrls { get; init; }

    /// <summary>The web console's dedicated URLs; empty for none.</summary>
    public required IReadOnlyList<HostUrl> ConsoleUrls { get; init; }

    /// <summary>Whether the console's plain URLs serve the API even where that bypasses the client certificate check.</summary>
    public required bool ConsoleWithoutClientCert { get; init; }

    /// <summary>Whether the client ports serve the web console, too.</summary>
    public required bool EnableConsole { get; init; }

    /// <summary>All URLs that use the client TLS settings.</summary>
    public IReadOnlyList<HostUrl> UrlsWithClientTls => [.. ClientUrls, .. ListenMetricsUrls, .. ConsoleUrls];

    public required IReadOnlyList<string> AdvertiseClientUrls { get; init; }

    public required IReadOnlyList<string> InitialAdvertisePeerUrls { get; init; }

    /// <summary>The value of --initial-cluster. Defaults to this member alone, at <see cref="InitialAdvertisePeerUrls"/>.</summary>
    public required string InitialCluster { get; init; }

    public required bool InitialClusterIsNew { get; init; }

    public required string InitialClusterToken { get; init; }

    public required bool StrictReconfigCheck { get; init; }

    public required int MaxLearners { get; init; }

    public required bool StandbyLearners { get; init; }

    public required bool PreVote { get; init; }

    public required bool InitialElectionTickAdvance { get; init; }

    public required bool ForceNewCluster { get; init; }

    public required bool ForceDespiteQuorum { get; init; }

    /// <summary>A client URL of the cluster to rejoin; empty without --rejoin.</summary>
    public required IReadOnlyList<HostUrl> Rejoin { get; init; }

    /// <summary>Empty for none.</summary>
    public required string RejoinLoginFile { get; init; }

    public required ProxySettings Proxy { get; init; }

    /// <summary>Whether this server runs as a proxy, which stores no data. See <see cref="AsProxy"/>.</summary>
    public bool RunsAsProxy { get; private init; }

    /// <summary>The number of applied entries between snapshots; never 0.</summary>
    public required ulong SnapshotCount { get; init; }

    /// <summary>The number of entries before a snapshot that stay in memory; never 0.</summary>
    public required ulong SnapshotCatchUpEntries { get; init; }

    /// <summary>The number of snapshot files to keep; 0 keeps all.</summary>
    public required int MaxSnapshots { get; init; }

    /// <summary>The number of WAL files to keep; 0 keeps all.</summary>
    public required int MaxWals { get; init; }

    public required int HeartbeatIntervalMs { get; init; }

    public required int ElectionTimeoutMs { get; init; }

    public required TlsSettings ClientTls { get; init; }

    public required TlsSettings PeerTls { get; init; }

    public required IReadOnlyList<string> AllowedOrigins { get; init; }

    /// <summary>The allowed Host header values for plain HTTP requests; "*" allows all.</summary>
    public required IReadOnlyList<string> HostWhitelist { get; init; }

    /// <summary>"3.5", "3.4", "2.3", or null to use the data directory's dialect.</summary>
    public required string? Dialect { get; init; }

    public required bool ServesV2 { get; init; }

    /// <summary>Whether the v2 API is on because the operator said so, and not by default.</summary>
    public required bool IsV2Requested { get; init; }

    /// <summary>The value of --v2-deprecation.</summary>
    public required string V2Stage { get; init; }

    public required bool AllowV3Keys { get; init; }

    /// <summary>The v3 API's settings; null if it is disabled.</summary>
    public required V3Settings? V3 { get; init; }

    public required CorruptionCheckOptions CorruptionChecks { get; init; }

    public required bool CheckpointsLeases { get; init; }

    public required bool PersistsLeaseCheckpoints { get; init; }

    public required DiscoverySettings Discovery { get; init; }

    /// <summary>Whether this server is a discovery service, where <c>/new</c> creates a directory for a new cluster.</summary>
    public required bool IsDiscoveryService { get; init; }

    public required int WatchHistory { get; init; }

    public required bool Debug { get; init; }

    /// <summary>The value of --log-outputs.</summary>
    public required string LogOutputs { get; init; }

    public required LogFormat LogFormat { get; init; }

    /// <summary>Null if log files are not rotated.</summary>
    public required LogRotation? LogRotation { get; init; }

    public required EtcdLevel LogLevel { get; init; }

    /// <summary>The value of --log-package-levels.</summary>
    public required string LogPackageLevels { get; init; }

    /// <summary>The audit log's path; null if it is disabled.</summary>
    public required string? AuditLog { get; init; }

    public required TelemetrySettings Telemetry { get; init; }

    /// <summary>Returns the name under which the user set a flag: its own or its environment variable's.</summary>
    public required Func<Flag, string> NameOf { get; init; }

    public static NetcdSettings From(FlagValues flags)
    {
        var name = flags.Get(EtcdFlags.Name);
        var givenDataDir = flags.Get(EtcdFlags.DataDir);
        var dataDir = givenDataDir.Length > 0 ? givenDataDir : $"{name}.etcd";
        var walDir = flags.Get(EtcdFlags.WalDir);
        var dialect = flags.Get(EtcdFlags.Dialect);
        var peerUrls = flags.Get(EtcdFlags.InitialAdvertisePeerUrls).Texts;
        var debug = flags.Get(EtcdFlags.Debug) || flags.Get(EtcdFlags.LogLevel) == "debug";
        return new NetcdSettings
        {
            Name = name,
            DataDir = dataDir,
            DataDirIsDefault = givenDataDir.Length == 0,
            WalDir = walDir.Length > 0 ? walDir : null,
            ListenClientUrls = flags.Get(EtcdFlags.ListenClientUrls).Urls,
            ListenClientHttpUrls = flags.Get(EtcdFlags.ListenClientHttpUrls).Urls,
            ListenPeerUrls = flags.Get(EtcdFlags.ListenPeerUrls).Urls,
            ListenMetricsUrls = flags.Get(EtcdFlags.ListenMetricsUrls).Urls,
            ConsoleUrls = flags.Get(EtcdFlags.ConsoleUrls).Urls,
            ConsoleWithoutClientCert = flags.Get(EtcdFlags.ConsoleWithoutClientCert),
            EnableConsole = flags.Get(EtcdFlags.EnableConsole),
            AdvertiseClientUrls = flags.Get(EtcdFlags.AdvertiseClientUrls).Texts,
            InitialAdvertisePeerUrls = peerUrls,
            InitialCluster = flags.IsSet(EtcdFlags.InitialCluster)
                ? flags.Get(EtcdFlags.InitialCluster)
                : string.Join(',', peerUrls.Select(url => $"{name}={url}")),
            InitialClusterIsNew = flags.Get(EtcdFlags.InitialClusterState) == "new",
            InitialClusterToken = flags.Get(EtcdFlags.InitialClusterToken),
            MaxLearners = flags.Get(EtcdFlags.MaxLearners),
            StandbyLearners = flags.Get(EtcdFlags.StandbyLearners),
            StrictReconfigCheck = flags.Get(EtcdFlags.StrictReconfigCheck),
            PreVote = flags.Get(EtcdFlags.PreVote),
            InitialElectionTickAdvance = flags.Get(EtcdFlags.InitialElectionTickAdvance),
            ForceNewCluster = flags.Get(EtcdFlags.ForceNewCluster),
            ForceDespiteQuorum = flags.Get(EtcdFlags.ForceDespiteQuorum),
            Rejoin = flags.Get(EtcdFlags.Rejoin).Urls,
            RejoinLoginFile = flags.Get(EtcdFlags.RejoinLoginFile),
            Proxy = ProxySettings.From(flags),
            SnapshotCount = NonZero(flags, EtcdFlags.SnapshotCount),
            SnapshotCatchUpEntries = NonZero(flags, EtcdFlags.SnapshotCatchUpEntries),
            MaxSnapshots = flags.Get(EtcdFlags.MaxSnapshots),
            MaxWals = flags.Get(EtcdFlags.MaxWals),
            HeartbeatIntervalMs = flags.Get(EtcdFlags.HeartbeatInterval),
            ElectionTimeoutMs = flags.Get(EtcdFlags.ElectionTimeout),
            ClientTls = TlsSettings.From(flags, TlsFlags.Client, dataDir),
            PeerTls = TlsSettings.From(flags, TlsFlags.Peer, dataDir),
            AllowedOrigins = flags.Get(EtcdFlags.Cors).Origins,
            HostWhitelist = flags.Get(EtcdFlags.HostWhitelist) is { Length: > 0 } hosts ? hosts.Split(',') : ["*"],
            Dialect = dialect.Length > 0 ? dialect : null,
            ServesV2 = flags.Get(EtcdFlags.EnableV2) && !V2Deprecation.DisablesApi(flags.Get(V2Deprecation.Stage)),
            V2Stage = flags.Get(V2Deprecation.Stage),
            IsV2Requested = flags.IsSet(EtcdFlags.EnableV2) && flags.Get(EtcdFlags.EnableV2),
            AllowV3Keys = flags.Get(EtcdFlags.AllowV3Keys),
            V3 = V3Settings.From(flags),
            CorruptionChecks = ConsistencyFlags.ReadChecks(flags),
            CheckpointsLeases = flags.Get(FeatureGates.LeaseCheckpoint),
            PersistsLeaseCheckpoints = flags.Get(FeatureGates.LeaseCheckpointPersist),
            Discovery = DiscoverySettings.From(flags),
            IsDiscoveryService = flags.Get(DiscoveryFlags.Service),
            WatchHistory = flags.Get(EtcdFlags.WatchHistory),
            Debug = debug,
            LogOutputs = flags.Get(EtcdFlags.LogOutputs),
            LogFormat = LogFlags.FormatOf(flags),
            LogRotation = LogFlags.RotationOf(flags),
            LogLevel = debug ? EtcdLevel.Debug : LevelOf(flags.Get(EtcdFlags.LogLevel)),
            LogPackageLevels = flags.Get(EtcdFlags.LogPackageLevels),
            AuditLog = flags.Get(EtcdFlags.AuditLog) is { Length: > 0 } auditLog ? auditLog : null,
            Telemetry = TelemetrySettings.From(flags),
            NameOf = flags.NameOf,
        };
    }

    /// <summary>
    /// Returns the settings for proxy mode, which has no peer listeners and no audit log, because a proxy executes no requests itself.
    /// </summary>
    public NetcdSettings AsProxy() => this with { RunsAsProxy = true, ListenPeerUrls = [], AuditLog = null };

    /// <summary>Returns the domain that peer certificates must be valid for; null if only their hosts count.</summary>
    public DiscoveryDomain? PeerDomain(bool hostsAreKnown) =>
        Discovery.Domain.Length > 0 && !PeerTls.CaFiles.Any() ? new DiscoveryDomain(Discovery.Domain, hostsAreKnown) : null;

    /// <summary>Returns the default for 0, as etcd does.</summary>
    private static ulong NonZero(FlagValues flags, Flag<ulong> flag) =>
        flags.Get(flag) is > 0 and var value ? value : flag.Read(flag.DefaultText);

    private static EtcdLevel LevelOf(string flagText) => flagText switch
    {
        "warn" => EtcdLevel.Warning,
        "error" => EtcdLevel.Error,
        "panic" or "fatal" => EtcdLevel.Critical,
        _ => EtcdLevel.Info,
    };
}
