using Netcd.Http.Tls;

namespace Netcd.Transport.Outbound;

/// <summary>Describes TLS failures with a peer, with advice for the operator.</summary>
internal static class PeerTlsFailures
{
    /// <summary>
    /// Describes a failed handshake. A non-null <paramref name="refusal"/> means that this member rejected the peer's certificate.
    /// </summary>
    public static PeerFailure Of(Exception exception, string? refusal, string address) => refusal?.Split(": current time", 2) switch
    {
        null => Of(TlsFailures.Describe(exception), address),

        // With the time in it, each second would be a new cause, and escape the log's throttle.
        [var cause, _] => new($"certificate {cause}", refusal, $"check this machine's clock, or renew the certificate at {address}"),
        _ => new(
            $"certificate {refusal}", refusal, $"correct the certificate of the member at {address}, or "
                + "--peer-trusted-ca-file and --peer-cert-allowed-* here"),
    };

    /// <summary>
    /// Describes a damaged record or an alert from the peer, or returns null for any other failure. In TLS 1.3 the client's handshake
    /// completes before its certificate is checked, so a rejection arrives with the first read.
    /// </summary>
    public static PeerFailure? OfStream(IOException exception, string address)
    {
        var reason = TlsFailures.DescribeBroken(exception);
        return IsAlert(reason) || IsDamage(reason) ? Of(reason, address) : null;
    }

    private static PeerFailure Of(string reason, string address) => new($"tls {reason}", reason, reason switch
    {
        TlsFailures.NotTls => $"the peer URL says https and what listens at {address} speaks something else",
        "EOF" => $"the member at {address} ended the handshake: its log says why",
        _ when IsDamage(reason) => $"something on the way to {address}, such as a proxy or a network card, loses or changes bytes",
        _ when IsAlert(reason) => $"the member at {address} does not accept this one's --peer-cert-file: its log says why",
        _ => null,
    });

    private static bool IsDamage(string reason) => reason is TlsFailures.BadRecord or TlsFailures.BadRecordAtPeer or TlsFailures.NoRecord;

    private static bool IsAlert(string reason) => reason.StartsWith("remote error", StringComparison.Ordinal);
}
