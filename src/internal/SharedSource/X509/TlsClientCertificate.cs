using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>A client certificate in the form that the system's TLS accepts.</summary>
/// <remarks>
/// Windows' TLS cannot use a key that exists only in this process, as a key from a PEM file does. Such a key is imported into the
/// user's key store, and deleted from it on disposal.
/// </remarks>
internal sealed class TlsClientCertificate : IDisposable
{
    private readonly X509Certificate2? _imported;

    private TlsClientCertificate(X509Certificate2 certificate, X509Certificate2Collection? intermediates)
    {
        _imported = HasEphemeralWindowsKey(certificate) ? Import(certificate) : null;
        Context = SentChain.Complete(
            SslStreamCertificateContext.Create(_imported ?? certificate, SentChain.Sendable(intermediates), offline: true),
            intermediates);
    }

    public SslStreamCertificateContext Context { get; }

    /// <summary>Prepares the certificate of a client's options; returns null if there is none, or it brings its own TLS.</summary>
    /// <exception cref="ArgumentException">The certificate has no private key.</exception>
    public static TlsClientCertificate? Of(X509Certificate2? certificate, X509Certificate2Collection? intermediates, string parameter) =>
        certificate switch
        {
            null or IServiceProvider => null,
            { HasPrivateKey: true } => new TlsClientCertificate(certificate, intermediates),
            _ => throw new ArgumentException(
                "Certificate has no private key; load both, for example with X509Certificate2.CreateFromPemFile.", parameter),
        };

    /// <summary>Lets a certificate perform a handler's handshakes, if it offers that. Our programs use Ed25519 keys so.</summary>
    public static HttpMessageHandler AttachOwnTls(X509Certificate2? certificate, SocketsHttpHandler handler, bool isHttp2) =>
        (certificate as IServiceProvider)?.GetService(typeof(Func<SocketsHttpHandler, bool, HttpMessageHandler>))
            is Func<SocketsHttpHandler, bool, HttpMessageHandler> attach
            ? attach(handler, isHttp2)
            : handler;

    public void Dispose() => _imported?.Dispose();

    private static bool HasEphemeralWindowsKey(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return false;
        }

        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();
        return key is RSACng { Key.IsEphemeral: true } or ECDsaCng { Key.IsEphemeral: true };
    }

    private static X509Certificate2 Import(X509Certificate2 certificate)
    {
        var pkcs12 = certificate.Export(X509ContentType.Pkcs12);
        try
        {
            return X509CertificateLoader.LoadPkcs12(pkcs12, password: null);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pkcs12);
        }
    }
}
