using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource.X509;
using Netcd.Tests.Tls.Chains;
using Org.BouncyCastle.Asn1.X509;

namespace Netcd.Tests.Tls;

public sealed class CertificateNamesTests
{
    [Theory]
    [InlineData("301a3118300a06035504030c03616e6e300a060355040a0c036f7267", "ann")] // CN=ann+O=org
    [InlineData("301a3118300a06035504030c03616e6e300a06035504030c03626f62", "bob")] // CN=ann+CN=bob
    [InlineData("301a3118300a060355040a0c036f7267300a060355040b0c036f7267", null)] // O=org+OU=org
    [InlineData("300e310c300a060355040313032a2e26", "*.&")] // A PrintableString.
    [InlineData("300c310a300806035504031401e9", "é")] // A T61String.
    [InlineData("300f310d300b06035504031e0400610000", "a")] // A BMPString with a terminator.
    public void The_last_common_name_counts_wherever_it_stands(string subject, string? expected)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(new X500DistinguishedName(Convert.FromHexString(subject)), key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));

        Assert.Equal(expected, CertificateNames.CommonNameOf(certificate));
    }

    [Theory]
    [InlineData("127.0.0.1", false, false, true)]
    [InlineData("host.test", false, false, true)]
    [InlineData("127.0.0.1", true, false, false)]
    [InlineData("host.test", true, false, false)]
    [InlineData("127.0.0.1", false, true, false)]
    [InlineData("host.test", false, true, false)]
    public void A_common_name_stands_for_a_host_only_without_SANs_and_within_constraints(
        string host, bool hasSan, bool isConstrained, bool isValid)
    {
        var ca = CertificateDraft.NewCa("ca", issuer: null);
        var leaf = new CertificateDraft(host) { Issuer = ca };
        if (hasSan)
        {
            leaf.Set(X509Extensions.SubjectAlternativeName, new GeneralNames(ChainDraft.Ip("10.0.0.1")));
        }

        if (isConstrained)
        {
            ca.Set(X509Extensions.NameConstraints, ChainDraft.Permit(ChainDraft.Ip("10.0.0.0/8"), ChainDraft.Dns("other.test")));
        }

        var trusted = TrustedCas.OfServers([X509Certificate2.CreateFromPem(ca.Pem)]);
        Assert.Equal(isValid, trusted.FindServerProblem(host, X509Certificate2.CreateFromPem(leaf.Pem), chain: null) is null);
    }
}
