namespace Netcd.Transport.Outbound;

/// <summary>A peer returned an error or an unexpected response.</summary>
internal sealed class PeerRefusedException(PeerFailure failure) : IOException(failure.Reason)
{
    public PeerFailure Failure => failure;
}
