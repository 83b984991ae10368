using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Configuration;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls.Chains;
using Netcd.Tls;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Security;

namespace Netcd.Tests.Tls;

/// <summary>Tests certificates, keys and CRLs in the formats in which people, editors and other programs save them.</summary>
public sealed class SavedFileTests : IDisposable
{
    private const string Pkcs12Advice = "it is a PKCS#12 file (convert it: openssl pkcs12 -in FILE -nodes -out <new file>)";

    private readonly CertificateFolder _tls = new();

    /// <summary>The ways in which a text file may be saved.</summary>
    public static TheoryData<string> Forms =>
        ["bom", "utf16", "utf16be", "utf32", "crlf", "cr", "remarks", "latin1 remarks", "indented", "one line"];

    public void Dispose() => _tls.Dispose();

    [Theory, MemberData(nameof(Forms))]
    public void A_valid_key_pair_and_its_CA_are_read_in_any_saved_form(string form)
    {
        foreach (var file in new[] { _tls.Good.CertFile, _tls.Good.KeyFile, _tls.Authority.File })
        {
            File.WriteAllBytes(file, Encode(File.ReadAllText(file), form));
        }

        Assert.Empty(Problems("--trusted-ca-file", _tls.Authority.File));
    }

    [Theory]
    [InlineData("zB==", "CC")]
    [InlineData("zB =\r\n= ", "CC")]
    [InlineData("zMx=", "CCCC")]
    public void The_unused_bits_of_a_block_are_ignored(string base64, string bytes)
    {
        var blocks = PemBlock.Read(Encoding.ASCII.GetBytes($"-----BEGIN X-----\n{base64}\n-----END X-----\n"));

        Assert.Equal(bytes, Convert.ToHexString(Assert.Single(blocks).Data!));
    }

    [Theory]
    [InlineData("utf16 without a mark")]
    [InlineData("escaped")]
    [InlineData("base64")]
    public void A_file_that_is_still_encoded_is_refused_with_the_cause(string form)
    {
        foreach (var file in new[] { _tls.Good.KeyFile, _tls.Authority.File })
        {
            var saved = File.ReadAllText(file);
            File.WriteAllBytes(file, Encode(saved, form));

            Assert.EndsWith(
                @"(the file has no PEM block: save it as UTF-8, and decode any Base64 or \n first)",
                Assert.Single(Problems("--trusted-ca-file", _tls.Authority.File)), StringComparison.Ordinal);

            File.WriteAllText(file, saved);
        }
    }

    [Theory]
    [InlineData("#OTHER\nGOOD")]
    [InlineData("GOOD\n  # OTHER")]
    [InlineData("# As JSON: \"-----BEGIN CERTIFICATE-----\\nAAAA\\n-----END CERTIFICATE-----\"\nGOOD")]
    [InlineData("-----BEGIN X-----END X-----\nGOOD")]
    public void A_CA_in_a_comment_is_not_trusted_and_no_remark_is_an_error(string layout)
    {
        var (good, other) = (File.ReadAllText(_tls.Authority.File), File.ReadAllText(_tls.UntrustedAuthority.File));
        var text = string.Join(good, layout.Split("GOOD").Select(part => part.Replace("OTHER", other, StringComparison.Ordinal)));
        File.WriteAllText(_tls.Child("bundle.pem"), text);

        var trusted = CertificateFile.Read("--trusted-ca-file", _tls.Child("bundle.pem"));

        Assert.Equal(X509Certificate2.CreateFromPem(good).Thumbprint, Assert.Single(trusted).Thumbprint);
    }

    [Theory]
    [InlineData("ECDSA PRIVATE KEY")]
    [InlineData("ANY PRIVATE KEY")]
    public void A_key_is_read_under_any_label_that_Go_takes(string label)
    {
        var text = File.ReadAllText(_tls.Good.KeyFile);
        File.WriteAllText(_tls.Good.KeyFile, text.Replace(text[PemEncoding.Find(text).Label], label, StringComparison.Ordinal));

        Assert.Empty(Problems("--trusted-ca-file", _tls.Authority.File));
    }

    [Fact]
    public void DER_files_are_also_read()
    {
        foreach (var file in new[] { _tls.Good.CertFile, _tls.Good.KeyFile, _tls.Authority.File })
        {
            var text = File.ReadAllText(file);
            File.WriteAllBytes(file, Convert.FromBase64String(text[PemEncoding.Find(text).Base64Data]));
        }

        Assert.Empty(Problems("--trusted-ca-file", _tls.Authority.File));
    }

    /// <summary>These keys have less than 128 bytes, so their length is written in one byte.</summary>
    [Theory]
    [Trait("Tier", "Integration")]
    [InlineData("ec -pkeyopt ec_paramgen_curve:P-256")]
    [InlineData("ed25519")]
    public void A_short_key_is_read_as_DER(string kind)
    {
        var (openssl, pem) = (Installed.Find("openssl"), _tls.Child("key.pem"));
        ChildProcess.Succeed(openssl, $"req -x509 -newkey {kind} -nodes -subj /CN=me -keyout {pem} -out {_tls.Good.CertFile}".Split(' '));
        ChildProcess.Succeed(openssl, "pkey", "-in", pem, "-outform", "der", "-out", _tls.Good.KeyFile);

        Assert.Empty(Problems());
    }

    /// <summary><c>eng/checks/old-linux/run.sh</c> serves with such a key, where this system's OpenSSL cannot.</summary>
    [Fact]
    public void An_ML_DSA_key_and_signature_work_where_OpenSSL_has_them_and_otherwise_the_error_says_so()
    {
        var generator = new MLDsaKeyPairGenerator();
        generator.Init(new MLDsaKeyGenerationParameters(new SecureRandom(), MLDsaParameters.ml_dsa_65));
        var own = new CertificateDraft("me") { Key = generator.GenerateKeyPair() };
        using var certificate = X509Certificate2.CreateFromPem(own.Pem);
        using var other = X509Certificate2.CreateFromPem(new CertificateDraft("me") { Key = generator.GenerateKeyPair() }.Pem);
        File.WriteAllText(_tls.Good.CertFile, own.Pem);
        File.WriteAllText(_tls.Good.KeyFile, own.KeyPem);

        Assert.Matches(TlsTrial.HasMLDsa ? "^$" : "ML-DSA key, which needs Linux with OpenSSL 3.5", string.Concat(Problems()));
        Assert.Equal(MLDsa.IsSupported, CertificateSignature.IsBy(certificate, certificate, ed25519: null));
        Assert.False(CertificateSignature.IsBy(certificate, other, ed25519: null));
        File.WriteAllText(_tls.Good.CertFile, other.ExportCertificatePem());
        Assert.Matches(TlsTrial.HasMLDsa ? "does not match" : "OpenSSL 3.5", Assert.Single(Problems()));
    }

    [Fact]
    public void One_file_may_hold_everything_in_any_order()
    {
        var both = _tls.Child("both.pem");
        var other = _tls.Authority.Issue("other");
        File.WriteAllText(both, string.Concat(
            File.ReadAllText(other.KeyFile), File.ReadAllText(_tls.Good.KeyFile), _tls.Authority.Pem,
            File.ReadAllText(_tls.Good.CertFile)));

        var pair = KeyPair.Load("--cert-file", both, "--key-file", both, DateTimeOffset.UtcNow);

        Assert.Equal("CN=good", pair.Certificate.Subject);
        Assert.True(pair.Certificate.HasPrivateKey);
        Assert.Equal(["CN=ca"], pair.Intermediates.Select(one => one.Subject));
    }

    [Fact]
    public void A_renewed_certificate_appended_after_the_expired_one_is_used()
    {
        var renewed = File.ReadAllText(_tls.Good.CertFile);
        var old = _tls.Authority.Issue("old", new CertificateSpec
        {
            NotBefore = DateTimeOffset.UtcNow.AddDays(-9),
            NotAfter = DateTimeOffset.UtcNow.AddDays(-1),
        });
        File.WriteAllText(_tls.Good.CertFile, File.ReadAllText(old.CertFile) + renewed);
        File.AppendAllText(_tls.Good.KeyFile, File.ReadAllText(old.KeyFile));

        Assert.Empty(Problems());
    }

    [Fact]
    public void A_comment_about_encryption_does_not_mark_a_key_as_encrypted()
    {
        File.WriteAllText(_tls.Good.KeyFile, "# NOT ENCRYPTED, keep it safe\n" + File.ReadAllText(_tls.Good.KeyFile));

        Assert.Empty(Problems());
    }

    [Fact]
    public void A_truncated_key_is_reported()
    {
        File.WriteAllText(_tls.Good.KeyFile, File.ReadAllText(_tls.Good.KeyFile)[..90]);

        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: tls: failed to parse private key (the key is broken or cut off: copy the whole file "
                + $"again)"],
            Problems());
    }

    [Fact]
    public void A_PKCS12_file_is_reported_with_the_command_that_converts_it()
    {
        using var pair = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile);
        var keyPem = File.ReadAllText(_tls.Good.KeyFile);
        File.WriteAllBytes(_tls.Good.KeyFile, pair.Export(X509ContentType.Pkcs12, "secret"));
        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: {Pkcs12Advice.Replace("FILE", _tls.Good.KeyFile, StringComparison.Ordinal)}"], Problems());

        File.Move(_tls.Good.KeyFile, _tls.Good.CertFile, overwrite: true);
        File.WriteAllText(_tls.Good.KeyFile, keyPem);
        Assert.Equal(
            [$"--cert-file: {_tls.Good.CertFile}: {Pkcs12Advice.Replace("FILE", _tls.Good.CertFile, StringComparison.Ordinal)}"],
            Problems());
    }

    [Fact]
    public void Swapped_files_are_reported() => Assert.Equal(
        [$"--cert-file: {_tls.Good.KeyFile}: it holds a key and no certificate (are the files of two flags swapped?)"],
        TlsSettingsValidator.Problems(
            TestSettings.FromFlags("--cert-file", _tls.Good.KeyFile, "--key-file", _tls.Good.CertFile), DateTimeOffset.UtcNow));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_CRL_in_a_file_is_read(bool isPem)
    {
        var (first, second) = (_tls.Authority.Issue("first"), _tls.Authority.Issue("second"));
        var file = _tls.Child("both.crl");
        using (var both = File.Create(file))
        {
            foreach (var issued in new[] { first, second })
            {
                var list = File.ReadAllBytes(_tls.Authority.Revoke(issued));
                both.Write(isPem ? Encoding.ASCII.GetBytes("a remark\r\n" + PemEncoding.WriteString("X509 CRL", list) + "\r\n") : list);
            }
        }

        Assert.Equal(
            new[] { first, second }.Select(SerialOf).Order(),
            RevokedSerials.Read("--client-crl-file", file).Select(static serial => serial.Key).Order());
    }

    [Fact]
    public void A_truncated_CRL_is_reported()
    {
        var file = _tls.Child("half.crl");
        var list = PemEncoding.WriteString("X509 CRL", File.ReadAllBytes(_tls.Authority.Revoke(_tls.Good)));
        File.WriteAllText(file, list + "\n" + list[..80]);

        Assert.Equal(
            $"--f: {file}: x509: malformed certificate revocation list (give lists in PEM or DER form; is the file complete?)",
            Assert.Throws<TlsFileException>(() => RevokedSerials.Read("--f", file)).Message);
    }

    [Fact]
    public async Task A_named_pipe_is_read_once_and_cached()
    {
        var pipe = await PipeAsync();
        var pem = _tls.Authority.Pem;
        var writing = Task.Run(() => File.WriteAllText(pipe, pem)); // Opening it blocks until there is a reader.

        Assert.Empty(Problems("--trusted-ca-file", pipe)); // The pipe is written only once.
        await writing;
        Assert.Empty(Problems("--trusted-ca-file", pipe));
        Assert.Equal(pem, Encoding.ASCII.GetString(TlsFile.Read("--f", pipe)));
    }

    [Fact]
    public async Task A_pipe_without_a_writer_is_reported()
    {
        var pipe = await PipeAsync();

        Assert.Equal(
            $"--f: {pipe}: the writer of this pipe did not finish within 0 s (start what writes to it, or give a file)",
            Assert.Throws<TlsFileException>(() => TlsFile.Read("--f", pipe, TimeSpan.Zero)).Message);
        await File.WriteAllTextAsync(pipe, ""); // Releases the thread that is blocked on the pipe.
    }

    private static BigInteger SerialOf(IssuedCertificate issued)
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(issued.CertFile);
        return CertificateChecks.SerialOf(certificate);
    }

    private static byte[] Encode(string text, string form) => form switch
    {
        "bom" => [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)],
        "utf16" => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)],
        "utf16be" => [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(text)],
        "utf16 without a mark" => Encoding.Unicode.GetBytes(text),
        "utf32" => [.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(text)],
        "crlf" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n")),
        "cr" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r")),
        "remarks" => Encoding.UTF8.GetBytes($"Für Server 1, with -----BEGIN CERTIFICATE----- below:\n{text}and after\n"),
        "latin1 remarks" => Encoding.Latin1.GetBytes($"Für Server 1:\n{text}"),
        "indented" => Encoding.UTF8.GetBytes("    " + text.ReplaceLineEndings("\n    ")),
        "one line" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings(" ")),
        "escaped" => Encoding.UTF8.GetBytes($"\"{text.ReplaceLineEndings("\\n")}\""),
        "base64" => Encoding.UTF8.GetBytes(Convert.ToBase64String(Encoding.UTF8.GetBytes(text), Base64FormattingOptions.InsertLineBreaks)),
        _ => throw new ArgumentOutOfRangeException(nameof(form), form, message: null),
    };

    private async Task<string> PipeAsync()
    {
        var pipe = _tls.Child("pipe");
        Assert.Equal(0, (await ChildProcess.RunAsync(Installed.Find("mkfifo"), [pipe], new Dictionary<string, string>())).Status);
        return pipe;
    }

    private string[] Problems(params string[] more) => [.. TlsSettingsValidator.Problems(
        TestSettings.FromFlags(["--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, .. more]), DateTimeOffset.UtcNow)];
}
