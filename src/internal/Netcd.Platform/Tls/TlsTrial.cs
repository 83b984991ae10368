using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Platform.Tls;

/// <summary>Tries a certificate and its key with OpenSSL before connections depend on them. Other systems report nothing.</summary>
public static class TlsTrial
{
    public const string MLDsaAdvice =
        "the certificate has an ML-DSA key, which needs Linux with OpenSSL 3.5 or later: upgrade OpenSSL, or give an RSA or ECDSA key";

    /// <summary>Enough for TLS 1.2, and for TLS 1.3 with a second hello.</summary>
    private const int RoundTripsMax = 4;

    /// <summary>Whether this side's own key may be ML-DSA.</summary>
    public static bool HasMLDsa => OperatingSystem.IsLinux() && MLDsa.IsSupported;

    /// <summary>Returns why OpenSSL does not take them, or null.</summary>
    public static string? FindLoadProblem(TlsIdentity own) =>
#pragma warning disable CA5398 // No connection is made.
        FindProblem(new TlsContext(own, SslProtocols.Tls13, cipherSuites: null), shakesHands: false);
#pragma warning restore CA5398

    /// <summary>Returns why a server cannot finish a handshake with a client in memory, or null. It uses up the context.</summary>
    public static string? FindHandshakeProblem(TlsContext server) => FindProblem(server, shakesHands: true);

    private static string? FindProblem(TlsContext server, bool shakesHands)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            using var native = server.Native;
            return !shakesHands || TryHandshake(server) ? null : "the handshake does not end";
        }
        catch (AuthenticationException refused)
        {
            return refused.Message;
        }
    }

    [SupportedOSPlatform("linux")]
    private static bool TryHandshake(TlsContext context)
    {
        using var client = new OpenSslConnection(new TlsHandshake(context, new AnyServer()) { TargetHost = "localhost" });
        using var server = new OpenSslConnection(new TlsHandshake(context, Verifier: null));
        for (var round = 0; round < RoundTripsMax; round++)
        {
            var isClientDone = client.TryFinishHandshake();
            server.Input = client.TakeOutput();
            if (server.TryFinishHandshake() && isClientDone)
            {
                return true;
            }

            client.Input = server.TakeOutput();
        }

        return false;
    }

    private sealed class AnyServer : ICertificateVerifier
    {
        public X509ChainPolicy Policy => new();

        public CertificateVerdict Verify(X509Certificate2? certificate, X509Certificate2Collection sent, X509Chain? chain) =>
            CertificateVerdict.Valid;
    }
}
