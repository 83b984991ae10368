using Netcd.TestKit.Certificates;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Certificates that change on disk are reloaded if they are valid.</summary>
public sealed class TlsReloadTests : IDisposable
{
    private readonly CertificateFolder _tls = new();
    private readonly LineLogger _log = new();
    private readonly TestClock _clock = new(DateTimeOffset.UtcNow);

    public void Dispose() => _tls.Dispose();

    [Fact]
    public void A_new_key_pair_is_used_once_both_files_are_replaced()
    {
        var used = _tls.Authority.Issue("used");
        var next = _tls.Authority.Issue("next", new CertificateSpec { RsaBits = 2048 });
        var files = Open(used);

        File.Copy(next.CertFile, used.CertFile, overwrite: true);
        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Equal(
            $"--key-file: {used.KeyFile}: tls: private key does not match public key (give the key that {used.CertFile} was "
                + "made for); connections keep using the files as they were before they changed",
            Assert.Single(_log.Lines));

        File.Copy(next.KeyFile, used.KeyFile, overwrite: true);
        Assert.Equal(next.SerialNumber, SerialOf(files));
        Assert.Equal(
            "reloaded the certificates of clients, since their files changed: new connections use them", _log.Lines[^1]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-----BEGIN CERTIFICATE-----\nMIIB")]
    public void A_truncated_file_leaves_the_old_certificate_in_use(string text)
    {
        var used = _tls.Authority.Issue("used");
        var files = Open(used);

        File.WriteAllText(used.CertFile, text);

        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Single(_log.Lines);
    }

    [Fact]
    public void A_truncated_CA_bundle_leaves_the_old_one_in_use()
    {
        using var other = new TestAuthority("other", _tls.Path);
        var bundle = _tls.Child("bundle.pem");
        File.WriteAllText(bundle, other.Pem + _tls.Authority.Pem);
        var files = Open(_tls.Authority.Issue("used"), "--trusted-ca-file", bundle);

        File.WriteAllText(bundle, (other.Pem + _tls.Authority.Pem)[..^20]);

        Assert.Equal(2, files.Current.Authorities.Count);
        Assert.Equal(
            $"--trusted-ca-file: {bundle}: x509: malformed certificate (give certificates in PEM form; is the file complete?); "
                + "connections keep using the files as they were before they changed",
            Assert.Single(_log.Lines));
    }

    [Fact]
    public void A_deleted_file_leaves_the_old_certificate_in_use()
    {
        var used = _tls.Authority.Issue("used");
        var files = Open(used);

        File.Delete(used.KeyFile);

        Assert.Equal(used.SerialNumber, SerialOf(files));
    }

    [Fact]
    public void An_expired_certificate_is_not_loaded()
    {
        var used = _tls.Authority.Issue("used");
        var files = Open(used);

        used.ReplaceBy(_tls.Authority.Issue("old", new CertificateSpec
        {
            NotBefore = DateTimeOffset.UtcNow.AddDays(-9),
            NotAfter = DateTimeOffset.UtcNow.AddDays(-1),
        }));

        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Contains("certificate has expired", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void An_early_certificate_is_loaded_when_it_becomes_valid_and_delays_no_revocation()
    {
        var used = _tls.Authority.Issue("used");
        var files = Open(used, "--client-crl-file", _tls.Authority.Revoke());
        var early = _tls.Authority.Issue("early", new CertificateSpec { NotBefore = _clock.GetUtcNow().AddSeconds(5) });

        used.ReplaceBy(early);
        _tls.Authority.Revoke(_tls.Good);
        _clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(1, files.Current.Revoked?.Count);
        Assert.Equal(used.SerialNumber, SerialOf(files));

        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(early.SerialNumber, SerialOf(files));
        Assert.StartsWith("reloaded the certificates", _log.Lines[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-5000)]
    [InlineData(5000)]
    public void A_start_with_a_wrong_clock_logs_that_and_needs_only_the_right_time(int days)
    {
        _clock.StepWallClock(TimeSpan.FromDays(days));
        var files = Open(_tls.Good, "--trusted-ca-file", _tls.Authority.File);
        Assert.Equal(["--cert-file", "--trusted-ca-file"], _log.Lines.Select(static line => line.Split(':')[0]));

        _clock.StepWallClock(TimeSpan.FromDays(-days));

        Assert.Equal(_tls.Good.SerialNumber, SerialOf(files));
        Assert.Empty(files.DateProblems);
    }

    [Fact]
    public void A_retargeted_directory_symlink_is_detected()
    {
        var first = Directory.CreateDirectory(_tls.Child("first")).FullName;
        var second = Directory.CreateDirectory(_tls.Child("second")).FullName;
        var old = _tls.Authority.Issue("first/tls");
        var next = _tls.Authority.Issue("second/tls", new CertificateSpec { RsaBits = 2048 });
        var link = _tls.Child("current");
        Directory.CreateSymbolicLink(link, first);
        var files = Open(new IssuedCertificate(
            Path.Combine(link, "tls.pem"), Path.Combine(link, "tls-key.pem"), old.SerialNumber));

        Directory.Delete(link);
        Directory.CreateSymbolicLink(link, second);

        Assert.Equal(next.SerialNumber, SerialOf(files));
    }

    [Fact]
    public void An_auto_TLS_certificate_is_private_and_reused_at_the_next_start()
    {
        var settings = TestSettings.FromFlags("--auto-tls", "--data-dir", _tls.Child("data")).ClientTls;
        var urls = TestSettings.FromFlags("--listen-client-urls", "https://127.0.0.1:1,https://n1.example:1").ListenClientUrls;

        Assert.True(AutoCertificate.Ensure(settings, urls, DateTimeOffset.UtcNow));
        Assert.False(AutoCertificate.Ensure(settings, urls, DateTimeOffset.UtcNow));
        Assert.False(AutoCertificate.Ensure(settings, urls, DateTimeOffset.UnixEpoch)); // A boot before the clock is set.

        var certificate = CertificateFile.Read("--auto-tls", AutoCertificate.FilesOf(settings).CertFile)[0];
        Assert.True(certificate.MatchesHostname("127.0.0.1"));
        Assert.True(certificate.MatchesHostname("n1.example"));
        if (!OperatingSystem.IsWindows()) // Windows has no file modes.
        {
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite,
                File.GetUnixFileMode(_tls.Child("data/fixtures/client/key.pem")));
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
                File.GetUnixFileMode(_tls.Child("data")));
        }

        Assert.True(AutoCertificate.Ensure(settings, urls, DateTimeOffset.UtcNow.AddDays(366)));
    }

    [Fact]
    public void A_bad_key_holds_back_neither_a_revocation_nor_the_removal_of_a_CA()
    {
        var used = _tls.Authority.Issue("used");
        var bundle = _tls.Child("bundle.pem");
        File.WriteAllText(bundle, _tls.UntrustedAuthority.Pem + _tls.Authority.Pem);
        var files = Open(used, "--trusted-ca-file", bundle, "--client-crl-file", _tls.Authority.Revoke());

        File.Copy(_tls.Good.KeyFile, used.KeyFile, overwrite: true);
        File.WriteAllText(bundle, _tls.Authority.Pem);
        _tls.Authority.Revoke(_tls.Good);

        Assert.Equal((used.SerialNumber, 1, 1), (SerialOf(files), files.Current.Authorities.Count, files.Current.Revoked?.Count));
        Assert.Contains($"reloaded {bundle} nevertheless: new connections use it", _log.Lines);
    }

    [Fact]
    public void A_certificate_with_which_no_handshake_succeeds_replaces_none_that_works()
    {
        var used = _tls.Authority.Issue("used");
        var files = Open(used, "--tls-max-version", "TLS1.2", "--cipher-suites", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

        used.ReplaceBy(_tls.Authority.Issue("rsa", new CertificateSpec { RsaBits = 2048 }));
        Assert.Equal(used.SerialNumber, SerialOf(files));
        Assert.Contains("no handshake succeeds with it", Assert.Single(_log.Lines), StringComparison.Ordinal);

        used.ReplaceBy(_tls.Good);
        Assert.Equal(_tls.Good.SerialNumber, SerialOf(files));
    }

    private static string? SerialOf(TlsFileReloader files) => files.Current.Own?.Certificate.SerialNumber;

    private TlsFileReloader Open(IssuedCertificate issued, params string[] more) => new(
        TestSettings.FromFlags(["--cert-file", issued.CertFile, "--key-file", issued.KeyFile, .. more]).ClientTls,
        _clock, _log);
}
