using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;
using static Netcd.Tests.Tls.Chains.CertificateDraft;
using static Netcd.Tests.Tls.Chains.ChainDraft;
using Oids = Org.BouncyCastle.Asn1.X509.X509Extensions;

namespace Netcd.Tests.Tls.Chains;

/// <summary>Changes of a plain chain, by name.</summary>
internal static class ChainShapes
{
    private static readonly (int, int) Past = (-9, -2);
    private static readonly DerObjectIdentifier Unknown = new("1.3.6.1.4.1.32473.1");

    /// <summary>Go accepts these.</summary>
    public static Dictionary<string, Action<ChainDraft>> Valid { get; } = new()
    {
        ["plain"] = static _ => { },
        ["no intermediate"] = static c => (c.Leaf.Issuer, c.Sent) = (c.Root, []),
        ["the root is sent, and first"] = static c => c.Sent.Insert(0, c.Root),
        ["a stranger is sent"] = static c => c.Sent.Insert(0, NewCa("stranger", issuer: null)),
        ["only the intermediate is trusted"] = static c => c.Trusted = [c.Middle],
        ["the intermediate is trusted and not sent"] = static c => (c.Trusted, c.Sent) = ([c.Middle], []),
        ["the leaf is trusted"] = static c => c.Trusted = [c.Leaf],
        ["a trusted leaf signs itself"] = static c => (c.Leaf.Issuer, c.Sent, c.Trusted) = (null, [], [c.Leaf]),
        ["the leaf has its root's subject"] = static c =>
            (c.Leaf.Issuer, c.Sent, c.Leaf.Subject, c.Leaf.Link) = (c.Root, [], c.Root.Subject, IssuerLink.None),
        ["the leaf has its intermediate's subject"] = static c => (c.Leaf.Subject, c.Leaf.Link) = (c.Middle.Subject, IssuerLink.None),
        ["the intermediate has its root's subject"] = static c => (c.Middle.Subject, c.Middle.Link) = (c.Root.Subject, IssuerLink.None),
        ["an empty subject"] = static c => c.Leaf.Subject = X509Name.GetInstance(new DerSequence()),
        ["two roots of one name"] = static c => (c.Trusted, c.Middle.Link) = ([Namesake(c.Root), .. c.Trusted], IssuerLink.None),
        ["two intermediates of one name"] = static c => (c.Sent, c.Leaf.Link) = ([Namesake(c.Middle), .. c.Sent], IssuerLink.None),
        ["a root renewed with another serial"] = static c => c.Middle.Link = IssuerLink.OtherSerial,
        ["an intermediate renewed with another serial"] = static c => c.Leaf.Link = IssuerLink.OtherSerial,
        ["a root renewed with another key ID"] = static c => c.Middle.Link = IssuerLink.OtherKey,
        ["an expired root in the bundle"] = static c => c.Trusted.Insert(0, Expired(c.Root)),
        ["an expired intermediate in the bundle"] = static c => c.Trusted.Insert(0, Expired(c.Middle)),
        ["an expired intermediate is sent too"] = static c => c.Sent.Insert(0, Expired(c.Middle)),
        ["only an expired intermediate is sent"] = static c => (c.Sent, c.Trusted) = ([Expired(c.Middle)], [c.Root, c.Middle]),
        ["an expired root above a trusted intermediate"] = static c => (c.Root.Days, c.Trusted) = (Past, [c.Root, c.Middle]),
        ["an intermediate cross-signed by a stranger"] = static c =>
            c.Sent.Insert(0, c.Middle.Copy(static copy => copy.Issuer = NewCa("stranger", issuer: null))),
        ["a root cross-signed by the trusted one"] = static c =>
        {
            var old = NewCa($"old {c.Name}", issuer: null);
            c.Sent.AddRange([c.Root, c.Root.Copy(copy => copy.Issuer = old)]);
            c.Trusted = [old];
        },
        ["CAs that sign each other"] = static c => c.Sent.Insert(0, c.Root.Copy(copy => copy.Issuer = c.Middle)),
        ["a root of version 1"] = static c => c.Root.IsVersion1 = true,
        ["a cross-certificate with SHA-1 is sent too"] = static c =>
            c.Sent.Add(c.Root.Copy(static copy => (copy.Issuer, copy.Hash) = (NewCa("former", issuer: null), "SHA1"))),
        ["a root signed with SHA-1"] = static c => c.Root.Hash = "SHA1",
        ["a root whose own signature is wrong"] = static c => c.Root.IsForged = true,
        ["an RSA CA"] = static c => c.Middle.Key = NewKey("RSA", 2048),
        ["a root with 1024 bits"] = static c => c.Root.Key = NewKey("RSA", 1024),
        ["RSA-PSS"] = static c => (c.Middle.Key, c.Leaf.UsesPss, c.Leaf.Hash) = (NewKey("RSA", 2048), true, "SHA384"),
        ["P-521 and SHA-512"] = static c => (c.Middle.Key, c.Leaf.Hash) = (NewKey("ECDSA", 521), "SHA512"),
        ["an Ed25519 CA"] = static c => c.Middle.Key = NewKey("Ed25519", 255),
        ["no extended key usage"] = static c => c.Leaf.Extensions.Remove(Oids.ExtendedKeyUsage),
        ["any extended key usage"] = static c => SetUse(c.Leaf, KeyPurposeID.AnyExtendedKeyUsage),
        ["a CA for any extended key usage"] = static c => SetUse(c.Middle, KeyPurposeID.AnyExtendedKeyUsage),
        ["the leaf is a CA"] = static c => c.Leaf.SetCritical(Oids.BasicConstraints, new BasicConstraints(cA: true)),
        ["a leaf only for key encipherment"] = static c => c.Leaf.SetCritical(Oids.KeyUsage, new KeyUsage(KeyUsage.KeyEncipherment)),
        ["an unknown extension"] = static c => c.Leaf.Set(Unknown, DerNull.Instance),
        ["a critical policy"] = static c => c.Leaf.SetCritical(Oids.CertificatePolicies, new DerSequence(new DerSequence(Unknown))),
        ["a required policy"] = static c => RequirePolicy(c, ofCa: Unknown, ofLeaf: Unknown),
        ["any policy is required"] = static c => RequirePolicy(c, ofCa: new DerObjectIdentifier("2.5.29.32.0"), ofLeaf: Unknown),
        ["the longest path"] = static c => c.Root.SetCritical(Oids.BasicConstraints, new BasicConstraints(pathLenConstraint: 1)),
        ["permitted names"] = static c => Constrain(c.Root, Permit(Dns("ETCD.test"), Ip("127.0.0.0/8"), Email("me@mail.test"))),
        ["permitted subdomains"] = static c => Constrain(c.Middle, Permit(Dns(".etcd.test"), Email("test"), Url("test"))),
        ["other names are excluded"] = static c => Constrain(c.Middle, Exclude(Dns("tcd.test"), Ip("10.0.0.0/8"), Ip("fd00::/16"))),
        ["a constraint on subjects that is not critical"] = static c =>
            c.Middle.Set(Oids.NameConstraints, Permit(new GeneralName(new X509Name("O=other")))),
    };

    /// <summary>Go refuses these. Each is wrong in one way.</summary>
    public static Dictionary<string, Action<ChainDraft>> Wrong { get; } = new()
    {
        ["nothing is trusted"] = static c => (c.Sent, c.Trusted) = ([.. c.Sent, c.Root], [NewCa($"other {c.Name}", issuer: null)]),
        ["only a namesake is trusted"] = static c => (c.Trusted, c.Middle.Link) = ([Namesake(c.Root)], IssuerLink.None),
        ["the intermediate is missing"] = static c => c.Sent = [],
        ["the leaf signs itself as the root"] = static c => (c.Leaf.Issuer, c.Leaf.Subject) = (null, c.Root.Subject),
        ["the leaf names another issuer"] = static c => c.Leaf.IssuerName = new X509Name("CN=other"),
        ["a forged leaf"] = static c => c.Leaf.IsForged = true,
        ["a forged leaf below a trusted intermediate"] = static c => (c.Leaf.IsForged, c.Trusted) = (true, [c.Middle]),
        ["a forged RSA signature"] = static c => (c.Leaf.IsForged, c.Middle.Key) = (true, NewKey("RSA", 2048)),
        ["a forged Ed25519 signature"] = static c => (c.Leaf.IsForged, c.Middle.Key) = (true, NewKey("Ed25519", 255)),
        ["a forged intermediate"] = static c => c.Middle.IsForged = true,
        ["an expired leaf"] = static c => c.Leaf.Days = Past,
        ["an expired intermediate"] = static c => c.Middle.Days = Past,
        ["an expired root"] = static c => c.Root.Days = Past,
        ["an early leaf"] = static c => c.Leaf.Days = (2, 9),
        ["an early intermediate"] = static c => c.Middle.Days = (2, 9),
        ["an early root"] = static c => c.Root.Days = (2, 9),
        ["a leaf with SHA-1"] = static c => c.Leaf.Hash = "SHA1",
        ["an intermediate with SHA-1"] = static c => c.Middle.Hash = "SHA1",
        ["RSA-PSS with SHA-1"] = static c => (c.Middle.Key, c.Leaf.UsesPss, c.Leaf.Hash) = (NewKey("RSA", 2048), true, "SHA1"),
        ["the intermediate is no CA"] = static c => c.Middle.SetCritical(Oids.BasicConstraints, new BasicConstraints(cA: false)),
        ["the intermediate has no basic constraints"] = static c => c.Middle.Extensions.Remove(Oids.BasicConstraints),
        ["an intermediate of version 1"] = static c => c.Middle.IsVersion1 = true,
        ["the root is no CA"] = static c => c.Root.SetCritical(Oids.BasicConstraints, new BasicConstraints(cA: false)),
        ["the intermediate may not sign"] = static c => c.Middle.SetCritical(Oids.KeyUsage, new KeyUsage(KeyUsage.DigitalSignature)),
        ["the root may not sign"] = static c => c.Root.SetCritical(Oids.KeyUsage, new KeyUsage(KeyUsage.DigitalSignature)),
        ["another policy is required"] = static c => RequirePolicy(c, ofCa: Unknown.Branch("1"), ofLeaf: Unknown),
        ["too long a path"] = static c => c.Root.SetCritical(Oids.BasicConstraints, new BasicConstraints(pathLenConstraint: 0)),
        ["a leaf for code"] = static c => SetUse(c.Leaf, KeyPurposeID.id_kp_codeSigning),
        ["an intermediate for code"] = static c => SetUse(c.Middle, KeyPurposeID.id_kp_codeSigning),
        ["a root for code"] = static c => SetUse(c.Root, KeyPurposeID.id_kp_codeSigning),
        ["a leaf's unknown critical extension"] = static c => c.Leaf.SetCritical(Unknown, DerNull.Instance),
        ["an intermediate's unknown critical extension"] = static c => c.Middle.SetCritical(Unknown, DerNull.Instance),
        ["a root's unknown critical extension"] = static c => c.Root.SetCritical(Unknown, DerNull.Instance),
        ["a name that is not permitted"] = static c => Constrain(c.Middle, Permit(Dns("tcd.test"))),
        ["only subdomains are permitted"] = static c => Constrain(c.Root, Permit(Dns(".a.etcd.test"))),
        ["an address that is not permitted"] = static c => Constrain(c.Root, Permit(Ip("10.0.0.0/8"))),
        ["a mailbox that is not permitted"] = static c => Constrain(c.Middle, Permit(Email("ME@mail.test"))),
        ["a URL that is not permitted"] = static c => Constrain(c.Middle, Permit(Url("other.test"))),
        ["a subject that is not permitted"] = static c => Constrain(c.Middle, Permit(new GeneralName(new X509Name("O=other")))),
        ["an excluded name"] = static c => Constrain(c.Root, Exclude(Dns("Etcd.test"))),
        ["a wildcard for an excluded name"] = static c =>
        {
            c.Leaf.Set(Oids.SubjectAlternativeName, new GeneralNames([Ip("127.0.0.1"), Dns("*.etcd.test")]));
            Constrain(c.Middle, Exclude(Dns("b.etcd.test")));
        },
        ["an excluded address"] = static c => Constrain(c.Middle, Exclude(Ip("127.0.0.0/8"))),
    };

    /// <summary>Go refuses these, but they are no danger, and netcd 0.4.0 accepted them.</summary>
    public static Dictionary<string, Action<ChainDraft>> Tolerated { get; } = new()
    {
        ["the issuer's name in another case"] = static c => c.Leaf.IssuerName = new X509Name($"CN=MIDDLE {c.Name}"),
        ["SHA-224"] = static c => c.Leaf.Hash = "SHA224",
        ["a permitted subject"] = static c => Constrain(c.Middle, Permit(new GeneralName(c.Leaf.Subject))),
    };

    private static GeneralName Email(string name) => new(GeneralName.Rfc822Name, name);

    private static GeneralName Url(string host) => new(GeneralName.UniformResourceIdentifier, host);

    private static CertificateDraft Expired(CertificateDraft ca) => ca.Copy(static copy => copy.Days = Past);

    private static CertificateDraft Namesake(CertificateDraft ca) => ca.Copy(static copy => copy.Key = NewKey("ECDSA", 256));

    private static void SetUse(CertificateDraft draft, KeyPurposeID use) => draft.Set(Oids.ExtendedKeyUsage, new DerSequence(use));

    private static void RequirePolicy(ChainDraft chain, DerObjectIdentifier ofCa, DerObjectIdentifier ofLeaf)
    {
        chain.Middle.SetCritical(Oids.PolicyConstraints, new DerSequence(new DerTaggedObject(isExplicit: false, 0, DerInteger.Zero)));
        chain.Middle.Set(Oids.CertificatePolicies, new DerSequence(new DerSequence(ofCa)));
        chain.Leaf.Set(Oids.CertificatePolicies, new DerSequence(new DerSequence(ofLeaf)));
    }

    private static void Constrain(CertificateDraft ca, DerSequence constraints) => ca.SetCritical(Oids.NameConstraints, constraints);
}
