namespace Netcd.Tls;

/// <summary>Explains what a file contains instead of what its flag needs, and how to fix it.</summary>
internal static class WrongFileDiagnosis
{
    /// <summary>Returns the exception to throw, or null if the content is not recognized.</summary>
    public static TlsFileException? Diagnose(IReadOnlyList<PemBlock> blocks, string flag, string file, string wanted)
    {
        foreach (var label in blocks.Select(block => block.Label))
        {
            (string Reason, string Advice)? found = label switch
            {
                "PKCS12" => (
                    "it is a PKCS#12 file", $"convert it: openssl pkcs12 -in {file} -nodes -out <new file>"),
                "PKCS7" or "CMS" => (
                    "it is a PKCS#7 file",
                    $"convert it: openssl pkcs7 -in {file} -inform {(IsText(file) ? "PEM" : "DER")} -print_certs -out <new file>"),
                "OPENSSH PRIVATE KEY" => (
                    "its key is in the form of OpenSSH", $"convert a copy of it: ssh-keygen -p -m PEM -f <copy of {file}>"),
                "CERTIFICATE REQUEST" or "NEW CERTIFICATE REQUEST" => (
                    $"it holds a certificate signing request and no {wanted}", "give the certificate that the CA issued for it"),
                "PUBLIC KEY" or "RSA PUBLIC KEY" => ($"it holds a public key and no {wanted}", "give the file that it was made with"),
                _ when label.EndsWith("PRIVATE KEY", StringComparison.Ordinal) => (
                    $"it holds a key and no {wanted}", "are the files of two flags swapped?"),
                _ when label.EndsWith("CERTIFICATE", StringComparison.Ordinal) => (
                    $"it holds a certificate and no {wanted}", "are the files of two flags swapped?"),
                _ when label.EndsWith("CRL", StringComparison.Ordinal) => (
                    $"it holds a list of revoked certificates and no {wanted}", "are the files of two flags swapped?"),
                _ => null,
            };
            if (found is var (reason, advice))
            {
                return new TlsFileException(flag, file, reason, advice);
            }
        }

        return null;

        bool IsText(string name) => TlsFile.Read(flag, name).AsSpan().IndexOf("-----BEGIN"u8) >= 0;
    }
}
