using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Finds the certificates that have expired, or do so soon.</summary>
internal static class CertificateDiagnosis
{
    private const string Renew = "Have its issuer renew it; for those of netcdctl, run \"netcdctl cert renew\".";

    private static readonly TimeSpan Soon = TimeSpan.FromDays(30);
    private static readonly TimeSpan Urgent = TimeSpan.FromDays(7);

    /// <summary>Checks the files of this command. No alert covers those.</summary>
    public static IEnumerable<Finding> CheckClient(NetcdClientOptions options)
    {
        if (!options.Endpoints.Any(static url => url.Scheme is "https" or "unixs"))
        {
            yield break;
        }

        if (options.Certificate is { } own && FindEnd(EndOf(own)) is { } end)
        {
            yield return new(LevelOf(EndOf(own)), $"The client certificate of this command {end}", Renew);
        }

        if (options.Authorities is { Count: > 0 } authorities && authorities.Max(EndOf) is var last && FindEnd(last) is { } caEnd)
        {
            yield return new(LevelOf(last), $"The CA that this command trusts {caEnd}", "Replace it: see \"Rotate a CA\" in tls.md.");
        }
    }

    /// <summary>Checks the files that a member reports, and the certificate that it presents: an etcd reports none.</summary>
    public static async Task<IEnumerable<Finding>> CheckMemberAsync(NetcdClientOptions options, string name, MemberProbeResult probe)
    {
        var files = probe.Metrics.Certificates;
        if (probe.Url.Scheme == "https" && await PresentedCertificate.FetchAsync(options, probe.Url) is { } presented
            && !files.Any(file => file.End == presented.NotAfter))
        {
            files = [.. files, (probe.Url.OriginalString, presented.NotAfter)];
        }

        return
            from file in files
            group file by FindEnd(file.End) into alike
            where alike.Key is not null
            let end = alike.Min(file => file.End)
            select new Finding(
                LevelOf(end),
                SingleLine.Escape($"The certificate of member {name} {alike.Key}: {string.Join(", ", alike.Select(file => file.File))}"),
                $"{Renew} Replace the file, and restart no member before that.",
                end - DateTimeOffset.UtcNow < Urgent ? Alert.NetcdCertificateExpires : Alert.NetcdCertificateExpiresSoon);
    }

    private static DateTimeOffset EndOf(X509Certificate2 certificate) => certificate.NotAfter.ToUniversalTime();

    private static FindingLevel LevelOf(DateTimeOffset end) => end < DateTimeOffset.UtcNow ? FindingLevel.Fault : FindingLevel.Warning;

    /// <summary>Returns the words for an end that is near or past; otherwise null.</summary>
    private static string? FindEnd(DateTimeOffset end) => (end - DateTimeOffset.UtcNow) switch
    {
        { Ticks: < 0 } => $"has expired on {end:yyyy-MM-dd}",
        var left when left < Soon => $"ends in {(int)left.TotalDays} days",
        _ => null,
    };
}
