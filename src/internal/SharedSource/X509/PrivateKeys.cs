using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Imports the RSA and ECDSA keys of a file, and finds their certificates.</summary>
internal static class PrivateKeys
{
    public const string OpenSshLabel = "OPENSSH PRIVATE KEY";

    /// <summary>Returns the blocks whose label ends in <c>PRIVATE KEY</c>, as Go does. OpenSSH's have a format of their own.</summary>
    public static PemBlock[] ListIn(IEnumerable<PemBlock> blocks) =>
        [.. blocks.Where(static block => block.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal) && block.Label != OpenSshLabel)];

    /// <summary>Returns the certificate that has a key, followed by all others; or null. A valid certificate is preferred.</summary>
    /// <param name="certificates">A leaf and its intermediates, in any order.</param>
    /// <param name="tryAttach">Returns a certificate with its key, or null.</param>
    /// <param name="now">The time.</param>
    public static X509Certificate2Collection? FindChain(
        X509Certificate2Collection certificates, Func<X509Certificate2, X509Certificate2?> tryAttach, DateTimeOffset now) =>
        certificates.OrderBy(one => CertificateChecks.FindValidityProblem(one, now) is null ? 0 : 1).Select(tryAttach)
            .FirstOrDefault(static withKey => withKey is not null) is { } leaf
            ? [leaf, .. certificates.Where(one => !CertificateChecks.IsAmong(one, [leaf]))]
            : null;

    /// <summary>Returns a copy of the certificate with the first key that matches it, or null.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="blocks">The blocks of the key's file.</param>
    /// <param name="attach">Makes the copy, or throws for another's key. By default the key stays in this process's memory.</param>
    public static X509Certificate2? TryAttach(
        X509Certificate2 certificate,
        IEnumerable<PemBlock> blocks,
        Func<X509Certificate2, AsymmetricAlgorithm, X509Certificate2>? attach = null)
    {
        foreach (var block in ListIn(blocks))
        {
            using var key = TryImport(block);
            try
            {
                if (key is not null)
                {
                    return (attach ?? AttachInMemory)(certificate, key);
                }
            }
            catch (Exception other) when (other is ArgumentException or CryptographicException or NotSupportedException)
            {
                // It is another certificate's key.
            }
        }

        return null;
    }

    /// <summary>Imports a key, or returns null if it is unusable. Ignores the PEM label, because some tools write a wrong one.</summary>
    public static AsymmetricAlgorithm? TryImport(PemBlock block)
    {
        if (block.Data is not { } data || block.IsEncrypted)
        {
            return null;
        }

        return Import(RSA.Create(), key => key.ImportPkcs8PrivateKey(data, out _))
            ?? Import(RSA.Create(), key => key.ImportRSAPrivateKey(data, out _))
            ?? Import(ECDsa.Create(), key => key.ImportPkcs8PrivateKey(data, out _))
            ?? (AsymmetricAlgorithm?)Import(ECDsa.Create(), key => key.ImportECPrivateKey(data, out _));
    }

    /// <summary>Returns the key if the import succeeds, and otherwise disposes it.</summary>
    public static T? Import<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException or NotSupportedException)
        {
            key.Dispose();
            return null;
        }
    }

    private static X509Certificate2 AttachInMemory(X509Certificate2 certificate, AsymmetricAlgorithm key) =>
        key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
}
