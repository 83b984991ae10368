using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Ctl.Output;
using Netcd.SharedSource.Clients;
using Netcd.SharedSource.X509;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>Reads the certificates and keys of the directory, with errors that name the file.</summary>
internal static class PemFiles
{
    /// <summary>Returns at least one certificate.</summary>
    public static X509Certificate2Collection ReadCertificates(string path)
    {
        try
        {
            return Read(path).LoadCertificates();
        }
        catch (CryptographicException)
        {
            throw CommandException.Usage($"{path} has no valid certificate in PEM or DER form. Restore it from a copy");
        }
    }

    /// <summary>Returns the last of a file's certificates that a key belongs to, with that key.</summary>
    public static X509Certificate2 ReadPair(string path, string keyPath) => AttachKey(ReadCertificates(path), path, keyPath);

    /// <summary>Does the same for certificates that <paramref name="path"/> holds, or will hold.</summary>
    public static X509Certificate2 AttachKey(X509Certificate2Collection certificates, string path, string keyPath)
    {
        var key = Read(keyPath);
        return certificates.Select(certificate => PrivateKeys.TryAttach(certificate, key.Blocks)).LastOrDefault(pair => pair is not null)
            ?? throw CommandException.Usage($"{keyPath} is not the key of {path}, or it is encrypted or damaged. Restore both from a copy");
    }

    public static string Format(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(certificate => $"{certificate.ExportCertificatePem()}\n"));

    private static PemFile Read(string path) =>
        File.Exists(path) ? PemFile.Open(path) : throw CommandException.Usage($"{path} is missing. Restore it from a copy");
}
