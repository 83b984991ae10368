using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The TLS flags of one side: clients or peers.</summary>
internal sealed class TlsFlags
{
    private TlsFlags(string prefix, string others, string side)
    {
        CertFile = Text($"{prefix}cert-file", $"Certificate, with its intermediates, that is shown to {others}.");
        KeyFile = Text($"{prefix}key-file", "Key of that certificate: RSA or ECDSA, in PEM, not encrypted.");
        ClientCertAuth = Switch($"{prefix}client-cert-auth", $"Take only {others} with a certificate that can be verified.");
        TrustedCaFile = Text(
            $"{prefix}trusted-ca-file", $"Certificate authorities for the certificates of {others}; makes certificates obligatory.");
        AllowedHostname = Text(
            $"{side}-cert-allowed-hostname", $"Accept only certificates of {others} for one of these hosts, separated by commas.");
        AllowedCommonName = Text(
            $"{side}-cert-allowed-cn", $"Accept only certificates of {others} with one of these common names, separated by commas.");
        CrlFile = Text($"{side}-crl-file", $"List of revoked certificates, for those of {others}.");
        AutoTls = Switch(
            $"{prefix}auto-tls", "Make a certificate that signs itself, in fixtures/ of the data directory: encryption without proof.");
        CaFile = Text($"{prefix}ca-file", $"Deprecated form of --{prefix}trusted-ca-file with --{prefix}client-cert-auth.");
    }

    public static TlsFlags Client { get; } = new("", "clients", "client");

    public static TlsFlags Peer { get; } = new("peer-", "members", "peer");

    public static Flag<bool> PeerSkipsAddressCheck { get; } = Switch(
        "experimental-peer-skip-client-san-verification",
        "Do not compare the address of a member that connects with the names in its certificate.");

    public static Flag<string> CipherSuites { get; } =
        Text("cipher-suites", "Cipher suites to use, separated by commas; all of TLS 1.3 are on unless some of them are named.");

    public static Flag<string> MinVersion { get; } = new(
        "tls-min-version", "TLS1.2", FlagReaders.OneOf("", "TLS1.2", "TLS1.3"), "Lowest version of TLS: TLS1.2 or TLS1.3.");

    public static Flag<string> MaxVersion { get; } = new(
        "tls-max-version", "", FlagReaders.OneOf("", "TLS1.2", "TLS1.3"), "Highest version of TLS: TLS1.2 or TLS1.3. Default: TLS1.3.");

    public Flag<string> CertFile { get; }

    public Flag<string> KeyFile { get; }

    public Flag<bool> ClientCertAuth { get; }

    public Flag<string> TrustedCaFile { get; }

    public Flag<string> AllowedHostname { get; }

    public Flag<string> AllowedCommonName { get; }

    public Flag<string> CrlFile { get; }

    public Flag<bool> AutoTls { get; }

    public Flag<string> CaFile { get; }

    public IReadOnlyList<Flag> All =>
        [CertFile, KeyFile, ClientCertAuth, TrustedCaFile, AllowedHostname, AllowedCommonName, CrlFile, AutoTls, CaFile];

    private static Flag<string> Text(string name, string help) => new(name, "", FlagReaders.Text, help);

    private static Flag<bool> Switch(string name, string help) => new(name, "false", FlagReaders.Boolean, help);
}
