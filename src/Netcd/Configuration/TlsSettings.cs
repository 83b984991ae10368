using System.Security.Authentication;
using Netcd.Flags;
using Netcd.Host.Tls;
using Netcd.Tls;

namespace Netcd.Configuration;

/// <summary>The TLS settings for clients or for peers. File names are empty if unset.</summary>
internal sealed record TlsSettings
{
    private const int AutoTlsYearsMax = 5000; // A certificate cannot be valid after the year 9999.

    public required TlsFlags Flags { get; init; }

    public required bool IsForPeers { get; init; }

    public required string CertFile { get; init; }

    public required string KeyFile { get; init; }

    /// <summary>The certificate for dialing; empty to use <see cref="CertFile"/>.</summary>
    public required string ClientCertFile { get; init; }

    public required string ClientKeyFile { get; init; }

    public required string TrustedCaFile { get; init; }

    public required string CaFile { get; init; }

    public required string CrlFile { get; init; }

    public required bool ClientCertAuth { get; init; }

    public required string AllowedHostname { get; init; }

    public required string AllowedCommonName { get; init; }

    public required bool VerifiesPeerAddress { get; init; }

    public required string CipherSuites { get; init; }

    public required bool AllowsTls12 { get; init; }

    public required bool AllowsTls13 { get; init; }

    /// <summary>Whether --auto-tls is set. An explicit certificate takes precedence.</summary>
    public required bool AutoTlsRequested { get; init; }

    /// <summary>The directory of the auto-generated certificate.</summary>
    public required string AutoTlsDirectory { get; init; }

    public required TimeSpan AutoTlsLifetime { get; init; }

    /// <summary>Returns the name under which the user set a flag: its own or its environment variable's.</summary>
    public required Func<Flag, string> NameOf { get; init; }

    public bool HasCertificate => CertFile.Length > 0 || KeyFile.Length > 0;

    public bool HasClientCertificate => ClientCertFile.Length > 0 && ClientKeyFile.Length > 0;

    public bool UsesAutoTls => AutoTlsRequested && !HasCertificate;

    /// <summary>Whether there is any TLS file to read or generate.</summary>
    public bool HasFiles => UsesAutoTls || HasCertificate || HasClientCertificate || CaFiles.Any() || CrlFile.Length > 0;

    /// <summary>As in etcd 3.4, setting a CA file makes client certificates mandatory.</summary>
    public bool RequiresClientCertificate =>
        !UsesAutoTls && (ClientCertAuth || TrustedCaFile.Length > 0 || CaFile.Length > 0);

    /// <summary>The CA files.</summary>
    public IEnumerable<string> CaFiles => new[] { TrustedCaFile, CaFile }.Where(file => file.Length > 0);

    public static TlsSettings From(FlagValues flags, TlsFlags side, string dataDir)
    {
        var isForPeers = side == TlsFlags.Peer;
        return new TlsSettings
        {
            Flags = side,
            IsForPeers = isForPeers,
            CertFile = flags.Get(side.CertFile),
            KeyFile = flags.Get(side.KeyFile),
            ClientCertFile = flags.Get(side.ClientCertFile),
            ClientKeyFile = flags.Get(side.ClientKeyFile),
            TrustedCaFile = flags.Get(side.TrustedCaFile),
            CaFile = flags.Get(side.CaFile),
            CrlFile = flags.Get(side.CrlFile),
            ClientCertAuth = flags.Get(side.ClientCertAuth),
            AllowedHostname = flags.Get(side.AllowedHostname),
            AllowedCommonName = flags.Get(side.AllowedCommonName),
            VerifiesPeerAddress = isForPeers && !flags.Get(TlsFlags.PeerSkipsAddressCheck),
            CipherSuites = flags.Get(TlsFlags.CipherSuites),
            AllowsTls12 = flags.Get(TlsFlags.MinVersion) != "TLS1.3",
            AllowsTls13 = flags.Get(TlsFlags.MaxVersion) != "TLS1.2",
            AutoTlsRequested = flags.Get(side.AutoTls),
            AutoTlsDirectory = Path.Combine(dataDir, "fixtures", isForPeers ? "peer" : "client"),
            AutoTlsLifetime = TimeSpan.FromDays(365 * Math.Min(flags.Get(TlsFlags.AutoTlsYears), AutoTlsYearsMax)),
            NameOf = flags.NameOf,
        };
    }

    public TlsSettings WithoutFiles() =>
        this with { CertFile = "", KeyFile = "", ClientCertFile = "", ClientKeyFile = "", TrustedCaFile = "", CaFile = "", CrlFile = "" };

    /// <summary>Returns the rules for handshakes. The settings must have passed <see cref="TlsSettingsValidator"/>.</summary>
    public TlsPolicy ToPolicy() => new()
    {
#pragma warning disable CA5398 // The user chooses the versions.
        Protocols = !AllowsTls12 ? SslProtocols.Tls13 : !AllowsTls13 ? SslProtocols.Tls12 : SslProtocols.Tls12 | SslProtocols.Tls13,
#pragma warning restore CA5398
        CipherSuites = CipherSuiteNames.PolicyOf(CipherSuites),
        RequiresClientCertificate = RequiresClientCertificate,
        SkipsVerification = UsesAutoTls, // No CA vouches for self-signed certificates; etcd skips the check, too.
        VerifiesClientAddress = VerifiesPeerAddress,
        AllowedCommonNames = SplitNames(AllowedCommonName),
        AllowedHostnames = SplitNames(AllowedHostname),
    };

    /// <summary>Formats the settings as etcd logs them.</summary>
    public override string ToString() =>
        $"{(IsForPeers ? "peerTLS" : "ClientTLS")}: cert = {(UsesAutoTls ? Path.Combine(AutoTlsDirectory, "cert.pem") : CertFile)}, "
        + $"key = {(UsesAutoTls ? Path.Combine(AutoTlsDirectory, "key.pem") : KeyFile)}, "
        + $"trusted-ca = {string.Join(", ", CaFiles)}, "
        + $"client-cert-auth = {(RequiresClientCertificate ? "true" : "false")}, crl-file = {CrlFile}";

    /// <summary>Keeps empty entries, which match nothing: a list of commas must not allow everyone.</summary>
    private static string[] SplitNames(string list) => list.Length == 0 ? [] : list.Split(',', StringSplitOptions.TrimEntries);
}
