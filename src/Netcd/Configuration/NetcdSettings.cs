using System.Net;
using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Http.Routing;
using Netcd.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;

namespace Netcd.Configuration;

/// <summary>All server settings, read from flags and variables but not yet validated against each other.</summary>
internal sealed record NetcdSettings
{
    /// <summary>All that the member itself is given. A new setting of the member belongs there, not here.</summary>
    public required MemberOptions Member { get; init; }

    public string Name => Member.Name;

    /// <summary>Never empty: defaults to the name plus ".etcd", in the working directory.</summary>
    public string DataDir => Member.DataDirectory;

    /// <summary>The WAL directory as it was given; null if it is inside <see cref="DataDir"/>.</summary>
    public string? WalDir => Member.WalDirectory;

    public IReadOnlyList<string> InitialAdvertisePeerUrls => Member.AdvertisePeerUrls ?? [];

    /// <summary>Whether <see cref="DataDir"/> is the default because the user set none.</summary>
    public required bool DataDirIsDefault { get; init; }

    public required IReadOnlyList<HostUrl> ListenClientUrls { get; init; }

    public required IReadOnlyList<HostUrl> ListenClientHttpUrls { get; init; }

    /// <summary>All URLs that serve clients.</summary>
    public IReadOnlyList<HostUrl> ClientUrls => [.. ListenClientUrls, .. ListenClientHttpUrls];

    public required IReadOnlyList<HostUrl> ListenPeerUrls { get; init; }

    public required IReadOnlyList<HostUrl> ListenMetricsUrls { get; init; }

    /// <summary>Whether the keys need a client certificate, but the metrics do not.</summary>
    public bool HasOpenMetrics => ClientTls.RequiresClientCertificate && ListenMetricsUrls.Any(static url => !url.IsSecure);

    /// <summary>The web console's dedicated URLs; empty for none.</summary>
    public required IReadOnlyList<HostUrl> ConsoleUrls { get; init; }

    /// <summary>Whether the console's plain URLs serve the API even where that bypasses the client certificate check.</summary>
    public required bool ConsoleWithoutClientCert { get; init; }

    /// <summary>Whether the client ports serve the web console, too.</summary>
    public required bool EnableConsole { get; init; }

    /// <summary>All URLs that use the client TLS settings.</summary>
    public IReadOnlyList<HostUrl> UrlsWithClientTls => [.. ClientUrls, .. ListenMetricsUrls, .. ConsoleUrls];

    /// <summary>The value of --initial-cluster. Defaults to this member alone, at <see cref="InitialAdvertisePeerUrls"/>.</summary>
    public required string InitialCluster { get; init; }

    /// <summary>A client URL of the cluster to rejoin; empty without --rejoin.</summary>
    public required IReadOnlyList<HostUrl> Rejoin { get; init; }

    /// <summary>Empty for none.</summary>
    public required string RejoinLoginFile { get; init; }

    /// <summary>Empty for none.</summary>
    public required string RootPasswordFile { get; init; }

    /// <summary>Null unless the member finds its place in a StatefulSet.</summary>
    public required StatefulSetPod? Pod { get; init; }

    /// <summary>The moment of the backup from which a StatefulSet without data is founded; null for none.</summary>
    public required PointInTime? RestoreAt { get; init; }

    /// <summary>Whether that restore also reads the objects that were deleted.</summary>
    public required bool RestoresDeleted { get; init; }

    /// <summary>The snapshot file from which a StatefulSet without data is founded; empty for none.</summary>
    public required string RestoreSnapshot { get; init; }

    public required ProxySettings Proxy { get; init; }

    /// <summary>Whether this server runs as a proxy, which stores no data. See <see cref="AsProxy"/>.</summary>
    public bool RunsAsProxy { get; private init; }

    public required TlsSettings ClientTls { get; init; }

    public required TlsSettings PeerTls { get; init; }

    public required IReadOnlyList<string> AllowedOrigins { get; init; }

    /// <summary>The allowed Host header values for plain HTTP requests; "*" allows all.</summary>
    public required IReadOnlyList<string> HostWhitelist { get; init; }

    /// <summary>The host names that the operator has given to this server.</summary>
    public IEnumerable<string> HostNames =>
    [
        .. ClientUrls.Concat(ConsoleUrls).Select(static url => url.Host), .. HostWhitelist,
        .. Member.AdvertiseClientUrls.Select(OwnHostNames.NameOf),
    ];

    /// <summary>"3.5", "3.4", "2.3", or null to use the data directory's dialect.</summary>
    public required string? Dialect { get; init; }

    public required bool ServesV2 { get; init; }

    /// <summary>Whether a drop-in package has turned the v2 API off, and not the operator.</summary>
    public bool IsV2OffByDefault { get; private init; }

    /// <summary>Whether the v2 API is on because the operator said so, and not by default.</summary>
    public required bool IsV2Requested { get; init; }

    /// <summary>The value of --v2-deprecation.</summary>
    public required string V2Stage { get; init; }

    /// <summary>The v3 API's settings; null if it is disabled.</summary>
    public required V3Settings? V3 { get; init; }

    public required DiscoverySettings Discovery { get; init; }

    /// <summary>Whether this server is a discovery service, where <c>/new</c> creates a directory for a new cluster.</summary>
    public required bool IsDiscoveryService { get; init; }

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

    /// <summary>The path of the limits for clients; null if there are none.</summary>
    public required string? ClientLimitsFile { get; init; }

    public required TelemetrySettings Telemetry { get; init; }

    /// <summary>Returns the name under which the user set a flag: its own or its environment variable's.</summary>
    public required Func<Flag, string> NameOf { get; init; }

    /// <summary>With the gate SetMemberLocalAddr, the first advertised peer address that is neither loopback nor unspecified.</summary>
    public IPAddress? PeerSourceAddress => !Gates.Any(static gate => gate is (nameof(FeatureGates.SetMemberLocalAddr), _, IsOn: true))
        ? null
        : InitialAdvertisePeerUrls
            .Select(static text => Uri.TryCreate(text, UriKind.Absolute, out var url) && IPAddress.TryParse(url.IdnHost, out var address)
                ? address
                : IPAddress.Any)
            .FirstOrDefault(static one => !IPAddress.IsLoopback(one) && !one.Equals(IPAddress.Any) && !one.Equals(IPAddress.IPv6Any));

    /// <inheritdoc cref="FeatureGates.Read"/>
    public required IReadOnlyList<(string Name, bool IsBeta, bool IsOn)> Gates { get; init; }

    public static NetcdSettings From(FlagValues flags)
    {
        var member = MemberOptionsFactory.From(flags);
        var dialect = flags.Get(EtcdFlags.Dialect);
        var debug = flags.Get(EtcdFlags.Debug) || flags.Get(EtcdFlags.LogLevel) == "debug";
        return new NetcdSettings
        {
            Member = member,
            DataDirIsDefault = flags.Get(EtcdFlags.DataDir).Length == 0,
            ListenClientUrls = flags.Get(EtcdFlags.ListenClientUrls).Urls,
            ListenClientHttpUrls = flags.Get(EtcdFlags.ListenClientHttpUrls).Urls,
            ListenPeerUrls = flags.Get(EtcdFlags.ListenPeerUrls).Urls,
            ListenMetricsUrls = flags.Get(EtcdFlags.ListenMetricsUrls).Urls,
            ConsoleUrls = flags.Get(EtcdFlags.ConsoleUrls).Urls,
            ConsoleWithoutClientCert = flags.Get(EtcdFlags.ConsoleWithoutClientCert),
            EnableConsole = flags.Get(EtcdFlags.EnableConsole),
            InitialCluster = MemberOptionsFactory.InitialClusterText(flags),
            Rejoin = flags.Get(EtcdFlags.Rejoin).Urls,
            RejoinLoginFile = flags.Get(EtcdFlags.RejoinLoginFile),
            RootPasswordFile = flags.Get(EtcdFlags.RootPasswordFile),
            Pod = StatefulSetFlags.ReadPod(flags),
            RestoreAt = StatefulSetFlags.ReadPointInTime(flags),
            RestoresDeleted = flags.Get(StatefulSetFlags.RestoreDeleted),
            RestoreSnapshot = flags.Get(StatefulSetFlags.RestoreSnapshot),
            Proxy = ProxySettings.From(flags),
            ClientTls = TlsSettings.From(flags, TlsFlags.Client, member.DataDirectory),
            PeerTls = TlsSettings.From(flags, TlsFlags.Peer, member.DataDirectory),
            AllowedOrigins = flags.Get(EtcdFlags.Cors).Origins,
            HostWhitelist = flags.Get(EtcdFlags.HostWhitelist) is { Length: > 0 } hosts ? hosts.Split(',') : ["*"],
            Dialect = dialect.Length > 0 ? dialect : null,
            ServesV2 = flags.Get(EtcdFlags.EnableV2) && !V2Deprecation.DisablesApi(flags.Get(V2Deprecation.Stage)),
            IsV2OffByDefault = flags.IsSetBy<PackageDefaults>(EtcdFlags.EnableV2)
                && !V2Deprecation.DisablesApi(flags.Get(V2Deprecation.Stage)),
            V2Stage = flags.Get(V2Deprecation.Stage),
            IsV2Requested = flags.IsSet(EtcdFlags.EnableV2) && flags.Get(EtcdFlags.EnableV2),
            V3 = V3Settings.From(flags),
            Discovery = DiscoverySettings.From(flags),
            IsDiscoveryService = flags.Get(DiscoveryFlags.Service),
            Debug = debug,
            LogOutputs = flags.Get(EtcdFlags.LogOutputs),
            LogFormat = LogFlags.FormatOf(flags),
            LogRotation = LogFlags.RotationOf(flags),
            LogLevel = debug ? EtcdLevel.Debug : LevelOf(flags.Get(EtcdFlags.LogLevel)),
            LogPackageLevels = flags.Get(EtcdFlags.LogPackageLevels),
            AuditLog = flags.Get(EtcdFlags.AuditLog) is { Length: > 0 } auditLog ? auditLog : null,
            ClientLimitsFile = flags.Get(EtcdFlags.ClientLimitsFile) is { Length: > 0 } limits ? limits : null,
            Telemetry = TelemetrySettings.From(flags),
            NameOf = flags.NameOf,
            Gates = FeatureGates.Read(flags),
        };
    }

    /// <summary>
    /// Returns the settings for proxy mode, which has no peer listeners and no audit log, because a proxy executes no requests itself.
    /// </summary>
    public NetcdSettings AsProxy() => this with { RunsAsProxy = true, ListenPeerUrls = [], AuditLog = null };

    /// <summary>Returns the domain that peer certificates must be valid for; null if only their hosts count.</summary>
    public DiscoveryDomain? PeerDomain(bool hostsAreKnown) =>
        Discovery.Domain.Length > 0 && !PeerTls.CaFiles.Any() ? new DiscoveryDomain(Discovery.Domain, hostsAreKnown) : null;

    public static EtcdLevel LevelOf(string flagText) => flagText switch
    {
        "debug" => EtcdLevel.Debug,
        "warn" => EtcdLevel.Warning,
        "error" => EtcdLevel.Error,
        "panic" or "fatal" => EtcdLevel.Critical,
        _ => EtcdLevel.Info,
    };
}
