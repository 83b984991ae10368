using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Windows;

namespace Netcd.Platform;

/// <summary>Prepares certificates for the system's TLS library.</summary>
public static class SystemTls
{
    /// <summary>Creates the context of a certificate with a private key, which may have been loaded from PEM. Uses no network.</summary>
    public static SslStreamCertificateContext CreateContext(X509Certificate2 certificate, X509Certificate2Collection? intermediates) =>
        SslStreamCertificateContext.Create(
            OperatingSystem.IsWindows() ? SchannelKeys.Persist(certificate) : certificate, intermediates, offline: true);
}
