using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Windows;

/// <summary>Makes in-memory private keys usable by Schannel, which signs in another process and so needs them in a key store.</summary>
[SupportedOSPlatform("windows")]
internal static class SchannelKeys
{
    /// <summary>The copies. Each removes its key from the user's store when it is collected, or when the process exits.</summary>
    private static readonly ConditionalWeakTable<X509Certificate2, object?> Copies = CreateTable();

    /// <summary>Returns a copy with a stored key, or the certificate itself if its key is already stored.</summary>
    public static X509Certificate2 Persist(X509Certificate2 certificate)
    {
        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();
        if (key is not (RSACng { Key.IsEphemeral: true } or ECDsaCng { Key.IsEphemeral: true }))
        {
            return certificate;
        }

        var exported = certificate.Export(X509ContentType.Pkcs12);
        try
        {
            var copy = X509CertificateLoader.LoadPkcs12(exported, password: null);
            Copies.Add(copy, null);
            return copy;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(exported);
        }
    }

    private static ConditionalWeakTable<X509Certificate2, object?> CreateTable()
    {
        AppDomain.CurrentDomain.ProcessExit += static (_, _) =>
        {
            foreach (var (copy, _) in Copies)
            {
                copy.Dispose();
            }
        };
        return [];
    }
}
