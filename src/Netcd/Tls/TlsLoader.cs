using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Platform;

namespace Netcd.Tls;

/// <summary>Loads the certificates that the TLS flags name.</summary>
internal static class TlsLoader
{
    /// <exception cref="TlsFileException">One of the files cannot be used.</exception>
    public static TlsMaterial Load(TlsSettings settings, DateTimeOffset now)
    {
        var flags = settings.Flags;
        var expiries = new List<(string, DateTimeOffset)>();
        SslStreamCertificateContext? own = null;
        if (settings.UsesAutoTls || settings.HasCertificate)
        {
            var pair = settings.UsesAutoTls
                ? AutoCertificate.Load(settings, now)
                : KeyPair.Load(
                    settings.NameOf(flags.CertFile), settings.CertFile, settings.NameOf(flags.KeyFile), settings.KeyFile, now);
            expiries.Add((settings.UsesAutoTls ? AutoCertificate.FilesOf(settings).CertFile : settings.CertFile, pair.Expiry));
            own = SystemTls.CreateContext(pair.Certificate, pair.Intermediates);
        }

        SslStreamCertificateContext? dialing = null;
        if (settings.HasClientCertificate)
        {
            var pair = KeyPair.Load(
                settings.NameOf(flags.ClientCertFile), settings.ClientCertFile,
                settings.NameOf(flags.ClientKeyFile), settings.ClientKeyFile, now);
            expiries.Add((settings.ClientCertFile, pair.Expiry));
            dialing = SystemTls.CreateContext(pair.Certificate, pair.Intermediates);
        }

        var others = LoadForOthers(settings, now);
        return others with { Own = own, ForDialing = dialing, Expiries = [.. expiries, .. others.Expiries] };
    }

    /// <summary>Loads only the CAs and revocation lists.</summary>
    /// <inheritdoc cref="Load"/>
    public static TlsMaterial LoadForOthers(TlsSettings settings, DateTimeOffset now)
    {
        var flags = settings.Flags;
        var authorities = new X509Certificate2Collection();
        var expiries = new List<(string, DateTimeOffset)>();
        foreach (var (flag, file) in new[]
        {
            (flags.TrustedCaFile, settings.TrustedCaFile), (flags.CaFile, settings.CaFile),
        })
        {
            if (file.Length > 0)
            {
                var name = settings.NameOf(flag);
                var read = CertificateFile.Read(name, file);
                CertificateFile.RequireOneValid(read, name, file, "it has no usable CA certificate", now);
                authorities.AddRange(read);
                expiries.Add((file, read.Max(static authority => authority.NotAfter))); // A bundle keeps an old CA beside its successor.
            }
        }

        var revoked = settings.CrlFile.Length == 0 ? null : RevokedSerials.Read(settings.NameOf(flags.CrlFile), settings.CrlFile);
        return new TlsMaterial(Own: null, authorities, revoked) { Expiries = expiries };
    }
}
