using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>What handshakes share. A session is resumed only within one context. Thread-safe.</summary>
/// <param name="own">Null for a client without a certificate.</param>
/// <param name="protocols">TLS 1.2, 1.3 or both.</param>
/// <param name="cipherSuites">Null leaves the choice to the system.</param>
public sealed class TlsContext(TlsIdentity? own, SslProtocols protocols, CipherSuitesPolicy? cipherSuites)
{
    public TlsIdentity? Own => own;

    public SslProtocols Protocols => protocols;

    public CipherSuitesPolicy? CipherSuites => cipherSuites;

    /// <summary>On Linux, a request for a client's certificate names these. A client with several certificates chooses by them.</summary>
    public IReadOnlyList<X509Certificate2> ClientCas { get; init; } = [];

    [SupportedOSPlatform("linux")]
    internal OpenSslContext Native => field ?? LazyInitializer.EnsureInitialized(ref field, () => new OpenSslContext(this));
}
