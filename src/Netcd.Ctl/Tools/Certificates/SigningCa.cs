using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>A CA with its key.</summary>
/// <param name="signer">The certificate that signs, with its private key.</param>
/// <param name="trusted">All certificates of its file, which has two while a CA is rotated.</param>
/// <param name="now">The time of the command.</param>
internal sealed class SigningCa(X509Certificate2 signer, X509Certificate2Collection trusted, DateTimeOffset now)
{
    private const int SerialBytes = 16;

    /// <summary>How far a machine's clock may be behind. A day covers a clock that was set in the wrong time zone.</summary>
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromDays(1);

    private static readonly Oid ServerUse = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUse = new("1.3.6.1.5.5.7.3.2");

    public X509Certificate2 Signer => signer;

    public X509Certificate2Collection Trusted => trusted;

    public DateTimeOffset End => signer.NotAfter.ToUniversalTime();

    public static ECDsa CreateKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <remarks>The name is random, so that it differs from that of its successor, and from every user's: v2 takes it for one.</remarks>
    public static SigningCa Create(CertKind kind, ECDsa key, DateTimeOffset now, DateTimeOffset end)
    {
        var name = $"CN=netcd {kind.Name} {RandomNumberGenerator.GetHexString(stringLength: 8, lowercase: true)}";
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var certificate = request.CreateSelfSigned(now - ClockSkewMax, end);
        return new SigningCa(certificate, [certificate], now);
    }

    public static SigningCa Load(string folder, CertKind kind, DateTimeOffset now)
    {
        var path = Path.Combine(folder, kind.File);
        var signer = PemFiles.ReadPair(path, Path.Combine(folder, kind.KeyFile));
        var ca = new SigningCa(signer, PemFiles.ReadCertificates(path), now);
        if (signer.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is not { CertificateAuthority: true })
        {
            throw CommandException.Usage($"{path} is not the certificate of a CA");
        }

        if (ca.End <= now)
        {
            throw CommandException.Usage(
                $"the CA {path} expired on {ca.End:yyyy-MM-dd}. Create all files again with \"cert init\" and another --dir");
        }

        return signer.NotBefore.ToUniversalTime() > now
            ? throw CommandException.Usage(
                $"the CA {path} is not valid before {signer.NotBefore.ToUniversalTime():u}. Check this machine's clock")
            : ca;
    }

    /// <summary>Fails unless a member's or client's CA file has this CA.</summary>
    public void RequireTrustIn(string file)
    {
        if (!PemFiles.ReadCertificates(file).Any(other => other.RawDataMemory.Span.SequenceEqual(signer.RawDataMemory.Span)))
        {
            throw CommandException.Usage(
                $"{file} does not have the CA that would sign ({signer.Subject}), so nothing was changed. Put the right CA back. "
                    + "To rotate a CA, first renew with both certificates and the old key");
        }
    }

    /// <summary>Signs a certificate that ends with this CA at the latest. One without hosts is only for clients.</summary>
    public X509Certificate2 Issue(X500DistinguishedName subject, PublicKey key, IReadOnlyList<HostName> hosts, DateTimeOffset end)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        var hasKeyId = signer.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any();
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension(hosts.Count > 0 ? [ServerUse, ClientUse] : [ClientUse], critical: false));
        extensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(signer, hasKeyId, includeIssuerAndSerial: !hasKeyId));
        if (hosts.Count > 0)
        {
            extensions.Add(AlternativeNames(hosts));
        }

        using var ecdsa = signer.GetECDsaPrivateKey();
        using var rsa = signer.GetRSAPrivateKey();
        var generator = ecdsa is not null ? X509SignatureGenerator.CreateForECDsa(ecdsa)
            : rsa is not null ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : throw CommandException.Usage($"the key of the CA {signer.Subject} is neither ECDSA nor RSA");
        return request.Create(
            signer.SubjectName, generator, now - ClockSkewMax, end < End ? end : End, RandomNumberGenerator.GetBytes(SerialBytes));
    }

    private static X509Extension AlternativeNames(IEnumerable<HostName> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts.Distinct())
        {
            if (host.Address is { } address)
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host.Text);
            }
        }

        return names.Build();
    }
}
