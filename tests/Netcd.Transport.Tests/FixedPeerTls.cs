using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Tls;
using Netcd.TestKit.Certificates;

namespace Netcd.Transport.Tests;

/// <summary>Presents one certificate, and accepts any.</summary>
internal sealed class FixedPeerTls(TestAuthority trusted, IssuedCertificate presented) : IPeerTls, ICertificateVerifier
{
    public X509ChainPolicy Policy => new();

    /// <summary>Whether the last handshake verified the peer on the thread pool; null before the first.</summary>
    public bool? HasVerifiedOnPool { get; private set; }

    public PeerHandshake Begin(string host)
    {
        var own = new TlsIdentity(trusted.ClientOptions(presented).ClientCertificateContext!);
        return new(new TlsHandshake(new(own, SslProtocols.Tls13, cipherSuites: null), this) { TargetHost = host }, static () => null);
    }

    public CertificateVerdict Verify(X509Certificate2? certificate, X509Certificate2Collection sent, X509Chain? chain)
    {
        HasVerifiedOnPool = Thread.CurrentThread.IsThreadPoolThread;
        return CertificateVerdict.Valid;
    }
}
