using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The TLS flags of one side: clients or peers.</summary>
internal sealed class TlsFlags
{
    private TlsFlags(string prefix, string others, string side)
    {
        CertFile = Text($"{prefix}cert-file", $"TLS certificate, with its intermediates, presented to {others}.");
        KeyFile = Text($"{prefix}key-file", "Key of that certificate: RSA, ECDSA or, on Linux, Ed25519 or ML-DSA, in PEM, not encrypted.");
        ClientCertFile = Text(
            $"{prefix}client-cert-file", $"Certificate to present when dialing a {side} port. Default: --{prefix}cert-file.");
        ClientKeyFile = Text($"{prefix}client-key-file", "Key of that certificate.");
        ClientCertAuth = Switch($"{prefix}client-cert-auth", $"Require {others} to present a valid certificate.");
        TrustedCaFile = Text(
            $"{prefix}trusted-ca-file", $"CA certificates used to verify {others}; makes their certificates mandatory.");
        AllowedHostname = Text(
            $"{side}-cert-allowed-hostname", $"Accept only certificates of {others} for one of these hosts, separated by commas.");
        AllowedCommonName = Text(
            $"{side}-cert-allowed-cn", $"Accept only certificates of {others} with one of these common names, separated by commas.");
        CrlFile = Text($"{side}-crl-file", $"Certificate revocation list for {others}.");
        AutoTls = Switch(
            $"{prefix}auto-tls",
                "Generate a self-signed certificate in fixtures/ of the data directory: encryption without authentication.");
        CaFile = Text($"{prefix}ca-file", $"Deprecated form of --{prefix}trusted-ca-file with --{prefix}client-cert-auth.");
    }

    public static TlsFlags Client { get; } = new("", "clients", "client");

    public static TlsFlags Peer { get; } = new("peer-", "members", "peer");

    public static Flag<bool> PeerSkipsAddressCheck { get; } = new(
        "peer-skip-client-san-verification", "false", FlagReaders.Boolean,
        "Do not verify a connecting peer's address against the SANs of its certificate.")
    {
        DeprecatedAlias = Switch("experimental-peer-skip-client-san-verification", help: ""),
    };

    public static Flag<int> AutoTlsYears { get; } = new(
        "self-signed-cert-validity", "1", FlagReaders.Count, "Years for which a certificate of --auto-tls or --peer-auto-tls is valid.");

    public static Flag<string> CipherSuites { get; } =
        Text("cipher-suites", "Cipher suites to use, separated by commas; all TLS 1.3 suites are enabled unless some are listed.");

    public static Flag<string> MinVersion { get; } = new(
        "tls-min-version", "TLS1.2", FlagReaders.OneOf("", "TLS1.2", "TLS1.3"), "Minimum TLS version: TLS1.2 or TLS1.3.");

    public static Flag<string> MaxVersion { get; } = new(
        "tls-max-version", "", FlagReaders.OneOf("", "TLS1.2", "TLS1.3"), "Maximum TLS version: TLS1.2 or TLS1.3. Default: TLS1.3.");

    public Flag<string> CertFile { get; }

    public Flag<string> KeyFile { get; }

    public Flag<string> ClientCertFile { get; }

    public Flag<string> ClientKeyFile { get; }

    public Flag<bool> ClientCertAuth { get; }

    public Flag<string> TrustedCaFile { get; }

    public Flag<string> AllowedHostname { get; }

    public Flag<string> AllowedCommonName { get; }

    public Flag<string> CrlFile { get; }

    public Flag<bool> AutoTls { get; }

    public Flag<string> CaFile { get; }

    public IReadOnlyList<Flag> All =>
    [
        CertFile, KeyFile, ClientCertFile, ClientKeyFile, ClientCertAuth, TrustedCaFile, AllowedHostname, AllowedCommonName, CrlFile,
        AutoTls, CaFile,
    ];

    private static Flag<string> Text(string name, string help) => new(name, "", FlagReaders.Text, help);

    private static Flag<bool> Switch(string name, string help) => new(name, "false", FlagReaders.Boolean, help);
}
