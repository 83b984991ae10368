namespace Netcd.Ctl.Connections;

/// <summary>Describes a TLS handshake failure in Go's words, which etcdctl prints and which users search for.</summary>
internal static class TlsErrorMessages
{
    private const string Alert = " alert ";

    /// <summary>Returns null if the failure is not a known TLS error.</summary>
    /// <param name="failure">The .NET exception.</param>
    /// <param name="host">The host that was connected to.</param>
    public static string? ToGoMessage(Exception failure, string host)
    {
        var reason = failure.GetBaseException().Message;
        bool Mentions(string word) => reason.Contains(word, StringComparison.Ordinal);

        // .NET's message ends with the names of the error flags (SslPolicyErrors, X509ChainStatusFlags).
        return Mentions("NotTimeValid") ? "x509: certificate has expired or is not yet valid"
            : Mentions("PartialChain") || Mentions("UntrustedRoot") ? "x509: certificate signed by unknown authority"
            : Mentions("RemoteCertificateNameMismatch") ? $"x509: certificate is not valid for {host}"
            : Mentions("SSL routines:") && Mentions(Alert)
                ? $"remote error: tls: {reason[(reason.IndexOf(Alert, StringComparison.Ordinal) + Alert.Length)..]}"
            : Mentions("frame size") ? "tls: first record does not look like a TLS handshake"
            : Mentions("(ResponseEnded)") ? "EOF"
            : null;
    }
}
