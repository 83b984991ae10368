using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Api.V3.Auth;
using Netcd.Configuration;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Tests the key files of <c>--auth-token</c>.</summary>
public sealed class JwtKeyLoaderTests : IDisposable
{
    private static readonly Dictionary<string, string> Files = CreateFiles();

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("RS256", "rsa-pkcs1", "rsa-public")]
    [InlineData("PS512", "rsa-pkcs8", "rsa-public-pkcs1")]
    [InlineData("RS512", "rsa-pkcs8", "rsa-certificate")]
    [InlineData("RS256", "rsa-pkcs1", "")]
    [InlineData("RS256", "", "rsa-certificate")]
    [InlineData("ES256", "ec-with-parameters", "ec-public")]
    [InlineData("ES256", "ec-pkcs8", "")]
    [InlineData("ES256", "", "ec-public")]
    [InlineData("HS256", "rsa-pkcs1", "")]
    [InlineData("EdDSA", "ed25519", "ed25519-public")]
    [InlineData("EdDSA", "", "ed25519-public")]
    public void A_key_is_read_in_each_form(string algorithm, string privateKey, string publicKey) =>
        Assert.Equal(privateKey.Length > 0, JwtKeyLoader.Load("--auth-token", Settings(algorithm, privateKey, publicKey)).CanSign);

    [Theory]
    [InlineData("RS256", "absent", "", "priv-key: open .*absent: no such file")]
    [InlineData("RS256", "ec-pkcs8", "", "priv-key: .*RS256 cannot use its ECDSA key of 256 bits")]
    [InlineData("ES384", "", "ec-public", "pub-key: .*give an ECDSA key on P-384")]
    [InlineData("RS256", "rsa-pkcs1", "ec-public", "pub-key: .*keys don't match")]
    [InlineData("RS256", "rsa-public", "", "priv-key: .*it holds a public key and no key")]
    [InlineData("RS256", "rsa-encrypted", "", "priv-key: .*the key is encrypted")]
    [InlineData("RS256", "", "rsa-pkcs8", "pub-key: .*it holds no RSA or ECDSA public key")]
    [InlineData("HS256", "empty", "", "priv-key: .*the file is empty")]
    [InlineData("HS256", "rsa-public", "", "priv-key: .*anybody could sign tokens")]
    [InlineData("EdDSA", "ec-pkcs8", "", "priv-key: .*it holds no Ed25519 key")]
    [InlineData("EdDSA", "", "ec-public", "pub-key: .*it holds no Ed25519 public key")]
    public void A_wrong_file_is_explained(string algorithm, string privateKey, string publicKey, string pattern) => Assert.Matches(
        $"^--auth-token {pattern}",
        Assert.Throws<TlsFileException>(() => JwtKeyLoader.Load("--auth-token", Settings(algorithm, privateKey, publicKey))).Message);

    [Fact]
    public void A_fingerprint_tells_secrets_apart_unless_they_could_be_guessed()
    {
        Assert.Equal("8b3a", new JwtKey("HS256", new byte[32]).ComputeFingerprint());
        Assert.NotEqual("8b3a", new JwtKey("HS256", [.. new byte[32], (byte)'\n']).ComputeFingerprint());
        Assert.Null(new JwtKey("HS256", "secret"u8.ToArray()).ComputeFingerprint());
    }

    [Fact]
    public void A_key_that_is_too_short_is_named_with_its_length()
    {
        using var rsa = RSA.Create(1024);

        Assert.StartsWith("the secret has 63 of the 64 bytes", new JwtKey("HS512", new byte[63]).FindWeakness(), StringComparison.Ordinal);
        Assert.StartsWith("the RSA key has 1024 bits", new JwtKey("RS256", rsa, canSign: true).FindWeakness(), StringComparison.Ordinal);
        Assert.Null(new JwtKey("HS256", new byte[32]).FindWeakness());
    }

    /// <summary>The example of RFC 8037, A.4.</summary>
    [Fact]
    public void An_EdDSA_signature_is_the_published_one()
    {
        var signed = "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc"u8.ToArray();
        var verifier = JwtKeyLoader.Load("--auth-token", Settings("EdDSA", privateKey: "", "ed25519-public"));

        var signature = JwtKeyLoader.Load("--auth-token", Settings("EdDSA", "ed25519", publicKey: "")).Sign(signed);

        Assert.Equal(
            "hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg", Base64Url.EncodeToString(signature));
        Assert.True(verifier.Verify(signed, signature));
        Assert.False(verifier.Verify(signed[1..], signature) || verifier.Verify(signed, signature[1..]));
    }

    private static Dictionary<string, string> CreateFiles()
    {
        using var rsa = RSA.Create(2048);
        using var ec = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=jwt", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1)); // As in etcd, its expiry does not matter.
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, iterationCount: 1);
        return new()
        {
            ["empty"] = "",
            ["ed25519"] = PemEncoding.WriteString("PRIVATE KEY", Convert.FromHexString(
                "302e020100300506032b6570042204209d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60")),
            ["ed25519-public"] = PemEncoding.WriteString("PUBLIC KEY", Convert.FromHexString(
                "302a300506032b6570032100d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a")),
            ["rsa-pkcs1"] = rsa.ExportRSAPrivateKeyPem(),
            ["rsa-pkcs8"] = rsa.ExportPkcs8PrivateKeyPem(),
            ["rsa-encrypted"] = rsa.ExportEncryptedPkcs8PrivateKeyPem("password", encryption),
            ["rsa-public"] = rsa.ExportSubjectPublicKeyInfoPem(),
            ["rsa-public-pkcs1"] = rsa.ExportRSAPublicKeyPem(),
            ["rsa-certificate"] = certificate.ExportCertificatePem(),
            ["ec-pkcs8"] = ec.ExportPkcs8PrivateKeyPem(),
            ["ec-public"] = ec.ExportSubjectPublicKeyInfoPem(),
            ["ec-with-parameters"] =
                $"-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n{ec.ExportECPrivateKeyPem()}",
        };
    }

    private JwtSettings Settings(string algorithm, string privateKey, string publicKey) =>
        new(algorithm, Write(publicKey), Write(privateKey), Ttl: null);

    private string Write(string name)
    {
        if (Files.TryGetValue(name, out var content))
        {
            File.WriteAllText(_directory.Child(name), content);
        }

        return name.Length == 0 ? "" : _directory.Child(name);
    }
}
