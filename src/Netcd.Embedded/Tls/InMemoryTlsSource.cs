using Netcd.Host.Tls;
using Netcd.Platform;
using Netcd.SharedSource.X509;

namespace Netcd.Embedded.Tls;

/// <summary>Provides the host with the application's in-memory certificates.</summary>
internal sealed class InMemoryTlsSource(EmbeddedTls tls) : ITlsSource
{
    public TlsPolicy Policy { get; } = new() { RequiresClientCertificate = tls.RequiresClientCertificate };

    public TlsMaterial Current { get; } = new(
        new(SentChain.Complete(SystemTls.CreateContext(tls.Certificate, SentChain.Sendable(tls.Intermediates)), tls.Intermediates)),
        tls.Authorities ?? [], Revoked: null)
    {
        TrustsSystem = tls.Authorities is null,
    };

    public static InMemoryTlsSource? From(EmbeddedTls? tls) => tls is null ? null : new(tls);
}
