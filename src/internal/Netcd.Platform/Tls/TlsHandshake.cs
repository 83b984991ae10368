using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>The settings of one handshake. Linux calls OpenSSL directly, and other systems use <see cref="SslStream"/>.</summary>
/// <param name="Context">What it shares with others.</param>
/// <param name="Verifier">Null for a server that asks for no certificate.</param>
public sealed record TlsHandshake(TlsContext Context, ICertificateVerifier? Verifier)
{
    /// <summary>The server to dial; null if this side is the server.</summary>
    public string? TargetHost { get; init; }

    /// <summary>Whether ALPN prefers HTTP/2. Without it there is no ALPN, which means HTTP/1.1.</summary>
    public bool OffersHttp2 { get; init; }

    /// <summary>Whether many other handshakes wait for this server, so that its CPU time counts more than a round trip.</summary>
    public bool IsBacklogged { get; init; }

    public ITlsSession Open(Stream transport) =>
        OperatingSystem.IsLinux() ? new OpenSslStream(transport, this) : new SslStreamSession(transport, this);

    /// <summary>Performs the handshake, and returns the plaintext. A failure disposes the transport.</summary>
    public async Task<Stream> ConnectAsync(Stream transport, CancellationToken cancellationToken)
    {
        ITlsSession? session = null;
        try
        {
            session = Open(transport);
            await session.HandshakeAsync(cancellationToken).ConfigureAwait(false);
            return session.Stream;
        }
        catch
        {
            await (session?.Stream ?? transport).DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The same settings for an <see cref="SslStream"/> that dials.</summary>
    public SslClientAuthenticationOptions ToClientOptions() => new()
    {
        TargetHost = TargetHost,
        ClientCertificateContext = Context.Own?.Context,
        EnabledSslProtocols = Context.Protocols,
        CipherSuitesPolicy = Context.CipherSuites,
        CertificateChainPolicy = Verifier?.Policy,
        RemoteCertificateValidationCallback = Verify,
        AllowRenegotiation = false,
        ApplicationProtocols = ListProtocols(),
    };

    internal SslServerAuthenticationOptions ToServerOptions() => new()
    {
        ServerCertificateContext = Context.Own?.Context,
        EnabledSslProtocols = Context.Protocols,
        CipherSuitesPolicy = Context.CipherSuites,
        ClientCertificateRequired = Verifier is not null,
        CertificateChainPolicy = Verifier?.Policy,
        RemoteCertificateValidationCallback = Verifier is null ? null : Verify,
        AllowRenegotiation = false,
        AllowTlsResume = Verifier is null, // Its tickets lack the intermediates.
        ApplicationProtocols = ListProtocols(),
    };

    private List<SslApplicationProtocol>? ListProtocols() =>
        OffersHttp2 ? [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11] : null;

    private bool Verify(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        Verifier?.Verify(certificate as X509Certificate2, chain?.ChainPolicy.ExtraStore ?? [], chain) == CertificateVerdict.Valid;
}
