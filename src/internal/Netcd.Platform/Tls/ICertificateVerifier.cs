using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>What a verifier has decided. A refusal selects the alert that the other side gets.</summary>
public enum CertificateVerdict
{
    Bad,
    UnknownCa,
    Expired,
    Valid,
}

/// <summary>Decides on the other side's certificate, in one handshake.</summary>
public interface ICertificateVerifier
{
    /// <summary>By this policy <c>SslStream</c> builds its chain.</summary>
    X509ChainPolicy Policy { get; }

    /// <summary>The last call counts: a session that it refuses to resume is followed by a full handshake.</summary>
    /// <param name="certificate">Null if the other side has sent none.</param>
    /// <param name="sent">What it has sent besides.</param>
    /// <param name="chain">What <c>SslStream</c> has built; null with OpenSSL.</param>
    CertificateVerdict Verify(X509Certificate2? certificate, X509Certificate2Collection sent, X509Chain? chain);
}
