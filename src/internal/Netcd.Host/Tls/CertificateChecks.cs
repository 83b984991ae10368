using System.Globalization;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Host.Tls;

/// <summary>Checks on a single certificate.</summary>
public static class CertificateChecks
{
    private static readonly HashSet<string> WeakSignatures = new(StringComparer.Ordinal)
    {
        "1.2.840.113549.1.1.4", // MD5 with RSA
        "1.2.840.113549.1.1.5", // SHA-1 with RSA
        "1.2.840.10045.4.1", // SHA-1 with ECDSA
        "1.2.840.10040.4.3", // SHA-1 with DSA
    };

    /// <summary>Whether a certificate is signed in a way that can be forged.</summary>
    public static bool HasWeakSignature(X509Certificate2 certificate) =>
        WeakSignatures.Contains(certificate.SignatureAlgorithm.Value ?? "");

    /// <summary>Returns Go's error message if the certificate has expired or is not yet valid; otherwise null.</summary>
    public static string? FindValidityProblem(X509Certificate2 certificate, DateTimeOffset now)
    {
        var (from, to) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        if (now.UtcDateTime < from)
        {
            return $"x509: certificate has expired or is not yet valid: current time {Format(now.UtcDateTime)} is before {Format(from)}";
        }

        return now.UtcDateTime > to
            ? $"x509: certificate has expired or is not yet valid: current time {Format(now.UtcDateTime)} is after {Format(to)}"
            : null;
    }

    /// <summary>Returns the serial number as a CRL lists it.</summary>
    public static BigInteger SerialOf(X509Certificate2 certificate) =>
        new(certificate.SerialNumberBytes.Span, isUnsigned: false, isBigEndian: true);

    private static string Format(DateTime time) => time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
