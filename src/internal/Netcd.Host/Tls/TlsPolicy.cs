using System.Net.Security;
using System.Security.Authentication;

namespace Netcd.Host.Tls;

/// <summary>The rules for TLS on one kind of port, and for dialing such ports. Immutable.</summary>
public sealed record TlsPolicy
{
    /// <summary>The TLS versions. They are explicit, so that older ones stay disabled even if the system allows them.</summary>
#pragma warning disable CA5398
    public SslProtocols Protocols { get; init; } = SslProtocols.Tls12 | SslProtocols.Tls13;
#pragma warning restore CA5398

    /// <summary>The cipher suites; null leaves the choice to the system.</summary>
    public CipherSuitesPolicy? CipherSuites { get; init; }

    /// <summary>Whether clients must present a certificate.</summary>
    public bool RequiresClientCertificate { get; init; }

    /// <summary>Whether any certificate is accepted, as among self-signed ones.</summary>
    public bool SkipsVerification { get; init; }

    /// <summary>Whether a client's address must match a name in its certificate.</summary>
    public bool VerifiesClientAddress { get; init; }

    /// <summary>The other side's certificate must have one of these common names; empty allows any.</summary>
    public IReadOnlyList<string> AllowedCommonNames { get; init; } = [];

    /// <summary>The other side's certificate must be valid for one of these hosts; empty allows any.</summary>
    public IReadOnlyList<string> AllowedHostnames { get; init; } = [];
}
