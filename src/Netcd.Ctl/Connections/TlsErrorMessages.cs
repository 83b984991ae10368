using Netcd.SharedSource.X509;

namespace Netcd.Ctl.Connections;

/// <summary>Describes a TLS handshake failure in Go's words, which etcdctl prints and which users search for.</summary>
internal static class TlsErrorMessages
{
    private const string Alert = " alert ";

    /// <summary>Returns null if the failure is not a known TLS error.</summary>
    public static string? ToGoMessage(Exception failure)
    {
        var reason = failure.GetBaseException().Message;
        bool Mentions(string word) => reason.Contains(word, StringComparison.Ordinal);

        // The clients append .NET's error flags in brackets.
        return Mentions(CertificateChecks.OutOfDate) ? CertificateChecks.OutOfDate
            : Mentions(PathSearch.UnknownAuthority) ? PathSearch.UnknownAuthority
            : reason.StartsWith("x509: ", StringComparison.Ordinal) ? reason.Split(" [")[0]
            : Mentions("SSL routines:") && Mentions(Alert)
                ? $"remote error: tls: {GoNameOf(reason[(reason.IndexOf(Alert, StringComparison.Ordinal) + Alert.Length)..])}"
            : Mentions("frame size") ? "tls: first record does not look like a TLS handshake (for a port without TLS, write http://)"
            : Mentions("(ResponseEnded)") ? "EOF"
            : null;
    }

    private static string GoNameOf(string alert) => alert switch
    {
        "unknown ca" => "unknown certificate authority",
        "certificate expired" => "expired certificate",
        "certificate revoked" => "revoked certificate",
        "certificate unknown" => "unknown certificate",
        _ => alert,
    };
}
