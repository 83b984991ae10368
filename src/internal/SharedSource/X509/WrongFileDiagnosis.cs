namespace Netcd.SharedSource.X509;

/// <summary>Explains what a file contains instead of what its flag needs, and how to fix it.</summary>
internal static class WrongFileDiagnosis
{
    /// <summary>The advice for a file without any block.</summary>
    public const string NoBlock = @"the file has no PEM block: save it as UTF-8, and decode any Base64 or \n first";

    /// <summary>Explains why a file has no usable private key. Returns null if its blocks do not show that.</summary>
    public static (string Reason, string Advice)? DiagnoseKeys(IReadOnlyList<PemBlock> blocks, string file) =>
        PrivateKeys.ListIn(blocks) switch
        {
            [] => Diagnose(blocks, file, "key"),
            var keys when keys.Any(key => key.IsEncrypted) =>
                ("the key is encrypted", $"decrypt it: openssl pkey -in {file} -out <new file>"),
            var keys when keys.Any(key => key.Data is null) =>
                ("tls: failed to parse private key", "the key is broken or cut off: copy the whole file again"),
            _ => null,
        };

    /// <summary>Returns null if the content is not recognized.</summary>
    public static (string Reason, string Advice)? Diagnose(IReadOnlyList<PemBlock> blocks, string file, string wanted)
    {
        foreach (var (label, form) in blocks.Select(block => (block.Label, block.IsDer ? "DER" : "PEM")))
        {
            (string Reason, string Advice)? found = label switch
            {
                "PKCS12" => (
                    "it is a PKCS#12 file", $"convert it: openssl pkcs12 -in {file} -nodes -out <new file>"),
                "PKCS7" or "CMS" => (
                    "it is a PKCS#7 file",
                    $"convert it: openssl pkcs7 -in {file} -inform {form} -print_certs -out <new file>"),
                PrivateKeys.OpenSshLabel => (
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
            if (found is not null)
            {
                return found;
            }
        }

        return null;
    }
}
