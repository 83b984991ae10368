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

    public static IReadOnlyList<string> Sections { get; } = [.. SectionKeys.Select(key => key.Section).Distinct()];

    /// <summary>Returns the flag's key, or the flag itself if it has no key.</summary>
    public static string TextFor(Flag flag) => All.FirstOrDefault(key => key.Flag == flag)?.ToString() ?? flag.ToString();

    public override string ToString() => Section.Length > 0 ? $"{Section}.{Name}" : Name;

    /// <summary>Returns the keys of a TLS section, with etcd 3.4's names, or etcd 3.6's where 3.4 has no key.</summary>
    private static IEnumerable<ConfigFileKey> TlsKeys(string section, TlsFlags flags) =>
    [
        new(section, "cert-file", flags.CertFile),
        new(section, "key-file", flags.KeyFile),
        new(section, "client-cert-auth", flags.ClientCertAuth),
        new(section, "trusted-ca-file", flags.TrustedCaFile),
        new(section, "auto-tls", flags.AutoTls),
        new(section, "allowed-hostname", flags.AllowedHostname),
        new(section, "allowed-cn", flags.AllowedCommonName),
        new(section, "crl-file", flags.CrlFile),
        new(section, "ca-file", flags.CaFile),
    ];
}
