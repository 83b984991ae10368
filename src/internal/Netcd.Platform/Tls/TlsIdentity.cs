using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>This side's certificate with its key, and the intermediates that it sends. Immutable.</summary>
public sealed class TlsIdentity
{
    public TlsIdentity(SslStreamCertificateContext context) =>
        (Certificate, Intermediates, Context) = (context.TargetCertificate, context.IntermediateCertificates, context);

    /// <summary>For a key in PKCS #8 that only OpenSSL takes: Ed25519, ML-DSA, or RSA of fewer than 2048 bits.</summary>
    public TlsIdentity(X509Certificate2 certificate, IReadOnlyList<X509Certificate2> intermediates, byte[] key) =>
        (Certificate, Intermediates, Key) = (certificate, intermediates, key);

    public X509Certificate2 Certificate { get; }

    public IReadOnlyList<X509Certificate2> Intermediates { get; }

    /// <summary>Null if <see cref="SslStream"/> cannot use the key.</summary>
    public SslStreamCertificateContext? Context { get; }

    internal byte[]? Key { get; }
}
