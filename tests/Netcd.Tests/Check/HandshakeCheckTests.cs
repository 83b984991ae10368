using Netcd.Check;
using Netcd.Server.Compatibility.Checking;
using Netcd.TestKit.Certificates;
using Netcd.Tests.Tls;

namespace Netcd.Tests.Check;

public sealed class HandshakeCheckTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_member_without_TLS_has_no_finding() =>
        Assert.Empty(await HandshakeCheck.RunAsync(TestSettings.FromFlags(), TimeProvider.System));

    [Fact]
    public async Task Files_that_work_pass() => Assert.Equal(
        CheckFinding.Ok("a handshake with --peer-cert-file succeeds, also as a client"), await CheckPeerAsync(_tls.Good));

    [Fact]
    public async Task A_key_that_no_cipher_suite_uses_stops_the_swap()
    {
        var finding = await CheckPeerAsync(_tls.Good, "--tls-max-version=TLS1.2", "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");

        Assert.Equal(CheckLevel.Stop, finding.Level);
        Assert.Contains("no cipher suite supported", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_certificate_stops_the_swap()
    {
        var past = new CertificateSpec { NotBefore = DateTimeOffset.UtcNow.AddDays(-9), NotAfter = DateTimeOffset.UtcNow.AddDays(-1) };

        Assert.Equal(CheckLevel.Stop, (await CheckPeerAsync(_tls.Authority.Issue("old", past))).Level);
    }

    [Fact]
    public async Task A_member_that_would_refuse_its_own_peer_certificate_does_not_pass()
    {
        var finding = await CheckPeerAsync(_tls.UntrustedAuthority.Issue("other"));

        Assert.Equal(CheckLevel.Unknown, finding.Level);
        Assert.EndsWith("x509: certificate signed by unknown authority", finding.Text, StringComparison.Ordinal);
    }

    private async Task<CheckFinding> CheckPeerAsync(IssuedCertificate own, params string[] more) => Assert.Single(
        await HandshakeCheck.RunAsync(
            TestSettings.FromFlags(
            [
                "--listen-peer-urls=https://127.0.0.1:1", "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile,
                "--peer-trusted-ca-file", _tls.Authority.File, .. more,
            ]),
            TimeProvider.System));
}
