namespace Netcd.Transport.Outbound;

/// <summary>The TLS handshake with a peer failed.</summary>
internal sealed class PeerTlsException(PeerFailure failure, Exception inner) : IOException(failure.Reason, inner)
{
    public PeerFailure Failure => failure;
}
