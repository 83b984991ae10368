using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.X509;

namespace Netcd.Tests.Tls.Chains;

/// <summary>A leaf for servers and clients, the intermediate that it sends, and a trusted root.</summary>
internal sealed class ChainDraft
{
    public ChainDraft(string name)
    {
        Name = name;
        Root = CertificateDraft.NewCa($"root {name}", issuer: null);
        Middle = CertificateDraft.NewCa($"middle {name}", Root);
        Leaf = new CertificateDraft($"leaf {name}") { Issuer = Middle };
        Leaf.Set(X509Extensions.ExtendedKeyUsage, new ExtendedKeyUsage(KeyPurposeID.id_kp_serverAuth, KeyPurposeID.id_kp_clientAuth));
        Leaf.Set(X509Extensions.SubjectAlternativeName, new GeneralNames(
        [
            Ip("127.0.0.1"), Dns("a.etcd.test"), new(GeneralName.Rfc822Name, "me@mail.test"),
            new(GeneralName.UniformResourceIdentifier, "spiffe://mesh.test/etcd"),
        ]));
        (Sent, Trusted) = ([Middle], [Root]);
    }

    public string Name { get; }

    public CertificateDraft Leaf { get; }

    public CertificateDraft Middle { get; }

    public CertificateDraft Root { get; }

    public List<CertificateDraft> Sent { get; set; }

    public List<CertificateDraft> Trusted { get; set; }

    public static GeneralName Dns(string name) => new(GeneralName.DnsName, name);

    public static GeneralName Ip(string address) => new(GeneralName.IPAddress, address);

    public static DerSequence Permit(params GeneralName[] names) => Constrain(tag: 0, names);

    public static DerSequence Exclude(params GeneralName[] names) => Constrain(tag: 1, names);

    private static DerSequence Constrain(int tag, GeneralName[] names) => new(new DerTaggedObject(
        isExplicit: false, tag, new DerSequence(Array.ConvertAll<GeneralName, Asn1Encodable>(names, name => new DerSequence(name)))));
}
