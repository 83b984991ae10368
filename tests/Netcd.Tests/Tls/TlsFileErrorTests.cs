using System.Security.Cryptography;
using Netcd.Configuration;
using Netcd.TestKit.Certificates;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>An unusable certificate gets a message that names the flag, the file and the reason.</summary>
public sealed class TlsFileErrorTests : IDisposable
{
    private const string NoBlock = "the file has no PEM block: save it as UTF-8, and decode any Base64 or \\n first";

    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public void A_good_certificate_has_no_problem() => Assert.Empty(Problems(_tls.Good.CertFile, _tls.Good.KeyFile));

    [Theory]
    [InlineData("RSA PRIVATE KEY")]
    [InlineData("PRIVATE KEY")]
    public void An_RSA_key_may_be_PKCS1_or_PKCS8(string label)
    {
        var issued = _tls.Authority.Issue("rsa", new CertificateSpec { RsaBits = 2048 });
        using var key = RSA.Create();
        key.ImportFromPem(File.ReadAllText(issued.KeyFile));
        File.WriteAllText(
            issued.KeyFile, label == "PRIVATE KEY" ? key.ExportPkcs8PrivateKeyPem() : key.ExportRSAPrivateKeyPem());

        Assert.Empty(Problems(issued.CertFile, issued.KeyFile));
    }

    [Fact]
    public void An_ECDSA_key_may_come_with_its_parameters_as_openssl_writes_it()
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(_tls.Good.KeyFile));
        File.WriteAllText(
            _tls.Good.KeyFile,
            $"-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n{key.ExportECPrivateKeyPem()}\n");

        Assert.Empty(Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Fact]
    public void A_missing_file_is_reported()
    {
        var missing = _tls.Child("missing.pem");

        Assert.Equal(
            [$"--cert-file: open {missing}: no such file or directory (correct the path)"],
            Problems(missing, _tls.Good.KeyFile));
        Assert.Equal(
            [$"--key-file: open {missing}: no such file or directory (correct the path)"],
            Problems(_tls.Good.CertFile, missing));
        Assert.Equal(
            [$"--trusted-ca-file: open {missing}: no such file or directory (correct the path)"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile, "--trusted-ca-file", missing));
    }

    [Theory]
    [InlineData("http", true, true)]
    [InlineData("http", false, false)]
    [InlineData("https", true, false)]
    public void A_member_with_data_starts_without_files_that_no_port_needs(string scheme, bool hasData, bool starts)
    {
        string[] flags =
        [
            "--cert-file", _tls.Child("missing.pem"), "--key-file", _tls.Good.KeyFile,
            $"--listen-client-urls={scheme}://127.0.0.1:1", $"--advertise-client-urls={scheme}://127.0.0.1:1",
        ];

        var read = CommandLine.Read(flags, new Dictionary<string, string>(), memberExists: _ => hasData);

        Assert.Equal(starts, read is CommandLine.RunServer { Settings.ClientTls.HasFiles: false });
    }

    [Fact]
    public void A_directory_is_rejected_as_a_certificate() => Assert.Equal(
        [$"--cert-file: {_tls.Path}: is a directory (give a file in PEM form)"],
        Problems(_tls.Path, _tls.Good.KeyFile));

    [Fact]
    public void An_expired_certificate_is_reported_with_its_expiry_time()
    {
        var end = new DateTimeOffset(2025, 1, 2, 3, 4, 5, TimeSpan.Zero);
        var issued = _tls.Authority.Issue("old", new CertificateSpec { NotBefore = end.AddDays(-9), NotAfter = end });

        var problem = Assert.Single(DateProblems(issued.CertFile, issued.KeyFile));
        Assert.StartsWith(
            $"--cert-file: {issued.CertFile}: x509: certificate has expired or is not yet valid: current time ", problem);
        Assert.EndsWith(" is after 2025-01-02T03:04:05Z (renew the certificate)", problem);
    }

    [Fact]
    public void A_certificate_that_is_not_valid_yet_is_reported_with_its_start_time()
    {
        var begin = new DateTimeOffset(2090, 1, 2, 3, 4, 5, TimeSpan.Zero);
        var issued = _tls.Authority.Issue("early", new CertificateSpec { NotBefore = begin, NotAfter = begin.AddDays(9) });

        Assert.EndsWith(
            " is before 2090-01-02T03:04:05Z (set the clock of this machine, or wait until it is valid)",
            Assert.Single(DateProblems(issued.CertFile, issued.KeyFile)));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2048)]
    public void A_mismatched_key_is_reported(int? rsaBits)
    {
        var other = _tls.Authority.Issue("other", new CertificateSpec { RsaBits = rsaBits });

        Assert.Equal(
            [$"--key-file: {other.KeyFile}: tls: private key does not match public key (give the key that {_tls.Good.CertFile} was made "
                + $"for)"],
            Problems(_tls.Good.CertFile, other.KeyFile));
    }

    [Fact]
    public void A_weak_key_is_reported()
    {
        var issued = _tls.Authority.Issue("weak", new CertificateSpec { RsaBits = 768 });

        Assert.Equal(
            [$"--cert-file: {issued.CertFile}: its RSA key of 768 bits is too weak (make a key of 2048 bits or more, or an ECDSA key)"],
            Problems(issued.CertFile, issued.KeyFile));
    }

    [Fact]
    public void An_encrypted_key_is_reported_with_the_command_that_decrypts_it()
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(_tls.Good.KeyFile));
        var parameters = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 1000);
        File.WriteAllText(_tls.Good.KeyFile, key.ExportEncryptedPkcs8PrivateKeyPem("secret", parameters));

        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: the key is encrypted (decrypt it: openssl pkey -in {_tls.Good.KeyFile} -out <new file>)"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Fact]
    public void A_key_with_legacy_PEM_encryption_is_reported_the_same_way()
    {
        File.WriteAllText(
            _tls.Good.KeyFile,
            "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n"
                + "-----END EC PRIVATE KEY-----\n");

        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: the key is encrypted (decrypt it: openssl pkey -in {_tls.Good.KeyFile} -out <new file>)"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Theory]
    [InlineData("", "tls: failed to find any PEM data in certificate input (the file is empty: write the certificate to it)")]
    [InlineData("no PEM", $"tls: failed to find any PEM data in certificate input ({NoBlock})")]
    [InlineData(
        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
        "x509: malformed certificate (give certificates in PEM form; is the file complete?)")]
    public void A_file_without_a_certificate_is_reported(string text, string reason)
    {
        File.WriteAllText(_tls.Good.CertFile, text);

        Assert.Equal([$"--cert-file: {_tls.Good.CertFile}: {reason}"], Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Fact]
    public void A_truncated_chain_or_bundle_is_reported()
    {
        var half = _tls.Authority.Pem[..(_tls.Authority.Pem.Length / 2)];
        var bundle = _tls.Child("bundle.pem");
        File.WriteAllText(bundle, _tls.Authority.Pem + half);

        Assert.Equal(
            [$"--trusted-ca-file: {bundle}: x509: malformed certificate (give certificates in PEM form; is the file complete?)"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile, "--trusted-ca-file", bundle));

        File.AppendAllText(_tls.Good.CertFile, half);
        Assert.Equal(
            [$"--cert-file: {_tls.Good.CertFile}: x509: malformed certificate (give certificates in PEM form; is the file complete?)"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Theory]
    [InlineData(
        "no PEM",
        $"tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input ({NoBlock})")]
    [InlineData(
        "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n",
        "tls: failed to parse private key (give an RSA or ECDSA key; the certificate has one of ECC)")]
    public void A_file_without_a_key_is_reported(string text, string reason)
    {
        File.WriteAllText(_tls.Good.KeyFile, text);

        Assert.Equal([$"--key-file: {_tls.Good.KeyFile}: {reason}"], Problems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    [Theory]
    [InlineData("", "the file is empty: write the list to it")]
    [InlineData("nothing", NoBlock)]
    public void A_malformed_CRL_is_reported(string text, string advice)
    {
        var file = _tls.Child("x.crl");
        File.WriteAllText(file, text);

        Assert.Equal(
            [$"--client-crl-file: {file}: x509: malformed certificate revocation list ({advice})"],
            Problems(_tls.Good.CertFile, _tls.Good.KeyFile, "--client-crl-file", file));
    }

    [Fact]
    public void An_expired_CA_is_reported_unless_a_valid_one_is_also_present()
    {
        var expired = File.ReadAllText(_tls.Authority.Issue("old-ca", new CertificateSpec
        {
            CommonName = "ca",
            NotBefore = DateTimeOffset.UtcNow.AddDays(-9),
            NotAfter = DateTimeOffset.UtcNow.AddDays(-8),
        }).CertFile);
        var trusted = _tls.Child("trusted.pem");
        File.WriteAllText(trusted, expired);
        var problem = Assert.Single(DateProblems(_tls.Good.CertFile, _tls.Good.KeyFile, "--trusted-ca-file", trusted));
        Assert.StartsWith($"--trusted-ca-file: {trusted}: x509: certificate has expired or is not yet valid: current time ", problem);
        Assert.EndsWith(" (renew the certificate)", problem);

        File.WriteAllText(trusted, expired + _tls.Authority.Pem);
        Assert.Empty(DateProblems(_tls.Good.CertFile, _tls.Good.KeyFile, "--trusted-ca-file", trusted));

        File.AppendAllText(_tls.Good.CertFile, expired);
        problem = Assert.Single(DateProblems(_tls.Good.CertFile, _tls.Good.KeyFile));
        Assert.EndsWith(": the CA certificate in its chain (renew the certificate)", problem);
        Assert.Empty(DateProblems(_tls.Good.CertFile, _tls.Good.KeyFile, "--trusted-ca-file", trusted));

        File.AppendAllText(_tls.Good.CertFile, _tls.Authority.Pem);
        Assert.Empty(DateProblems(_tls.Good.CertFile, _tls.Good.KeyFile));
    }

    /// <summary>These are logged, and stop no start.</summary>
    private static string[] DateProblems(string certFile, string keyFile, params string[] more)
    {
        Assert.Empty(Problems(certFile, keyFile, more));
        var settings = TestSettings.FromFlags(["--cert-file", certFile, "--key-file", keyFile, .. more]).ClientTls;
        return [.. TlsLoader.Load(settings, DateTimeOffset.UtcNow).FindDateProblems(DateTimeOffset.UtcNow)];
    }

    private static string[] Problems(string certFile, string keyFile, params string[] more) =>
        [.. TlsSettingsValidator.Problems(
            TestSettings.FromFlags(["--cert-file", certFile, "--key-file", keyFile, .. more]), DateTimeOffset.UtcNow)];
}
