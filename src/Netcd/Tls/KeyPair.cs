using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Netcd.Host.Tls;

namespace Netcd.Tls;

/// <summary>A certificate with its private key and intermediates, loaded from two files.</summary>
internal sealed record KeyPair(X509Certificate2 Certificate, X509Certificate2Collection Intermediates)
{
    private const int RsaBitsMin = 2048;

    /// <summary>When the certificate expires, or its issuer in the same file if that is earlier.</summary>
    public DateTimeOffset Expiry => Intermediates
        .Where(issuer => issuer.SubjectName.RawData.AsSpan().SequenceEqual(Certificate.IssuerName.RawData))
        .Max(static issuer => (DateTime?)issuer.NotAfter) is { } end && end < Certificate.NotAfter ? end : Certificate.NotAfter;

    /// <remarks>
    /// The order in the files does not matter: the leaf is the certificate that matches a key, preferably a currently valid one.
    /// </remarks>
    /// <exception cref="TlsFileException">The files are invalid, or not valid at this time.</exception>
    public static KeyPair Load(string certFlag, string certFile, string keyFlag, string keyFile, DateTimeOffset now)
    {
        var chain = CertificateFile.Read(certFlag, certFile);
        var keys = new PrivateKeyFile(keyFlag, keyFile);
        var certificate = keys.FindMatch(chain.OrderBy(one => CertificateChecks.FindValidityProblem(one, now) is null ? 0 : 1));
        var leaf = certificate ?? chain[0];
        Check(leaf, certFlag, certFile, now);
        if (certificate is null)
        {
            throw keys.ExplainMismatch(leaf, certFile);
        }

        chain.Remove(leaf);
        CertificateFile.RequireOneValid(
            chain.Where(issuer => issuer.SubjectName.RawData.AsSpan().SequenceEqual(leaf.IssuerName.RawData)),
            certFlag, certFile, "the CA certificate in its chain", now);
        return new KeyPair(certificate, chain);
    }

    private static void Check(X509Certificate2 leaf, string flag, string file, DateTimeOffset now)
    {
        if (CertificateChecks.FindValidityProblem(leaf, now) is { } problem)
        {
            throw new TlsFileException(
                flag, file, problem, now < leaf.NotBefore.ToUniversalTime()
                    ? "set the clock of this machine, or wait until it is valid" : "renew the certificate");
        }

        using var rsa = leaf.GetRSAPublicKey();
        if (rsa is { KeySize: < RsaBitsMin })
        {
            throw new TlsFileException(
                flag, file, string.Create(CultureInfo.InvariantCulture, $"its RSA key of {rsa.KeySize} bits is too weak"),
                "make a key of 2048 bits or more, or an ECDSA key");
        }

        if (CertificateChecks.HasWeakSignature(leaf) && leaf.Subject != leaf.Issuer)
        {
            throw new TlsFileException(
                flag, file, $"it is signed with {leaf.SignatureAlgorithm.FriendlyName}, which clients refuse",
                "have it signed with SHA-256");
        }
    }
}
