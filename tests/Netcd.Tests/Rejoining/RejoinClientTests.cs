using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Server.Lifecycle;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Rejoining;

/// <summary>Tests which credentials --rejoin presents to the cluster, which servers it trusts, and the errors that it reports.</summary>
public sealed class RejoinClientTests : IDisposable
{
    private readonly CertificateFolder _directory = new();
    private readonly TestAuthority _clients;
    private readonly TestAuthority _peers;
    private readonly IssuedCertificate _server;
    private readonly IssuedCertificate _peer;

    public RejoinClientTests()
    {
        _clients = _directory.NewAuthority("clients");
        _peers = _directory.NewAuthority("peers");
        _server = _clients.Issue("server");
        _peer = _peers.Issue("peer");
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_cluster_is_trusted_through_the_client_CA_or_the_peer_CA()
    {
        await using var host = await StartAsync();

        foreach (var flag in new[] { "--trusted-ca-file", "--peer-trusted-ca-file" })
        {
            // The test server responds to everything with 200 and plain text, so this error shows that the handshake succeeded.
            Assert.Equal(
                $"--rejoin: https://localhost:{host.SecurePort} returned 200 instead of a member list; is it a client URL? "
                    + "(give the client URL of a running member, such as http://10.0.0.1:2379)",
                await ProblemAsync(host, flag, _clients.File));
        }
    }

    [Fact]
    public async Task An_http_URL_of_a_member_with_TLS_is_reported()
    {
        await using var host = await StartAsync();
        using var client = new V2RejoinClient(
            new HostUrl("http", "127.0.0.1", host.SecurePort), TlsOf([]), login: null, TimeSpan.FromSeconds(15));

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => client.ListAsync(CancellationToken.None));

        Assert.EndsWith("because it uses TLS (write https://)", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_of_another_CA_is_not_trusted() => Assert.Equal(
        "is not trusted: x509: certificate signed by unknown authority "
            + "(correct its certificate, or give its CA as --trusted-ca-file or --peer-trusted-ca-file)",
        await ShortProblemAsync(await StartAsync(), "--trusted-ca-file", _peers.File));

    [Fact]
    public async Task A_rejected_client_certificate_is_reported() => Assert.EndsWith(
        " (the log of the member there says why; it may want a certificate from a different CA than those of --cert-file and "
            + "--peer-cert-file)",
        await ShortProblemAsync(
            await StartAsync("--trusted-ca-file", _clients.File), "--peer-cert-file", _peer.CertFile, "--peer-key-file", _peer.KeyFile,
            "--peer-trusted-ca-file", _clients.File));

    [Fact]
    public void The_server_certificate_is_presented_if_it_allows_client_auth_else_the_peer_one()
    {
        var serverOnly = _clients.Issue("server-only", new CertificateSpec { ExtendedKeyUsages = [CertificateSpec.ServerAuthOid] });
        string[] peer = ["--peer-cert-file", _peer.CertFile, "--peer-key-file", _peer.KeyFile];

        Assert.Equal("CN=server", PresentedSubject(["--cert-file", _server.CertFile, "--key-file", _server.KeyFile, .. peer]));
        Assert.Equal("CN=peer", PresentedSubject(["--cert-file", serverOnly.CertFile, "--key-file", serverOnly.KeyFile, .. peer]));
        Assert.Equal("CN=peer", PresentedSubject(peer));
        Assert.Null(PresentedSubject("--cert-file", serverOnly.CertFile, "--key-file", serverOnly.KeyFile));
    }

    [Fact]
    public async Task Only_a_refused_connection_is_retried()
    {
        await using var host = await StartAsync();
        using var trusted = ClientOf("localhost", host.SecurePort, "--trusted-ca-file", _clients.File);
        // The next request reports this at once.
        using var untrusted = ClientOf("localhost", host.SecurePort, "--trusted-ca-file", _peers.File);
        using var absent = ClientOf("127.0.0.1", FreePorts.Take());

        Assert.Null(await trusted.PingAsync(CancellationToken.None));
        Assert.Null(await untrusted.PingAsync(CancellationToken.None));
        Assert.Contains("is unreachable: Connection refused", await absent.PingAsync(CancellationToken.None), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secret", "")]
    [InlineData("secret ", "; the value has a blank at its end: is that part of the password?")]
    public async Task A_failed_login_is_reported_with_a_hint_about_stray_characters(string password, string hint)
    {
        var file = _directory.Child("login");
        await File.WriteAllTextAsync(file, $"root:{password}\n");
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        using var client = new V2RejoinClient(
            new HostUrl("http", "127.0.0.1", port), TlsOf([]), LoginFile.Read("--rejoin-login-file", file), TimeSpan.FromSeconds(15));

        var reading = client.ListAsync(CancellationToken.None);
        using var connection = await listener.AcceptTcpClientAsync();
        await connection.GetStream().WriteAsync("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n"u8.ToArray());

        Assert.Equal(
            $"--rejoin: http://127.0.0.1:{port} returned 401, because authentication is enabled "
                + $"(--rejoin-login-file has no valid name:password of a user with the role root{hint})",
            (await Assert.ThrowsAsync<MemberStartException>(() => reading)).Message);
    }

    private static async Task<string> ShortProblemAsync(TlsHost host, params string[] flags)
    {
        await using var started = host;
        return (await ProblemAsync(host, flags)).Replace($"--rejoin: https://localhost:{host.SecurePort} ", "", StringComparison.Ordinal);
    }

    private static RejoinClient ClientOf(string host, int port, params string[] flags) =>
        new(new HostUrl("https", host, port), TlsOf(flags), login: null, electionTimeout: TimeSpan.FromSeconds(1));

    private static async Task<string> ProblemAsync(TlsHost host, params string[] flags)
    {
        using var client = ClientOf("localhost", host.SecurePort, flags);
        return (await Assert.ThrowsAsync<MemberStartException>(() => client.ListAsync(CancellationToken.None))).Message;
    }

    private static string? PresentedSubject(params string[] flags) =>
        TlsOf(flags).Begin("localhost").Options.Context.Own?.Certificate.Subject;

    private static RejoinTls TlsOf(string[] flags)
    {
        var settings = TestSettings.FromFlags(flags);
        return new RejoinTls(Open(settings.ClientTls), Open(settings.PeerTls), TimeProvider.System);

        static TlsFileReloader Open(TlsSettings tls) => new(tls, TimeProvider.System, NullLogger.Instance);
    }

    private Task<TlsHost> StartAsync(params string[] more) => TlsHost.StartAsync(
        TestSettings.FromFlags(["--cert-file", _server.CertFile, "--key-file", _server.KeyFile, .. more]).ClientTls);
}
