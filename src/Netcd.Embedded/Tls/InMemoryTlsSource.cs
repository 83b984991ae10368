using System.Net.Security;
using Netcd.Host.Tls;

namespace Netcd.Embedded.Tls;

/// <summary>Gives the host the certificates that the program has in memory.</summary>
internal sealed class InMemoryTlsSource(EmbeddedTls tls) : ITlsSource
{
    public TlsPolicy Policy { get; } = new()
    {
        RequiresClientCertificate = tls.RequiresClientCertificate,
        MatchesCommonNameAsHost = true,
        ReportsIssuerNames = false,
    };

    public TlsMaterial Current { get; } = new(
        SslStreamCertificateContext.Create(tls.Certificate, tls.Intermediates, offline: true), tls.Authorities ?? [], Revoked: null)
    {
        TrustsSystem = tls.Authorities is null,
    };

    public static InMemoryTlsSource? From(EmbeddedTls? tls) => tls is null ? null : new(tls);
}
