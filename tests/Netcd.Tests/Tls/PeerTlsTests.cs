using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Tls;
using Netcd.TestKit.Certificates;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Members check each other's certificates, from both ends.</summary>
public sealed class PeerTlsTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_member_with_a_good_certificate_is_dialed() =>
        Assert.Null(await RefusalOfDialAsync(_tls.Good, "localhost"));

    [Fact]
    public async Task A_member_at_another_host_is_not() => Assert.Equal(
        "x509: certificate is not valid for 127.0.0.2", await RefusalOfDialAsync(_tls.Good, "127.0.0.2"));

    /// <summary>Where any authority of the machine vouches for members, a forger of DNS records could name a host of their own.</summary>
    [Theory]
    [InlineData("--discovery-srv example.com", false, "example.com")]
    [InlineData("--discovery-srv example.com", true, "example.com,n1.example.com")]
    [InlineData("--discovery-srv example.com --peer-trusted-ca-file ca.pem", false, "n1.example.com")]
    [InlineData("--peer-client-cert-auth", false, "n1.example.com")]
    public void Members_that_DNS_names_have_certificates_for_its_domain(string arguments, bool hostsAreKnown, string names) =>
        Assert.Equal(
            names.Split(','),
            TlsSettingsOf.Flags(arguments.Split(' ')).PeerDomain(hostsAreKnown)?.NamesFor("n1.example.com") ?? ["n1.example.com"]);

    [Theory]
    [InlineData("example.com", null)]
    [InlineData("n1.example.com", "x509: certificate is not valid for example.com")]
    public async Task A_certificate_for_the_domain_is_taken_from_any_host(string madeOutTo, string? problem)
    {
        var shown = _tls.Authority.Issue("shown", new CertificateWishes { Hosts = [madeOutTo] });
        var dialing = new PeerTls(Open(_tls.Good), TimeProvider.System, new DiscoveryDomain("example.com", HostsAreKnown: false));

        Assert.Equal(problem, await RefusalOfDialAsync(shown, "n1.example.com", dialing));
    }

    [Fact]
    public async Task A_common_name_is_no_host_name() => Assert.Equal(
        "x509: certificate is not valid for localhost",
        await RefusalOfDialAsync(
            _tls.Authority.Issue("named", new CertificateWishes { CommonName = "localhost", Hosts = ["n1"] }), "localhost"));

    [Fact]
    public async Task A_member_of_another_authority_is_not() => Assert.Equal(
        "x509: certificate signed by unknown authority", await RefusalOfDialAsync(_tls.Stranger.Issue("evil"), "localhost"));

    [Fact]
    public async Task A_certificate_with_a_critical_extension_that_nobody_knows_is_refused_in_Gos_words() => Assert.Equal(
        "x509: unhandled critical extension",
        await RefusalOfDialAsync(
            _tls.Authority.Issue("odd", new CertificateWishes { HasUnknownExtension = true }), "localhost"));

    [Fact]
    public async Task One_that_was_issued_by_no_authority_is_so_too()
    {
        using var user = new TestAuthority("user", _tls.Path, parent: _tls.Authority, mayIssue: false);

        Assert.Equal(
            "x509: certificate signed by unknown authority (possibly because of \"x509: invalid signature: parent certificate "
                + "cannot sign this kind of certificate\" while trying to verify candidate authority certificate \"user\")",
            await RefusalOfDialAsync(user.Issue("below"), "localhost", "--peer-trusted-ca-file", Bundle(_tls.Authority, user)));
    }

    [Fact]
    public async Task One_with_more_authorities_above_it_than_their_first_allows_is_so_too()
    {
        using var narrow = new TestAuthority("narrow", _tls.Path, authoritiesBelowMax: 0);
        using var below = new TestAuthority("below", _tls.Path, parent: narrow);

        Assert.Equal(
            "x509: too many intermediates for path length constraint",
            await RefusalOfDialAsync(below.Issue("far"), "localhost", "--peer-trusted-ca-file", Bundle(narrow, below)));
    }

    [Fact]
    public async Task A_member_without_the_common_name_that_is_wanted_is_not() => Assert.Equal(
        "CommonName authentication failed: it is good, not etcd",
        await RefusalOfDialAsync(_tls.Good, "localhost", "--peer-cert-allowed-cn", "etcd"));

    [Fact]
    public async Task A_certificate_that_signs_itself_is_taken_where_this_member_has_one_too() =>
        Assert.Null(await RefusalOfDialAsync(
            _tls.Stranger.Issue("self"), "localhost",
            PeerTls("--peer-auto-tls", "--data-dir", _tls.Child("data"))));

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", null)]
    [InlineData("127.0.0.1", "::ffff:127.0.0.1", null)]
    [InlineData("127.0.0.1", "127.0.0.9", "x509: certificate is valid for 127.0.0.1, not 127.0.0.9")]
    [InlineData("localhost", "127.0.0.1", null)]
    [InlineData("n1.invalid", "127.0.0.9", "tls: \"127.0.0.9\" does not match any of DNSNames [\"n1.invalid\"]")]
    public async Task Where_a_member_connects_from_is_compared_with_its_certificate(string host, string from, string? problem)
    {
        var issued = _tls.Authority.Issue("dialer", new CertificateWishes { Hosts = [host] });
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(issued.CertFile));
        var server = new TlsServer(Open(_tls.Good), TimeProvider.System, speaksHttp2: false);

        Assert.Equal(problem, await server.CheckAsync(
            certificate, new IPEndPoint(IPAddress.Parse(from), port: 1), CancellationToken.None));
    }

    [Fact]
    public async Task The_comparison_can_be_switched_off()
    {
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(_tls.Good.CertFile));
        var server = new TlsServer(Open(_tls.Good, "--experimental-peer-skip-client-san-verification"), TimeProvider.System, speaksHttp2: false);

        Assert.Null(await server.CheckAsync(
            certificate, new IPEndPoint(IPAddress.Parse("127.0.0.9"), port: 1), CancellationToken.None));
    }

    private Task<string?> RefusalOfDialAsync(IssuedCertificate server, string host, params string[] more) =>
        RefusalOfDialAsync(server, host, new PeerTls(Open(_tls.Good, more), TimeProvider.System));

    /// <summary>Why a member that shows a certificate is not talked to; null if it is.</summary>
    private static async Task<string?> RefusalOfDialAsync(IssuedCertificate server, string host, PeerTls dialing)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var near = new TcpClient();
        await near.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var far = await listener.AcceptTcpClientAsync();
        await using var serverEnd = new SslStream(far.GetStream());
        await using var clientEnd = new SslStream(near.GetStream());
        var handshake = dialing.Begin(host);
        using var shown = X509Certificate2.CreateFromPemFile(server.CertFile, server.KeyFile);
        var serving = serverEnd.AuthenticateAsServerAsync(shown);
        try
        {
            await clientEnd.AuthenticateAsClientAsync(handshake.Options, CancellationToken.None);
            await serving;
            return null;
        }
        catch (Exception failure) when (failure is System.Security.Authentication.AuthenticationException or IOException)
        {
            near.Close();
            await Task.WhenAny(serving);
            return handshake.Refusal() ?? $"{failure}";
        }
    }

    private string Bundle(params TestAuthority[] authorities)
    {
        var file = _tls.Child("bundle.pem");
        File.WriteAllText(file, string.Concat(authorities.Select(authority => authority.Pem)));
        return file;
    }

    private static PeerTls PeerTls(params string[] arguments)
    {
        var settings = TlsSettingsOf.Flags(arguments);
        AutoCertificate.Ensure(settings.PeerTls, settings.ListenPeerUrls, DateTimeOffset.UtcNow);
        return new PeerTls(new TlsFiles(settings.PeerTls, TimeProvider.System, NullLogger.Instance), TimeProvider.System);
    }

    private TlsFiles Open(IssuedCertificate own, params string[] more) => new(
        TlsSettingsOf.Flags([
            "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile, "--peer-trusted-ca-file", _tls.Authority.File,
            .. more,
        ]).PeerTls,
        TimeProvider.System, NullLogger.Instance);
}
