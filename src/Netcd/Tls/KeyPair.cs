using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>A certificate with its private key and intermediates, loaded from two files.</summary>
internal sealed record KeyPair(X509Certificate2 Certificate, X509Certificate2Collection Intermediates)
{
    /// <summary>Go's limit holds where OpenSSL is called directly.</summary>
    private static readonly int RsaBitsMin = OperatingSystem.IsLinux() ? 1024 : SentChain.RsaBitsMin;

    /// <summary>The key in PKCS #8, if <c>SslStream</c> cannot use it.</summary>
    public byte[]? OpenSslKey { get; init; }

    public TlsIdentity ToIdentity() => OpenSslKey is { } key
        ? new(Certificate, [.. SentChain.Sendable(Intermediates)], key)
        : new(SentChain.Complete(SystemTls.CreateContext(Certificate, SentChain.Sendable(Intermediates)), Intermediates));

    /// <summary>Returns the copies of its issuer in the same file, with the trusted CAs that may replace them; or none.</summary>
    public X509Certificate2[] ListIssuers(X509Certificate2Collection trusted)
    {
        return Intermediates.Any(IsIssuer) ? [.. Intermediates.Concat(trusted).Where(IsIssuer)] : [];

        bool IsIssuer(X509Certificate2 issuer) => CertificateChecks.NamesIssuer(Certificate, issuer);
    }

    /// <remarks>
    /// The order in the files does not matter: the leaf is the certificate that matches a key, preferably a currently valid one.
    /// </remarks>
    /// <exception cref="TlsFileException">The files are invalid.</exception>
    public static KeyPair Load(string certFlag, string certFile, string keyFlag, string keyFile, DateTimeOffset now)
    {
        var chain = CertificateFile.Read(certFlag, certFile);
        var keys = new PrivateKeyFile(keyFlag, keyFile);
        var found = PrivateKeys.FindChain(chain, keys.TryAttach, now);
        var certificate = (found ?? chain)[0];
        Check(certificate, certFlag, certFile);
        if (found is null)
        {
            throw keys.ExplainMismatch(certificate, certFile);
        }

        // Only a short key is opened. Wine crashes on opening a stored one.
        using var rsa = certificate.GetRSAPublicKey();
        using var shortKey = rsa is { KeySize: < SentChain.RsaBitsMin } ? certificate.GetRSAPrivateKey() : null;
        return new KeyPair(certificate, [.. found.Skip(1)])
        {
            OpenSslKey = shortKey?.ExportPkcs8PrivateKey() ?? keys.FindOpenSslKey(certificate),
        };
    }

    private static void Check(X509Certificate2 leaf, string flag, string file)
    {
        using var rsa = leaf.GetRSAPublicKey();
        if (rsa?.KeySize < RsaBitsMin)
        {
            throw new TlsFileException(
                flag, file, string.Create(CultureInfo.InvariantCulture, $"its RSA key of {rsa.KeySize} bits is too weak"),
                "make a key of 2048 bits or more, or an ECDSA key");
        }

        if (CertificateSignature.IsWeak(leaf) && leaf.Subject != leaf.Issuer)
        {
            throw new TlsFileException(
                flag, file, $"it is signed with {leaf.SignatureAlgorithm.FriendlyName}, which clients refuse",
                "have it signed with SHA-256");
        }
    }
}
