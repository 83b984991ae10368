using System.Security.Cryptography;

namespace Netcd.TestKit.Certificates;

/// <summary>The properties of a certificate to issue. The defaults are accepted by every server and client.</summary>
public sealed record CertificateSpec
{
    public const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuthOid = "1.3.6.1.5.5.7.3.2";

    /// <summary>The common name, or null to use the file name.</summary>
    public string? CommonName { get; init; }

    /// <summary>The whole subject, instead of <see cref="CommonName"/>.</summary>
    public string? Subject { get; init; }

    /// <summary>The subject alternative names: DNS names and IP addresses.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = ["localhost", "127.0.0.1"];

    public DateTimeOffset NotBefore { get; init; } = DateTimeOffset.UtcNow.AddDays(-1);

    public DateTimeOffset NotAfter { get; init; } = DateTimeOffset.UtcNow.AddDays(100);

    public IReadOnlyList<string> ExtendedKeyUsages { get; init; } = [ServerAuthOid, ClientAuthOid];

    /// <summary>The RSA key size, or null for an ECDSA key.</summary>
    public int? RsaBits { get; init; }

    /// <summary>Whether it has an unknown critical extension.</summary>
    public bool HasUnknownExtension { get; init; }

    /// <summary>The hash algorithm of the signature. MD5 requires a CA with an RSA key.</summary>
    public HashAlgorithmName Digest { get; init; } = HashAlgorithmName.SHA256;
}

/// <summary>The files of a certificate and its key.</summary>
/// <param name="CertFile">The certificate in PEM.</param>
/// <param name="KeyFile">The PKCS #8 key in PEM.</param>
/// <param name="SerialNumber">The serial number in hexadecimal.</param>
public sealed record IssuedCertificate(string CertFile, string KeyFile, string SerialNumber)
{
    /// <summary>Replaces these files with another certificate and its key, one file after the other.</summary>
    public void ReplaceBy(IssuedCertificate other)
    {
        ArgumentNullException.ThrowIfNull(other);
        foreach (var (from, to) in new[] { (other.CertFile, CertFile), (other.KeyFile, KeyFile) })
        {
            File.Copy(from, $"{to}.new", overwrite: true);
            File.Move($"{to}.new", to, overwrite: true);
        }
    }
}
