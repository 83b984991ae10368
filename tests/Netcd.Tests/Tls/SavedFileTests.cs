using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Certificates, keys and lists as people, editors and other programs save them.</summary>
public sealed class SavedFileTests : IDisposable
{
    private const string Pkcs12Advice = "it is a PKCS#12 file (convert it: openssl pkcs12 -in FILE -nodes -out <new file>)";

    private readonly CertificateFolder _tls = new();

    /// <summary>Ways to save a text.</summary>
    public static TheoryData<string> Forms =>
        ["bom", "utf16", "utf16be", "utf16 without a mark", "utf32", "crlf", "cr", "remarks", "indented", "one line", "escaped", "base64"];

    public void Dispose() => _tls.Dispose();

    [Theory, MemberData(nameof(Forms))]
    public void A_good_pair_and_its_authority_are_read_however_they_were_saved(string form)
    {
        foreach (var file in new[] { _tls.Good.CertFile, _tls.Good.KeyFile, _tls.Authority.File })
        {
            File.WriteAllBytes(file, Saved(File.ReadAllText(file), form));
        }

        Assert.Empty(Problems("--trusted-ca-file", _tls.Authority.File));
    }

    [Fact]
    public void The_binary_form_is_read_too()
    {
        foreach (var file in new[] { _tls.Good.CertFile, _tls.Good.KeyFile, _tls.Authority.File })
        {
            var text = File.ReadAllText(file);
            File.WriteAllBytes(file, Convert.FromBase64String(text[PemEncoding.Find(text).Base64Data]));
        }

        Assert.Empty(Problems("--trusted-ca-file", _tls.Authority.File));
    }

    [Fact]
    public void One_file_may_hold_everything_in_any_order()
    {
        var both = _tls.Child("both.pem");
        var other = _tls.Authority.Issue("other");
        File.WriteAllText(both, string.Concat(
            File.ReadAllText(other.KeyFile), File.ReadAllText(_tls.Good.KeyFile), _tls.Authority.Pem, File.ReadAllText(_tls.Good.CertFile)));

        var pair = KeyPair.Load("--cert-file", both, "--key-file", both, DateTimeOffset.UtcNow);

        Assert.Equal("CN=good", pair.Certificate.Subject);
        Assert.True(pair.Certificate.HasPrivateKey);
        Assert.Equal(["CN=ca"], pair.Intermediates.Select(one => one.Subject));
    }

    [Fact]
    public void A_renewed_certificate_behind_the_expired_one_is_taken()
    {
        var renewed = File.ReadAllText(_tls.Good.CertFile);
        var old = _tls.Authority.Issue("old", new CertificateWishes
        {
            NotBefore = DateTimeOffset.UtcNow.AddDays(-9),
            NotAfter = DateTimeOffset.UtcNow.AddDays(-1),
        });
        File.WriteAllText(_tls.Good.CertFile, File.ReadAllText(old.CertFile) + renewed);
        File.AppendAllText(_tls.Good.KeyFile, File.ReadAllText(old.KeyFile));

        Assert.Empty(Problems());
    }

    [Fact]
    public void A_remark_about_encryption_is_no_encryption()
    {
        File.WriteAllText(_tls.Good.KeyFile, "# NOT ENCRYPTED, keep it safe\n" + File.ReadAllText(_tls.Good.KeyFile));

        Assert.Empty(Problems());
    }

    [Fact]
    public void A_key_that_is_cut_off_is_told()
    {
        File.WriteAllText(_tls.Good.KeyFile, File.ReadAllText(_tls.Good.KeyFile)[..90]);

        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: tls: failed to parse private key (the key is broken or cut off: copy the whole file again)"],
            Problems());
    }

    [Fact]
    public void A_PKCS12_file_is_told_with_the_command_that_converts_it()
    {
        using var pair = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile);
        var keyPem = File.ReadAllText(_tls.Good.KeyFile);
        File.WriteAllBytes(_tls.Good.KeyFile, pair.Export(X509ContentType.Pkcs12, "secret"));
        Assert.Equal(
            [$"--key-file: {_tls.Good.KeyFile}: {Pkcs12Advice.Replace("FILE", _tls.Good.KeyFile, StringComparison.Ordinal)}"], Problems());

        File.Move(_tls.Good.KeyFile, _tls.Good.CertFile, overwrite: true);
        File.WriteAllText(_tls.Good.KeyFile, keyPem);
        Assert.Equal(
            [$"--cert-file: {_tls.Good.CertFile}: {Pkcs12Advice.Replace("FILE", _tls.Good.CertFile, StringComparison.Ordinal)}"], Problems());
    }

    [Fact]
    public void Swapped_files_are_told() => Assert.Equal(
        [$"--cert-file: {_tls.Good.KeyFile}: it holds a key and no certificate (are the files of two flags swapped?)"],
        TlsCheck.Problems(
            TlsSettingsOf.Flags("--cert-file", _tls.Good.KeyFile, "--key-file", _tls.Good.CertFile), DateTimeOffset.UtcNow));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_list_of_revoked_certificates_in_a_file_counts(bool isText)
    {
        var (first, second) = (_tls.Authority.Issue("first"), _tls.Authority.Issue("second"));
        var file = _tls.Child("both.crl");
        using (var both = File.Create(file))
        {
            foreach (var issued in new[] { first, second })
            {
                var list = File.ReadAllBytes(_tls.Authority.Revoke(issued));
                both.Write(isText ? Encoding.ASCII.GetBytes("a remark\r\n" + PemEncoding.WriteString("X509 CRL", list) + "\r\n") : list);
            }
        }

        Assert.Equal(
            new[] { first, second }.Select(SerialOf).Order(), RevokedSerials.Read("--client-crl-file", file).Order());
    }

    [Fact]
    public void Half_a_list_is_told()
    {
        var file = _tls.Child("half.crl");
        var list = PemEncoding.WriteString("X509 CRL", File.ReadAllBytes(_tls.Authority.Revoke(_tls.Good)));
        File.WriteAllText(file, list + "\n" + list[..80]);

        Assert.Equal(
            $"--f: {file}: x509: malformed certificate revocation list (give lists in PEM or DER form; is the file complete?)",
            Assert.Throws<TlsFileException>(() => RevokedSerials.Read("--f", file)).Message);
    }

    [Fact]
    public async Task What_comes_through_a_pipe_is_read_once_and_kept()
    {
        var pipe = await PipeAsync();
        var pem = _tls.Authority.Pem;
        var writing = Task.Run(() => File.WriteAllText(pipe, pem)); // Opening it waits for the reader.

        Assert.Empty(Problems("--trusted-ca-file", pipe)); // Nobody writes to it again.
        await writing;
        Assert.Empty(Problems("--trusted-ca-file", pipe));
        Assert.Equal(pem, Encoding.ASCII.GetString(TlsFile.Read("--f", pipe)));
    }

    [Fact]
    public async Task A_pipe_that_nobody_writes_to_is_told()
    {
        var pipe = await PipeAsync();

        Assert.Equal(
            $"--f: {pipe}: nobody has written all of it to this pipe within 0 s (start what writes to it, or give a file)",
            Assert.Throws<TlsFileException>(() => TlsFile.Read("--f", pipe, TimeSpan.Zero)).Message);
        await File.WriteAllTextAsync(pipe, ""); // Lets the thread go that waits for it.
    }

    private static BigInteger SerialOf(IssuedCertificate issued)
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(issued.CertFile);
        return CertificateChecks.SerialOf(certificate);
    }

    private static byte[] Saved(string text, string form) => form switch
    {
        "bom" => [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)],
        "utf16" => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)],
        "utf16be" => [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(text)],
        "utf16 without a mark" => Encoding.Unicode.GetBytes(text),
        "utf32" => [.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(text)],
        "crlf" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n")),
        "cr" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r")),
        "remarks" => Encoding.UTF8.GetBytes($"Für Server 1, with -----BEGIN CERTIFICATE----- below:\n{text}and after\n"),
        "indented" => Encoding.UTF8.GetBytes("    " + text.ReplaceLineEndings("\n    ")),
        "one line" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings(" ")),
        "escaped" => Encoding.UTF8.GetBytes($"\"{text.ReplaceLineEndings("\\n")}\""),
        "base64" => Encoding.UTF8.GetBytes(Convert.ToBase64String(Encoding.UTF8.GetBytes(text), Base64FormattingOptions.InsertLineBreaks)),
        _ => throw new ArgumentOutOfRangeException(nameof(form), form, message: null),
    };

    private async Task<string> PipeAsync()
    {
        var pipe = _tls.Child("pipe");
        Assert.Equal(0, (await ChildProcess.RunAsync("/usr/bin/mkfifo", [pipe], new Dictionary<string, string>())).Status);
        return pipe;
    }

    private string[] Problems(params string[] more) => [.. TlsCheck.Problems(
        TlsSettingsOf.Flags(["--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, .. more]), DateTimeOffset.UtcNow)];
}
