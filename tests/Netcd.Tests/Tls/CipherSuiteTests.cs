using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Tls;
using Netcd.TestKit.Certificates;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Tests that with TLS 1.2 only the suites in --cipher-suites are negotiated, both as server and as client.</summary>
[UnsupportedOSPlatform("windows")] // The flag is rejected on Windows.
public sealed class CipherSuiteTests : IDisposable
{
    private const TlsCipherSuite Named = TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384;
    private const TlsCipherSuite Other = TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256;

    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_client_that_offers_the_named_suite_gets_it()
    {
        await using var host = await StartAsync();

        Assert.Equal(Named, await NegotiateSuiteAsync(host, SslProtocols.Tls12, Other, Named));
    }

    [Fact]
    public async Task A_client_that_offers_only_another_suite_is_rejected_and_logged()
    {
        await using var host = await StartAsync();

        await Assert.ThrowsAsync<AuthenticationException>(() => NegotiateSuiteAsync(host, SslProtocols.Tls12, Other));
        Assert.Equal("tls: no cipher suite supported by both client and server", await host.NextRejectionAsync());
    }

    [Fact]
    public async Task Without_the_flag_the_other_suite_is_accepted()
    {
        await using var host = await TlsHost.StartAsync(
            TestSettings.FromFlags("--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile).ClientTls);

        Assert.Equal(Other, await NegotiateSuiteAsync(host, SslProtocols.Tls12, Other));
    }

    [Fact]
    public async Task The_suites_of_TLS_1_3_are_there_unless_some_are_named()
    {
        await using var host = await StartAsync();

        Assert.Equal(
            TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
            await NegotiateSuiteAsync(host, SslProtocols.Tls13, TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256));
    }

    [Fact]
    public async Task Named_suites_of_TLS_1_3_are_the_only_ones()
    {
        const TlsCipherSuite Aes = TlsCipherSuite.TLS_AES_256_GCM_SHA384;
        const TlsCipherSuite ChaCha = TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256;
        await using var host = await TlsHost.StartAsync(TestSettings.FromFlags(
            "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--cipher-suites", $"{Aes},{Named}").ClientTls);

        Assert.Equal(Aes, await NegotiateSuiteAsync(host, SslProtocols.Tls13, ChaCha, Aes));
        Assert.Equal(Named, await NegotiateSuiteAsync(host, SslProtocols.Tls12, Named));
        await Assert.ThrowsAsync<AuthenticationException>(() => NegotiateSuiteAsync(host, SslProtocols.Tls13, ChaCha));
    }

    [Theory]
    [InlineData(Named, true)]
    [InlineData(Other, false)]
    public async Task A_member_that_is_dialed_is_offered_the_named_suite_only(TlsCipherSuite serverSuite, bool isReached)
    {
        var settings = TestSettings.FromFlags(
            "--peer-cert-file", _tls.Good.CertFile, "--peer-key-file", _tls.Good.KeyFile, "--peer-trusted-ca-file", _tls.Authority.File,
            "--cipher-suites", $"{Named}").PeerTls;
        var dialing = new PeerTls(new TlsFileReloader(settings, TimeProvider.System, NullLogger.Instance), TimeProvider.System);
        using var listener = new TcpListener(System.Net.IPAddress.Loopback, port: 0);
        listener.Start();
        using var clientSocket = new TcpClient();
        await clientSocket.ConnectAsync((System.Net.IPEndPoint)listener.LocalEndpoint);
        using var serverSocket = await listener.AcceptTcpClientAsync();
        await using var clientEnd = dialing.Begin("localhost").Options.Open(clientSocket.GetStream());
        await using var serverEnd = new SslStream(serverSocket.GetStream());

        var serving = serverEnd.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile),
            EnabledSslProtocols = SslProtocols.Tls12,
            CipherSuitesPolicy = new CipherSuitesPolicy([serverSuite]),
        });
        var dialed = await Record.ExceptionAsync(() => clientEnd.HandshakeAsync(CancellationToken.None));
        clientSocket.Close();
        var served = await Record.ExceptionAsync(() => serving);

        Assert.Equal((isReached, isReached), (dialed is null, served is null));
    }

    private Task<TlsHost> StartAsync() => TlsHost.StartAsync(TestSettings.FromFlags(
        "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--cipher-suites", $"{Named}").ClientTls);

    private async Task<TlsCipherSuite> NegotiateSuiteAsync(TlsHost host, SslProtocols version, params TlsCipherSuite[] offered)
    {
        using var client = new TcpClient("127.0.0.1", host.SecurePort);
        using var handler = TlsHost.HandlerOf(client: null, _tls.Authority);
        await using var tls = new SslStream(client.GetStream());
        handler.SslOptions.TargetHost = "localhost";
        handler.SslOptions.EnabledSslProtocols = version;
        handler.SslOptions.CipherSuitesPolicy = new CipherSuitesPolicy(offered);
        await tls.AuthenticateAsClientAsync(handler.SslOptions, CancellationToken.None);
        return tls.NegotiatedCipherSuite;
    }
}
