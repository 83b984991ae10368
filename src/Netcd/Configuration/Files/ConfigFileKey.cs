using Netcd.Flags;

namespace Netcd.Configuration.Files;

/// <summary>The key of a configuration file that stands for a flag: its name or, for certificates, a short one in a section.</summary>
/// <param name="Section">Such as "peer-transport-security"; empty for the top level.</param>
/// <param name="Name">Such as "cert-file".</param>
/// <param name="Flag">What it sets.</param>
internal sealed record ConfigFileKey(string Section, string Name, Flag Flag)
{
    /// <summary>These make no sense in a file, or etcd's files have never had them.</summary>
    private static readonly Flag[] NoKeys = [EtcdFlags.ConfigFile, EtcdFlags.Version, .. OtherEtcdFlags.NoLongerSupported];

    private static readonly ConfigFileKey[] InSections =
    [
        .. Of("client-transport-security", TlsFlags.Client),
        .. Of("peer-transport-security", TlsFlags.Peer),
        new("peer-transport-security", "skip-client-san-verification", TlsFlags.PeerSkipsAddressCheck),
    ];

    public static IReadOnlyList<ConfigFileKey> All { get; } =
    [
        .. EtcdFlags.All.Except(NoKeys).Except(InSections.Select(key => key.Flag))
            .Select(flag => new ConfigFileKey("", flag.Name, flag)),
        .. InSections,
    ];

    public static IReadOnlyList<string> Sections { get; } = [.. InSections.Select(key => key.Section).Distinct()];

    /// <summary>The key of a flag, or the flag itself if no key stands for it.</summary>
    public static string TextFor(Flag flag) => All.FirstOrDefault(key => key.Flag == flag)?.ToString() ?? flag.ToString();

    public override string ToString() => Section.Length > 0 ? $"{Section}.{Name}" : Name;

    /// <summary>The names of etcd 3.4 and, for what its files cannot say, those of etcd 3.6.</summary>
    private static IEnumerable<ConfigFileKey> Of(string section, TlsFlags flags) =>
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
