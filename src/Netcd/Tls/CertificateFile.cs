using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>Reads the certificates in a file, in order.</summary>
internal static class CertificateFile
{
    /// <summary>Returns at least one certificate.</summary>
    /// <exception cref="TlsFileException">There is none, or one is malformed.</exception>
    /// <remarks>
    /// Rejects a truncated certificate. Go and .NET skip it, so a partly written file would pass for a complete, shorter one.
    /// </remarks>
    public static X509Certificate2Collection Read(string flag, string file) => Load(TlsFile.ReadBlocks(flag, file), flag, file);

    /// <summary>Reads CAs like <see cref="Read"/>, and also returns those that the file marks as distrusted, by use.</summary>
    public static (X509Certificate2Collection All, ILookup<string, X509Certificate2> Distrusted) ReadCas(string flag, string file)
    {
        var blocks = TlsFile.ReadBlocks(flag, file);
        return (Load(blocks, flag, file), TrustMarks.ListDistrusted(blocks.Where(IsCertificate).Select(static block => block.Data ?? [])));
    }

    /// <summary>Returns the CAs of a file that may sign for servers: at least one.</summary>
    public static X509Certificate2Collection ReadServerCas(string flag, string file)
    {
        var (all, distrusted) = ReadCas(flag, file);
        X509Certificate2Collection trusted = [.. all.Where(ca => !CertificateChecks.IsAmong(ca, distrusted[CertificateChecks.ServerUse]))];
        return trusted.Count > 0
            ? new MarkedCas(trusted, distrusted)
            : throw new TlsFileException(flag, file, "all its CAs are marked as distrusted for servers", "give a CA that you trust");
    }

    private static X509Certificate2Collection Load(IReadOnlyList<PemBlock> blocks, string flag, string file)
    {
        var certificates = new X509Certificate2Collection();
        foreach (var block in blocks.Where(IsCertificate))
        {
            try
            {
                certificates.Add(TrustMarks.LoadCertificate(block.Data ?? throw new CryptographicException()));
            }
            catch (Exception failure) when (failure is CryptographicException or AsnContentException)
            {
                throw new TlsFileException(
                    flag, file, "x509: malformed certificate", "give certificates in PEM form; is the file complete?");
            }
        }

        if (certificates.Count > 0)
        {
            return certificates;
        }

        var (reason, advice) = WrongFileDiagnosis.Diagnose(blocks, file, "certificate") ?? (
            "tls: failed to find any PEM data in certificate input",
            blocks.Count > 0 ? "give certificates in PEM form"
            : TlsFile.Read(flag, file).Length == 0 ? "the file is empty: write the certificate to it"
            : WrongFileDiagnosis.NoBlock);
        throw new TlsFileException(flag, file, reason, advice);
    }

    private static bool IsCertificate(PemBlock block) => block.Label.EndsWith("CERTIFICATE", StringComparison.Ordinal);
}
