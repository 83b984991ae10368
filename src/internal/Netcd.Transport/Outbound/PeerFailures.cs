using System.Net.Sockets;
using Netcd.Wire;

namespace Netcd.Transport.Outbound;

/// <summary>Maps exceptions to etcd's error texts, with advice for the operator.</summary>
internal static class PeerFailures
{
    /// <summary>Whether the exception was caused by the network or the peer. Anything else is a bug in netcd.</summary>
    public static bool IsPeerError(Exception exception) => exception is
        IOException or HttpRequestException or SocketException or TimeoutException or WireFormatException;

    public static PeerFailure Classify(Exception exception, Uri url) => exception switch
    {
        PeerRefusedException refused => refused.Failure,
        PeerTlsException tls => tls.Failure,
        HttpRequestException { InnerException: SocketException socket } => FromSocketError(socket, url),
        HttpRequestException { InnerException: IOException inner } => WithCertificateAdvice(Classify(inner, url), url),
        IOException { InnerException: SocketException socket } => FromSocketError(socket, url),
        EndOfStreamException or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } =>
            new PeerFailure("ended", exception is EndOfStreamException ? exception.Message : "EOF", Advice: null),
        IOException broken when PeerTlsFailures.OfStream(broken, HostAndPort(url)) is { } tls => tls,
        TimeoutException => new PeerFailure("silent", $"read tcp {HostAndPort(url)}: i/o timeout", Advice: null),
        WireFormatException or Framing.FrameException => new PeerFailure(
            "garbage", exception.Message, $"what listens at {HostAndPort(url)} does not speak etcd's peer protocol"),
        _ => new PeerFailure("other", exception.GetBaseException().Message, Advice: null), // The outer one may only refer to it.
    };

    /// <summary>Adds advice for a TLS connection that was just closed: not every server sends an alert for a certificate.</summary>
    private static PeerFailure WithCertificateAdvice(PeerFailure failure, Uri url) =>
        url.Scheme == Uri.UriSchemeHttps && failure is { Cause: "ended" or "reset", Advice: null }
            ? failure with
            {
                Advice = $"the member at {HostAndPort(url)} stopped, or does not accept this one's --peer-cert-file: its log says why",
            }
            : failure;

    private static PeerFailure FromSocketError(SocketException exception, Uri url) => exception.SocketErrorCode switch
    {
        _ when UnixSocketUrl.From(url) is { } unix => exception.SocketErrorCode switch
        {
            SocketError.ConnectionRefused or SocketError.AddressNotAvailable => new PeerFailure(
                PeerFailure.Refused,
                $"dial unix {unix.Path}: connection refused",
                "nothing listens there: start that member, or correct its peer URL"),
            _ => new PeerFailure("socket", $"unix {unix.Path}: {exception.Message}", Advice: null),
        },
        SocketError.ConnectionRefused => new PeerFailure(
            PeerFailure.Refused,
            $"dial tcp {HostAndPort(url)}: connection refused",
            "nothing listens there: start that member, or correct its peer URL"),
        SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => new PeerFailure(
            "unresolved",
            $"dial tcp: lookup {url.Host}: no such host",
            "the name of its peer URL does not resolve here: correct the URL or the name service"),
        SocketError.TimedOut => new PeerFailure(
            "timeout",
            $"dial tcp {HostAndPort(url)}: i/o timeout",
            "the host is down, or a firewall or router drops the packets"),
        SocketError.HostUnreachable or SocketError.NetworkUnreachable or SocketError.HostDown => new PeerFailure(
            "unreachable", $"dial tcp {HostAndPort(url)}: no route to host", "the host is down or the route is missing"),
        SocketError.ConnectionReset => new PeerFailure(
            "reset", $"read tcp {HostAndPort(url)}: connection reset by peer", Advice: null),
        _ => new PeerFailure("socket", $"tcp {HostAndPort(url)}: {exception.Message}", Advice: null),
    };

    private static string HostAndPort(Uri url) => UnixSocketUrl.From(url)?.Path ?? $"{url.Host}:{url.Port}";
}
