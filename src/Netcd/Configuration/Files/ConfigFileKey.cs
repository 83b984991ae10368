using Netcd.Flags;

namespace Netcd.Configuration.Files;

/// <summary>The configuration file key for a flag: the flag's name or, for TLS flags, a short name within a section.</summary>
/// <param name="Section">For example "peer-transport-security"; empty for the top level.</param>
/// <param name="Name">For example "cert-file".</param>
/// <param name="Flag">The flag that the key sets.</param>
internal sealed record ConfigFileKey(string Section, string Name, Flag Flag)
{
    /// <summary>Flags that make no sense in a file, or that etcd's files never supported.</summary>
    private static readonly Flag[] FlagsWithoutKey = [EtcdFlags.ConfigFile, EtcdFlags.Version, .. UnsupportedEtcdFlags.NoLongerSupported];

    private static readonly ConfigFileKey[] SectionKeys =
    [
        .. TlsKeys("client-transport-security", TlsFlags.Client),
        .. TlsKeys("peer-transport-security", TlsFlags.Peer),
        new("peer-transport-security", "skip-client-san-verification", TlsFlags.PeerSkipsAddressCheck),
    ];

    public static IReadOnlyList<ConfigFileKey> All { get; } =
    [
        .. EtcdFlags.All.Except(FlagsWithoutKey).Except(SectionKeys.Select(key => key.Flag))
            .Select(flag => new ConfigFileKey("", flag.Name, flag)),
        .. SectionKeys,
    ];

    /// <summary>Further keys of etcd 3.5 and 3.6 for flags that have a key in <see cref="All"/>. Dots separate nested sections.</summary>
    public static IReadOnlyList<ConfigFileKey> Synonyms { get; } =
    [
        new("", "experimental-snapshot-catch-up-entries", EtcdFlags.SnapshotCatchUpEntries),
        new("socket-options", "reuse-port", UnsupportedEtcdFlags.SocketReusePort),
        new("socket-options", "reuse-address", UnsupportedEtcdFlags.SocketReuseAddress),
        new("discovery-config", "token", V3DiscoveryFlags.Token),
        new("discovery-config.client", "endpoints", V3DiscoveryFlags.Endpoints),
        new("discovery-config.client", "dial-timeout", V3DiscoveryFlags.DialTimeout),
        new("discovery-config.client", "request-timeout", V3DiscoveryFlags.RequestTimeout),
        new("discovery-config.client", "keepalive-time", V3DiscoveryFlags.PingInterval),
        new("discovery-config.client", "keepalive-timeout", V3DiscoveryFlags.PingTimeout),
        new("discovery-config.client.secure", "cert", V3DiscoveryFlags.CertFile),
        new("discovery-config.client.secure", "key", V3DiscoveryFlags.KeyFile),
        new("discovery-config.client.secure", "cacert", V3DiscoveryFlags.CaFile),
        new("discovery-config.client.secure", "insecure-transport", V3DiscoveryFlags.InsecureTransport),
        new("discovery-config.client.secure", "insecure-skip-tls-verify", V3DiscoveryFlags.SkipsVerification),
        new("discovery-config.client.auth", "username", V3DiscoveryFlags.User),
        new("discovery-config.client.auth", "password", V3DiscoveryFlags.Password),
    ];

    public static IReadOnlyList<string> Sections { get; } =
        [.. SectionKeys.Concat(Synonyms).Select(key => key.Section).Where(section => section.Length > 0).Distinct()];

    /// <summary>Returns the flag's key, or the flag itself if it has no key.</summary>
    public static string TextFor(Flag flag) => All.FirstOrDefault(key => key.Flag == flag)?.ToString() ?? flag.ToString();

    public override string ToString() => Section.Length > 0 ? $"{Section}.{Name}" : Name;

    /// <summary>Returns the keys of a TLS section, with etcd 3.4's names, or etcd 3.6's where 3.4 has no key.</summary>
    private static IEnumerable<ConfigFileKey> TlsKeys(string section, TlsFlags flags) =>
    [
        new(section, "cert-file", flags.CertFile),
        new(section, "key-file", flags.KeyFile),
        new(section, "client-cert-file", flags.ClientCertFile),
        new(section, "client-key-file", flags.ClientKeyFile),
        new(section, "client-cert-auth", flags.ClientCertAuth),
        new(section, "trusted-ca-file", flags.TrustedCaFile),
        new(section, "auto-tls", flags.AutoTls),
        new(section, "allowed-hostname", flags.AllowedHostname),
        new(section, "allowed-cn", flags.AllowedCommonName),
        new(section, "crl-file", flags.CrlFile),
        new(section, "ca-file", flags.CaFile),
    ];
}
