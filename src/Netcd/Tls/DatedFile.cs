using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>A file of certificates, one of which must be valid. That depends on the clock, so it stops no start.</summary>
internal sealed record DatedFile(string Flag, string File, IReadOnlyList<X509Certificate2> Certificates)
{
    /// <summary>Ends the message if these are not the file's main certificates.</summary>
    public string Part { get; init; } = "";

    /// <summary>A bundle keeps an old CA beside its successor.</summary>
    public DateTimeOffset Expiry => Certificates.Max(static one => one.NotAfter);

    /// <summary>Says why none is valid now, and what to do; null if one is.</summary>
    public string? FindProblem(DateTimeOffset now)
    {
        if (Certificates.Any(one => CertificateChecks.FindValidityProblem(one, now) is null))
        {
            return null;
        }

        var newest = Certificates.OrderBy(static one => one.NotAfter).Last();
        var advice = now < newest.NotBefore ? "set the clock of this machine, or wait until it is valid" : "renew the certificate";
        return new TlsFileException(Flag, File, CertificateChecks.FindValidityProblem(newest, now) + Part, advice).Message;
    }
}
