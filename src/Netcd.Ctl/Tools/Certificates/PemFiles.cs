using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>Reads the certificates and keys of the directory, with errors that name the file.</summary>
internal static class PemFiles
{
    /// <summary>Returns at least one certificate.</summary>
    public static X509Certificate2Collection ReadCertificates(string path)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(Read(path));
        }
        catch (CryptographicException)
        {
            certificates.Clear();
        }

        return certificates.Count > 0
            ? certificates
            : throw CertCommands.Error($"{path} has no valid certificate in PEM form. Restore it from a copy");
    }

    /// <summary>Returns the last of a file's certificates that a key belongs to, with that key.</summary>
    public static X509Certificate2 ReadPair(string path, string keyPath)
    {
        var certificates = ReadCertificates(path);
        var key = Read(keyPath);
        return certificates.Select(certificate => TryAttach(certificate, key)).LastOrDefault(pair => pair is not null)
            ?? throw CertCommands.Error($"{keyPath} is not the key of {path}, or it is encrypted or damaged. Restore both from a copy");
    }

    public static string Format(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(certificate => $"{certificate.ExportCertificatePem()}\n"));

    private static string Read(string path) =>
        File.Exists(path) ? File.ReadAllText(path) : throw CertCommands.Error($"{path} is missing. Restore it from a copy");

    private static X509Certificate2? TryAttach(X509Certificate2 certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
        }
        catch (Exception mismatch) when (mismatch is ArgumentException or CryptographicException)
        {
            return null;
        }
    }
}
