using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Server.Startup;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Rejoining;

/// <summary>What --rejoin shows to the cluster, which answers it believes, and what it says where they do not fit.</summary>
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
    public async Task A_cluster_is_believed_by_the_authorities_for_clients_or_for_members()
    {
        await using var host = await StartAsync();

        foreach (var flag in new[] { "--trusted-ca-file", "--peer-trusted-ca-file" })
        {
            // The listeners of this test answer everything with 200 and a text: it got through.
            Assert.Equal(
                $"--rejoin: https://localhost:{host.SecurePort} answers 200 and no list of members; is it a client URL? "
                    + "(give the client URL of a member that runs, such as http://10.0.0.1:2379)",
                await ProblemAsync(host, flag, _clients.File));
        }
    }

    [Fact]
    public async Task A_cluster_of_another_authority_is_not_believed() => Assert.Equal(
        "is not trusted: x509: certificate signed by unknown authority "
            + "(correct its certificate, or give its authority as --trusted-ca-file or --peer-trusted-ca-file)",
        await ShortProblemAsync(await StartAsync(), "--trusted-ca-file", _peers.File));

    [Fact]
    public async Task A_cluster_that_wants_another_certificate_is_told() => Assert.EndsWith(
        " (the log of the member there says why; it may want a certificate of another authority than --cert-file and "
            + "--peer-cert-file have)",
        await ShortProblemAsync(
            await StartAsync("--trusted-ca-file", _clients.File), "--peer-cert-file", _peer.CertFile, "--peer-key-file", _peer.KeyFile,
            "--peer-trusted-ca-file", _clients.File));

    [Fact]
    public void The_certificate_for_clients_is_shown_if_it_may_be_a_clients_and_else_that_of_the_member()
    {
        var serverOnly = _clients.Issue("server-only", new CertificateWishes { Uses = [CertificateWishes.ServerUse] });
        string[] peer = ["--peer-cert-file", _peer.CertFile, "--peer-key-file", _peer.KeyFile];

        Assert.Equal("CN=server", ShownBy(["--cert-file", _server.CertFile, "--key-file", _server.KeyFile, .. peer]));
        Assert.Equal("CN=peer", ShownBy(["--cert-file", serverOnly.CertFile, "--key-file", serverOnly.KeyFile, .. peer]));
        Assert.Equal("CN=peer", ShownBy(peer));
        Assert.Null(ShownBy("--cert-file", serverOnly.CertFile, "--key-file", serverOnly.KeyFile));
    }

    [Fact]
    public async Task Only_where_nobody_listens_yet_is_waited()
    {
        await using var host = await StartAsync();
        using var trusted = ClientOf("localhost", host.SecurePort, "--trusted-ca-file", _clients.File);
        using var untrusted = ClientOf("localhost", host.SecurePort, "--trusted-ca-file", _peers.File); // Told at once, by the next request.
        using var absent = ClientOf("127.0.0.1", FreePorts.Take());

        Assert.Null(await trusted.ReachAsync(CancellationToken.None));
        Assert.Null(await untrusted.ReachAsync(CancellationToken.None));
        Assert.Contains("cannot be asked: Connection refused", await absent.ReachAsync(CancellationToken.None), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secret", "")]
    [InlineData("secret ", "; the value has a blank at its end: is that part of the password?")]
    public async Task A_login_that_fails_is_told_with_what_is_odd_about_it(string password, string oddity)
    {
        var file = _directory.Child("login");
        await File.WriteAllTextAsync(file, $"root:{password}\n");
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        using var client = new RejoinClient(
            new HostUrl("http", "127.0.0.1", port), TlsOf([]), LoginFile.Read("--rejoin-login-file", file));

        var asking = client.ReadAsync(CancellationToken.None);
        using var connection = await listener.AcceptTcpClientAsync();
        await connection.GetStream().WriteAsync("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n"u8.ToArray());

        Assert.Equal(
            $"--rejoin: http://127.0.0.1:{port} answers 401, since authentication is on "
                + $"(--rejoin-login-file has no valid name:password of a user with the role root{oddity})",
            (await Assert.ThrowsAsync<MemberStartException>(() => asking)).Message);
    }

    private static async Task<string> ShortProblemAsync(TlsHost host, params string[] flags)
    {
        await using var started = host;
        return (await ProblemAsync(host, flags)).Replace($"--rejoin: https://localhost:{host.SecurePort} ", "", StringComparison.Ordinal);
    }

    private static RejoinClient ClientOf(string host, int port, params string[] flags) =>
        new(new HostUrl("https", host, port), TlsOf(flags), login: null);

    private static async Task<string> ProblemAsync(TlsHost host, params string[] flags)
    {
        using var client = ClientOf("localhost", host.SecurePort, flags);
        return (await Assert.ThrowsAsync<MemberStartException>(() => client.ReadAsync(CancellationToken.None))).Message;
    }

    private static string? ShownBy(params string[] flags) =>
        TlsOf(flags).Begin("localhost").Options.ClientCertificateContext?.TargetCertificate.Subject;

    private static RejoinTls TlsOf(string[] flags)
    {
        var settings = TlsSettingsOf.Flags(flags);
        return new RejoinTls(Open(settings.ClientTls), Open(settings.PeerTls), TimeProvider.System);

        static TlsFiles Open(TlsSettings tls) => new(tls, TimeProvider.System, NullLogger.Instance);
    }

    private Task<TlsHost> StartAsync(params string[] more) => TlsHost.StartAsync(
        TlsSettingsOf.Flags(["--cert-file", _server.CertFile, "--key-file", _server.KeyFile, .. more]).ClientTls);
}
