using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Go's checks on a single certificate.</summary>
internal static class CertificateChecks
{
    public const string ServerUse = "1.3.6.1.5.5.7.3.1";
    public const string ClientUse = "1.3.6.1.5.5.7.3.2";
    public const string AnyUse = "2.5.29.37.0";
    public const string OutOfDate = "x509: certificate has expired or is not yet valid";

    /// <summary>Returns Go's error message if the certificate has expired or is not yet valid; otherwise null.</summary>
    public static string? FindValidityProblem(X509Certificate2 certificate, DateTimeOffset now)
    {
        var (from, to) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        if (now.UtcDateTime < from)
        {
            return $"{OutOfDate}: current time {Format(now.UtcDateTime)} is before {Format(from)}";
        }

        return now.UtcDateTime > to ? $"{OutOfDate}: current time {Format(now.UtcDateTime)} is after {Format(to)}" : null;
    }

    /// <summary>Whether it has this extended key usage, or restricts none.</summary>
    public static bool Allows(X509Certificate2 certificate, string use) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Select(static extension => extension.EnhancedKeyUsages)
            .All(uses => uses.Count == 0 || uses.Cast<Oid>().Any(one => one.Value == use || one.Value == AnyUse));

    /// <summary>Whether the certificate names that issuer. Only the signature proves it.</summary>
    public static bool NamesIssuer(X509Certificate2 certificate, X509Certificate2 issuer) =>
        certificate.IssuerName.RawData.AsSpan().SequenceEqual(issuer.SubjectName.RawData);

    /// <summary>Compares all bytes. The framework's <c>Equals</c> compares only the issuer and the serial number.</summary>
    public static bool IsAmong(X509Certificate2 certificate, IEnumerable<X509Certificate2> others) =>
        others.Any(other => other.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));

    /// <summary>Returns the serial number as a CRL lists it.</summary>
    public static BigInteger SerialOf(X509Certificate2 certificate) =>
        new(certificate.SerialNumberBytes.Span, isUnsigned: false, isBigEndian: true);

    private static string Format(DateTime time) => time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
