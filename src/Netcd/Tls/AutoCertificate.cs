using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Platform;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>The self-signed certificate of --auto-tls, stored at the same path as in etcd.</summary>
internal static class AutoCertificate
{
    /// <summary>Generates a certificate for the hosts of <paramref name="urls"/>, unless one exists that has not expired.</summary>
    /// <returns>Whether one was generated.</returns>
    /// <exception cref="TlsFileException">The existing certificate cannot be read.</exception>
    public static bool Ensure(TlsSettings settings, IEnumerable<HostUrl> urls, DateTimeOffset now)
    {
        var (certFile, keyFile) = FilesOf(settings);
        if (File.Exists(certFile) && File.Exists(keyFile))
        {
            var certificates = CertificateFile.Read(settings.NameOf(settings.Flags.AutoTls), certFile);
            if (now <= certificates[0].NotAfter) // If it is early, the clock is not set yet.
            {
                return false;
            }
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Generate(key, urls, now, settings.AutoTlsLifetime);
        try
        {
            CreatePrivate(settings.AutoTlsDirectory);
            Write(keyFile, key.ExportECPrivateKeyPem() + "\n");
            Write(certFile, certificate.ExportCertificatePem() + "\n");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new TlsFileException(
                settings.NameOf(settings.Flags.AutoTls), settings.AutoTlsDirectory, failure.Message,
                "let the user that netcd runs as write to the data directory");
        }

        return true;
    }

    public static (string CertFile, string KeyFile) FilesOf(TlsSettings settings) =>
        (Path.Combine(settings.AutoTlsDirectory, "cert.pem"), Path.Combine(settings.AutoTlsDirectory, "key.pem"));

    private static X509Certificate2 Generate(ECDsa key, IEnumerable<HostUrl> urls, DateTimeOffset now, TimeSpan lifetime)
    {
        var request = new CertificateRequest("O=etcd", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in urls.Select(url => url.Host.Length > 0 ? url.Host : "localhost").Distinct())
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(
            certificateAuthority: false, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [new Oid(CertificateChecks.ServerUse), new Oid(CertificateChecks.ClientUse)], critical: false));
        return request.CreateSelfSigned(now.AddMinutes(-5), now + lifetime);
    }

    /// <summary>
    /// Creates the directory and its parents for the owner only. That includes the data directory, which may not exist yet.
    /// </summary>
    private static void CreatePrivate(string directory)
    {
        var fixtures = Path.GetDirectoryName(directory) ?? directory;
        foreach (var one in new[] { Path.GetDirectoryName(fixtures) ?? fixtures, fixtures, directory })
        {
            SystemFiles.Current.CreatePrivateDirectory(one); // One level at a time: missing parents would get the default mode.
        }
    }

    private static void Write(string file, string text)
    {
        using var stream = new StreamWriter(SystemFiles.Current.Create(file, isPrivate: true));
        stream.Write(text);
    }
}
