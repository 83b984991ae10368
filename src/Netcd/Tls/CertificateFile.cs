using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Tls;

/// <summary>Reads the certificates in a file, in order.</summary>
internal static class CertificateFile
{
    /// <summary>Returns at least one certificate.</summary>
    /// <exception cref="TlsFileException">There is none, or one is malformed.</exception>
    /// <remarks>
    /// Rejects a truncated certificate. Go and .NET skip it, so a partly written file would pass for a complete, shorter one.
    /// </remarks>
    public static X509Certificate2Collection Read(string flag, string file)
    {
        var blocks = PemBlock.Read(flag, file);
        var certificates = new X509Certificate2Collection();
        foreach (var block in blocks.Where(block => block.Label.EndsWith("CERTIFICATE", StringComparison.Ordinal)))
        {
            try
            {
                certificates.Add(Load(block.Data ?? throw new CryptographicException()));
            }
            catch (Exception failure) when (failure is CryptographicException or AsnContentException)
            {
                throw new TlsFileException(
                    flag, file, "x509: malformed certificate", "give certificates in PEM form; is the file complete?");
            }
        }

        return certificates.Count > 0
            ? certificates
            : throw WrongFileDiagnosis.Diagnose(blocks, flag, file, "certificate") ?? new TlsFileException(
                flag, file, "tls: failed to find any PEM data in certificate input",
                TlsFile.Read(flag, file).Length == 0 ? "the file is empty: write the certificate to it" : "give certificates in PEM form");
    }

    /// <summary>Ignores the trust settings that "openssl x509 -trustout" appends.</summary>
    private static X509Certificate2 Load(byte[] data)
    {
        AsnDecoder.ReadEncodedValue(data, AsnEncodingRules.BER, out _, out _, out var length);
        return X509CertificateLoader.LoadCertificate(data.AsSpan(0, length));
    }
}
