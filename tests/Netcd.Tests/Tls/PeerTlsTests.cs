using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Tls;
using Netcd.TestKit.Certificates;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Tests how members verify each other's certificates, both as client and as server.</summary>
public sealed class PeerTlsTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_peer_with_a_valid_certificate_is_accepted() =>
        Assert.Null(await DialErrorAsync(_tls.Good, "localhost"));

    [Fact]
    public async Task A_peer_with_a_certificate_for_another_host_is_rejected() => Assert.Equal(
        "x509: certificate is not valid for 127.0.0.2", await DialErrorAsync(_tls.Good, "127.0.0.2"));

    /// <summary>
    /// If any system CA is trusted for peers, an attacker who forges DNS records could point them at a host of their own.
    /// </summary>
    [Theory]
    [InlineData("--discovery-srv example.com", false, "example.com")]
    [InlineData("--discovery-srv example.com", true, "example.com,n1.example.com")]
    [InlineData("--discovery-srv example.com --peer-trusted-ca-file ca.pem", false, "n1.example.com")]
    [InlineData("--peer-client-cert-auth", false, "n1.example.com")]
    public void Peers_discovered_through_DNS_need_certificates_for_the_discovery_domain(
        string arguments, bool hostsAreKnown, string names) =>
        Assert.Equal(
            names.Split(','),
            TestSettings.FromFlags(arguments.Split(' ')).PeerDomain(hostsAreKnown)?.NamesFor("n1.example.com") ?? ["n1.example.com"]);

    [Theory]
    [InlineData("example.com", null)]
    [InlineData("n1.example.com", "x509: certificate is not valid for example.com")]
    public async Task A_certificate_for_the_domain_is_accepted_from_any_host(string issuedFor, string? problem)
    {
        var presented = _tls.Authority.Issue("shown", new CertificateSpec { Hosts = [issuedFor] });
        var dialing = new PeerTls(Open(_tls.Good), TimeProvider.System, new DiscoveryDomain("example.com", HostsAreKnown: false));

        Assert.Equal(problem, await DialErrorAsync(presented, "n1.example.com", dialing));
    }

    [Fact]
    public async Task The_common_name_is_not_used_as_a_host_name() => Assert.Equal(
        "x509: certificate is not valid for localhost",
        await DialErrorAsync(
            _tls.Authority.Issue("named", new CertificateSpec { CommonName = "localhost", Hosts = ["n1"] }), "localhost"));

    [Fact]
    public async Task A_peer_of_another_CA_is_rejected() => Assert.Equal(
        "x509: certificate signed by unknown authority", await DialErrorAsync(_tls.UntrustedAuthority.Issue("evil"), "localhost"));

    [Fact]
    public async Task An_unknown_critical_extension_is_rejected_with_the_error_of_Go() => Assert.Equal(
        "x509: unhandled critical extension",
        await DialErrorAsync(
            _tls.Authority.Issue("odd", new CertificateSpec { HasUnknownExtension = true }), "localhost"));

    [Fact]
    public async Task A_certificate_issued_by_a_non_CA_is_rejected_with_the_error_of_Go()
    {
        using var user = new TestAuthority("user", _tls.Path, parent: _tls.Authority, isCa: false);

        Assert.Equal(
            "x509: certificate signed by unknown authority (possibly because of \"x509: invalid signature: parent certificate "
                + "cannot sign this kind of certificate\" while trying to verify candidate authority certificate \"user\")",
            await DialErrorAsync(user.Issue("below"), "localhost", "--peer-trusted-ca-file", Bundle(_tls.Authority, user)));
    }

    [Fact]
    public async Task A_violated_path_length_constraint_is_rejected_with_the_error_of_Go()
    {
        using var root = new TestAuthority("narrow", _tls.Path, pathLengthMax: 0);
        using var intermediate = new TestAuthority("below", _tls.Path, parent: root);
        var far = intermediate.Issue("far");
        await File.AppendAllTextAsync(far.CertFile, intermediate.Pem);

        Assert.Equal(
            "x509: too many intermediates for path length constraint",
            await DialErrorAsync(far, "localhost", "--peer-trusted-ca-file", root.File));
        Assert.Null(await DialErrorAsync(far, "localhost", "--peer-trusted-ca-file", Bundle(root, intermediate))); // A shorter path.
    }

    [Fact]
    public async Task A_peer_without_the_allowed_common_name_is_rejected() => Assert.Equal(
        "CommonName authentication failed: it is good, not etcd",
        await DialErrorAsync(_tls.Good, "localhost", "--peer-cert-allowed-cn", "etcd"));

    [Fact]
    public async Task An_untrusted_certificate_is_accepted_with_peer_auto_TLS() =>
        Assert.Null(await DialErrorAsync(
            _tls.UntrustedAuthority.Issue("self"), "localhost",
            PeerTls("--peer-auto-tls", "--data-dir", _tls.Child("data"))));

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", null)]
    [InlineData("127.0.0.1", "::ffff:127.0.0.1", null)]
    [InlineData("127.0.0.1", "127.0.0.9", "x509: certificate is valid for 127.0.0.1, not 127.0.0.9")]
    [InlineData("localhost", "127.0.0.1", null)]
    [InlineData("n1.invalid", "127.0.0.9", "tls: \"127.0.0.9\" does not match any of DNSNames [\"n1.invalid\"]")]
    public async Task The_remote_address_of_a_peer_is_checked_against_its_certificate(string host, string from, string? problem)
    {
        var issued = _tls.Authority.Issue("dialer", new CertificateSpec { Hosts = [host] });
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(issued.CertFile));
        var server = new TlsServer(Open(_tls.Good), TimeProvider.System);

        Assert.Equal(problem, await server.CheckAsync(
            certificate, new IPEndPoint(IPAddress.Parse(from), port: 1), CancellationToken.None));
    }

    [Fact]
    public async Task The_remote_address_check_can_be_disabled()
    {
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(_tls.Good.CertFile));
        var server = new TlsServer(
            Open(_tls.Good, "--experimental-peer-skip-client-san-verification"), TimeProvider.System);

        Assert.Null(await server.CheckAsync(
            certificate, new IPEndPoint(IPAddress.Parse("127.0.0.9"), port: 1), CancellationToken.None));
    }

    private Task<string?> DialErrorAsync(IssuedCertificate server, string host, params string[] more) =>
        DialErrorAsync(server, host, new PeerTls(Open(_tls.Good, more), TimeProvider.System));

    /// <summary>Dials a peer that presents a certificate. Returns why it is rejected, or null if it is accepted.</summary>
    private static async Task<string?> DialErrorAsync(IssuedCertificate server, string host, PeerTls dialing)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var clientSocket = new TcpClient();
        await clientSocket.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var serverSocket = await listener.AcceptTcpClientAsync();
        await using var serverEnd = new SslStream(serverSocket.GetStream());
        var handshake = dialing.Begin(host);
        await using var clientEnd = handshake.Options.Open(clientSocket.GetStream());
        using var presented = X509Certificate2.CreateFromPemFile(server.CertFile, server.KeyFile);
        var context = SslStreamCertificateContext.Create(presented, CertificateFile.Read("test", server.CertFile), offline: true);
        var serving = serverEnd.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = context });
        try
        {
            await clientEnd.HandshakeAsync(CancellationToken.None);
            await serving;
            return null;
        }
        catch (Exception failure) when (failure is System.Security.Authentication.AuthenticationException or IOException)
        {
            clientSocket.Close();
            await Task.WhenAny(serving);
            return handshake.RejectionReason() ?? $"{failure}";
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
        var settings = TestSettings.FromFlags(arguments);
        AutoCertificate.Ensure(settings.PeerTls, settings.ListenPeerUrls, DateTimeOffset.UtcNow);
        return new PeerTls(new TlsFileReloader(settings.PeerTls, TimeProvider.System, NullLogger.Instance), TimeProvider.System);
    }

    private TlsFileReloader Open(IssuedCertificate own, params string[] more) => new(
        TestSettings.FromFlags([
            "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile, "--peer-trusted-ca-file", _tls.Authority.File,
            .. more,
        ]).PeerTls,
        TimeProvider.System, NullLogger.Instance);
}
