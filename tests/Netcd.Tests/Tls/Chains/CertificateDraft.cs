using System.Security.Cryptography;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Operators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Pkcs;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.X509;

namespace Netcd.Tests.Tls.Chains;

/// <summary>What a certificate's authority key identifier holds.</summary>
internal enum IssuerLink
{
    None,
    Key,
    OtherKey,
    OtherSerial,
}

/// <summary>A certificate of any shape, which can be changed until its <see cref="Pem"/> is read.</summary>
internal sealed class CertificateDraft(string name)
{
    private string? _pem;

    public X509Name Subject { get; set; } = new($"CN={name}");

    public AsymmetricCipherKeyPair Key { get; set; } = NewKey("ECDSA", 256);

    /// <summary>Null if it signs itself.</summary>
    public CertificateDraft? Issuer { get; set; }

    public X509Name? IssuerName { get; set; }

    public IssuerLink Link { get; set; } = IssuerLink.Key;

    public string Hash { get; set; } = "SHA256";

    public bool UsesPss { get; set; }

    public bool IsForged { get; set; }

    public bool IsVersion1 { get; set; }

    public (int From, int To) Days { get; set; } = (-10, 10);

    public Dictionary<DerObjectIdentifier, (bool IsCritical, Asn1Encodable Value)> Extensions { get; private set; } = [];

    public string Pem => _pem ??= PemEncoding.WriteString("CERTIFICATE", Sign()) + "\n";

    public string KeyPem => PemEncoding.WriteString("PRIVATE KEY", PrivateKeyInfoFactory.CreatePrivateKeyInfo(Key.Private).GetEncoded());

    private SubjectPublicKeyInfo PublicKey => SubjectPublicKeyInfoFactory.CreateSubjectPublicKeyInfo(Key.Public);

    private byte[] KeyId => SHA256.HashData(PublicKey.GetEncoded())[..20];

    public static AsymmetricCipherKeyPair NewKey(string algorithm, int bits)
    {
        if (algorithm == "RSA")
        {
            using var rsa = RSA.Create(bits); // Many times faster.
            return DotNetUtilities.GetRsaKeyPair(rsa);
        }

        var generator = GeneratorUtilities.GetKeyPairGenerator(algorithm);
        generator.Init(new KeyGenerationParameters(new SecureRandom(), bits));
        return generator.GenerateKeyPair();
    }

    public static CertificateDraft NewCa(string name, CertificateDraft? issuer) => new(name)
    {
        Issuer = issuer,
        Extensions = { [X509Extensions.BasicConstraints] = (true, new BasicConstraints(cA: true)) },
    };

    /// <summary>Returns another certificate for the same name and key.</summary>
    public CertificateDraft Copy(Action<CertificateDraft> change)
    {
        var copy = (CertificateDraft)MemberwiseClone();
        copy.Extensions = new(Extensions);
        change(copy);
        return copy;
    }

    public void Set(DerObjectIdentifier extension, Asn1Encodable value) => Extensions[extension] = (false, value);

    public void SetCritical(DerObjectIdentifier extension, Asn1Encodable value) => Extensions[extension] = (true, value);

    private byte[] Sign()
    {
        var issuer = Issuer ?? this;
        var signer = new Asn1SignatureFactory(
            issuer.Key.Private switch
            {
                RsaKeyParameters => UsesPss ? $"{Hash}withRSAandMGF1" : $"{Hash}withRSA",
                ECKeyParameters => $"{Hash}withECDSA",
                MLDsaPrivateKeyParameters key => key.Parameters.Name,
                _ => "Ed25519",
            },
            issuer.Key.Private);
        var algorithm = (AlgorithmIdentifier)signer.AlgorithmDetails;
        Asn1Encodable[] fields =
        [
            new DerInteger(new BigInteger(sign: 1, RandomNumberGenerator.GetBytes(12))), algorithm, IssuerName ?? issuer.Subject,
            new DerSequence(new Time(DateTime.UtcNow.Date.AddDays(Days.From)), new Time(DateTime.UtcNow.Date.AddDays(Days.To))),
            Subject, PublicKey,
        ];
        var content = new DerSequence(
            IsVersion1 ? fields : [new DerTaggedObject(0, DerInteger.Two), .. fields, new DerTaggedObject(3, ListExtensions())]);
        var calculator = signer.CreateCalculator();
        calculator.Stream.Write(IsForged ? [0] : content.GetEncoded());
        return new DerSequence(content, algorithm, new DerBitString(calculator.GetResult().Collect())).GetEncoded();
    }

    private X509Extensions ListExtensions()
    {
        var all = new X509ExtensionsGenerator();
        all.AddExtension(X509Extensions.SubjectKeyIdentifier, critical: false, new SubjectKeyIdentifier(KeyId));
        if (Issuer is { } issuer && Link != IssuerLink.None)
        {
            var names = new GeneralNames(new GeneralName((issuer.Issuer ?? issuer).Subject));
            all.AddExtension(X509Extensions.AuthorityKeyIdentifier, critical: false, Link == IssuerLink.OtherSerial
                ? new AuthorityKeyIdentifier(issuer.KeyId, names, BigInteger.Ten)
                : new AuthorityKeyIdentifier(Link == IssuerLink.Key ? issuer.KeyId : new byte[20]));
        }

        foreach (var (oid, (isCritical, value)) in Extensions)
        {
            all.AddExtension(oid, isCritical, value);
        }

        return all.Generate();
    }
}
