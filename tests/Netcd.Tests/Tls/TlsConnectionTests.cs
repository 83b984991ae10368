using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Tests which TLS clients are accepted, and what is logged for the others.</summary>
public sealed class TlsConnectionTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task Without_a_CA_every_client_is_accepted_as_anonymous()
    {
        await using var host = await TlsHost.StartAsync(Settings());

        Assert.Equal("True nobody", await host.GetAsync(client: null, _tls.Authority));
        Assert.Equal("True nobody", await host.GetAsync(_tls.Authority.Issue("alice"), _tls.Authority));
    }

    [Fact]
    public async Task A_client_with_a_valid_certificate_is_identified_by_its_common_name()
    {
        await using var host = await TlsHost.StartAsync(Settings("--trusted-ca-file", _tls.Authority.File));

        Assert.Equal("True alice/ca", await host.GetAsync(_tls.Authority.Issue("alice"), _tls.Authority));
    }

    [Fact]
    public async Task A_client_of_a_trusted_intermediate_CA_is_accepted()
    {
        using var intermediate = new TestAuthority("between", _tls.Path, _tls.Authority);
        await using var host = await TlsHost.StartAsync(Settings("--trusted-ca-file", intermediate.File));

        Assert.Equal("True alice/between", await host.GetAsync(intermediate.Issue("alice"), _tls.Authority));
    }

    [Fact]
    public void A_client_may_send_certificates_above_the_trusted_CA()
    {
        using var intermediate = new TestAuthority("between", _tls.Path, _tls.Authority);
        var files = new TlsFileReloader(
            Settings("--trusted-ca-file", intermediate.File), TimeProvider.System, NullLogger.Instance);
        using var alice = X509CertificateLoader.LoadCertificateFromFile(intermediate.Issue("alice").CertFile);
        var handshake = new TlsServer(files, TimeProvider.System).Begin(offersHttp2: false);
        var policy = handshake.Options.Verifier?.Policy;
        Assert.NotNull(policy);
        using var chain = new X509Chain { ChainPolicy = policy };
        chain.ChainPolicy.ExtraStore.Add(X509Certificate2.CreateFromPem(_tls.Authority.Pem));
        chain.Build(alice);

        Assert.Equal(3, chain.ChainElements.Count); // The chain includes the root above the trusted CA, and that root is not trusted.
        Assert.Equal(CertificateVerdict.Valid, handshake.Options.Verifier?.Verify(alice, policy.ExtraStore, chain));
        Assert.Equal("alice/between", string.Join('/', handshake.Validation().CommonNames));
    }

    [Fact]
    public async Task A_client_that_sends_its_intermediates_is_accepted_on_every_connection()
    {
        using var intermediate = new TestAuthority("between", _tls.Path, _tls.Authority);
        await using var host = await TlsHost.StartAsync(Settings("--trusted-ca-file", _tls.Authority.File));
        var alice = intermediate.Issue("alice");
        await File.AppendAllTextAsync(alice.CertFile, intermediate.Pem);
        using var handler = TlsHost.HandlerOf(alice, _tls.Authority); // It would resume the session if the server let it.
        handler.PooledConnectionLifetime = TimeSpan.Zero;
        using var http = new HttpClient(handler);

        for (var attempt = 0; attempt < 3; attempt++)
        {
            Assert.Equal("True alice/between/ca", await http.GetStringAsync(new Uri($"https://localhost:{host.SecurePort}/")));
        }
    }

    [Fact]
    public async Task The_server_sends_its_intermediates()
    {
        using var intermediate = new TestAuthority("between", _tls.Path, _tls.Authority);
        var server = intermediate.Issue("chained");
        await File.AppendAllTextAsync(server.CertFile, intermediate.Pem);
        await using var host = await TlsHost.StartAsync(
            TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls);

        Assert.Equal("True nobody", await host.GetAsync(client: null, _tls.Authority));
    }

    [Fact]
    public async Task A_rejected_client_is_logged_with_the_reason()
    {
        await using var host = await TlsHost.StartAsync(
            Settings("--ca-file", _tls.Authority.File, "--client-crl-file", _tls.Authority.Revoke(_tls.Authority.Issue("revoked"))));
        var expired = new CertificateSpec { NotBefore = Now.AddDays(-9), NotAfter = Now.AddDays(-1) };
        var early = new CertificateSpec { NotBefore = Now.AddDays(1), NotAfter = Now.AddDays(9) };
        var serverOnly = new CertificateSpec { ExtendedKeyUsages = [CertificateSpec.ServerAuthOid] };
        const string Failed = "tls: failed to verify client certificate: ";

        Assert.Equal("tls: client didn't provide a certificate", await host.ExpectRejectionAsync(client: null, _tls.Authority));
        Assert.StartsWith(
            $"{Failed}x509: certificate has expired or is not yet valid: current time ",
            await host.ExpectRejectionAsync(_tls.Authority.Issue("expired", expired), _tls.Authority), StringComparison.Ordinal);
        Assert.Contains(
            " is before ", await host.ExpectRejectionAsync(_tls.Authority.Issue("early", early), _tls.Authority), StringComparison.Ordinal);
        Assert.Equal(
            $"{Failed}x509: certificate signed by unknown authority",
            await host.ExpectRejectionAsync(_tls.UntrustedAuthority.Issue("mallory"), _tls.Authority));
        Assert.Equal(("CN=mallory", "CN=stranger"), (host.LastRejected?.Subject, host.LastRejected?.Issuer));
        Assert.Equal(
            $"{Failed}x509: certificate specifies an incompatible key usage",
            await host.ExpectRejectionAsync(_tls.Authority.Issue("server-only", serverOnly), _tls.Authority));
    }

    [Fact]
    public async Task A_revoked_certificate_is_rejected_and_others_are_not()
    {
        var revoked = _tls.Authority.Issue("revoked");
        await using var host = await TlsHost.StartAsync(
            Settings("--trusted-ca-file", _tls.Authority.File, "--client-crl-file", _tls.Authority.Revoke(revoked)));

        Assert.Equal(
            "tls: failed to verify client certificate: transport: certificate serial "
                + $"{revoked.SerialNumber.ToLowerInvariant()} revoked",
            await host.ExpectRejectionAsync(revoked, _tls.Authority));
        Assert.Equal("True alice/ca", await host.GetAsync(_tls.Authority.Issue("alice"), _tls.Authority));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_trusted_intermediate_is_revoked_only_by_its_own_issuer(bool isByIssuer)
    {
        using var intermediate = new TestAuthority("between", _tls.Path, _tls.Authority);
        var sameSerial = new IssuedCertificate("", "", X509Certificate2.CreateFromPem(intermediate.Pem).SerialNumber);
        var list = (isByIssuer ? _tls.Authority : intermediate).Revoke(sameSerial);
        await using var host = await TlsHost.StartAsync(Settings("--trusted-ca-file", intermediate.File, "--client-crl-file", list));

        var failure = await Record.ExceptionAsync(() => host.GetAsync(intermediate.Issue("alice"), _tls.Authority));

        Assert.Equal(isByIssuer, failure is not null);
    }

    [Fact]
    public async Task A_revoked_CA_that_is_sent_counts_also_beyond_the_trusted_one()
    {
        using var upper = new TestAuthority("upper", _tls.Path, _tls.Authority);
        using var lower = new TestAuthority("lower", _tls.Path, upper);
        var list = _tls.Authority.Revoke(new IssuedCertificate("", "", X509Certificate2.CreateFromPem(upper.Pem).SerialNumber));
        await using var host = await TlsHost.StartAsync(Settings("--trusted-ca-file", lower.File, "--client-crl-file", list));
        var alice = lower.Issue("alice");
        await File.AppendAllTextAsync(alice.CertFile, lower.Pem + upper.Pem);

        Assert.EndsWith(" revoked", await host.ExpectRejectionAsync(alice, _tls.Authority), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*.local", "n1.LOCAL.", true)]
    [InlineData("*.local", "a.n1.local", false)]
    [InlineData("*.local", "local", false)]
    [InlineData("etcd_1", "etcd_1", true)]
    [InlineData("::1", "[::1]", true)]
    [InlineData("10.0.0.1", "10.0.0.2", false)]
    public void A_host_matches_as_in_Go(string san, string host, bool matches)
    {
        var issued = _tls.Authority.Issue("named", new CertificateSpec { CommonName = host.Trim('[', ']'), Hosts = [san] });

        using var certificate = X509CertificateLoader.LoadCertificateFromFile(issued.CertFile);
        Assert.Equal(matches, CertificateNames.IsValidFor([certificate], host, allowsCommonName: false));
    }

    [Fact]
    public async Task A_certificate_for_another_host_name_is_rejected()
    {
        await using var host = await TlsHost.StartAsync(
            Settings("--trusted-ca-file", _tls.Authority.File, "--client-cert-allowed-hostname", "app.example"));
        var allowed = new CertificateSpec { Hosts = ["app.example"] };

        Assert.Equal(
            "tls: failed to verify client certificate: client certificate authentication failed: "
                + "it is not valid for app.example",
            await host.ExpectRejectionAsync(_tls.Authority.Issue("alice"), _tls.Authority));
        Assert.Equal("True app/ca", await host.GetAsync(_tls.Authority.Issue("app", allowed), _tls.Authority));
    }

    [Fact]
    public async Task Http_on_an_https_port_gets_a_400_and_is_logged()
    {
        await using var host = await TlsHost.StartAsync(Settings());

        Assert.Equal(
            "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n",
            await TlsHost.SendAsync(host.SecurePort, "GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray()));
        Assert.Equal("tls: first record does not look like a TLS handshake", await host.NextRejectionAsync());
    }

    [Fact]
    public async Task Https_on_an_http_port_is_logged_and_http_keeps_working()
    {
        await using var host = await TlsHost.StartAsync(Settings());
        using var client = new TcpClient("127.0.0.1", host.PlainPort);
        await using var tls = new SslStream(client.GetStream());

        await Assert.ThrowsAnyAsync<Exception>(() => tls.AuthenticateAsClientAsync("localhost"));

        Assert.Equal("http: client sent a TLS handshake to a plain HTTP port", await host.NextRejectionAsync());
        Assert.EndsWith(
            "\r\n\r\nFalse nobody",
            await TlsHost.SendAsync(host.PlainPort, "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray()),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task TLS_1_2_and_1_3_are_supported_and_no_ALPN_protocol_is_chosen(SslProtocols version)
    {
        await using var host = await TlsHost.StartAsync(Settings());
        using var client = new TcpClient("127.0.0.1", host.SecurePort);
        await using var tls = new SslStream(client.GetStream());

        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = version,
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
#pragma warning disable CA5359 // What is tested is the server's side.
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
#pragma warning restore CA5359
        });
        await tls.WriteAsync("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray());
        using var reader = new StreamReader(tls);

        Assert.EndsWith("\r\n\r\nTrue nobody", await reader.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Equal(version, tls.SslProtocol);
        Assert.True(tls.NegotiatedApplicationProtocol.Protocol.IsEmpty);
    }

    [Fact]
    public async Task Large_bodies_are_transferred_in_both_directions()
    {
        await using var host = await TlsHost.StartAsync(Settings());
        using var handler = TlsHost.HandlerOf(client: null, _tls.Authority);
        using var http = new HttpClient(handler);
        var sent = new byte[5 << 20];
        new Random(1).NextBytes(sent);

        using var content = new ByteArrayContent(sent);
        using var response = await http.PostAsync(new Uri($"https://localhost:{host.SecurePort}/"), content);

        Assert.Equal(sent, await response.Content.ReadAsByteArrayAsync());
    }

    [Fact]
    public async Task Rotating_certificates_under_load_fails_no_request()
    {
        const int Swaps = 10;
        IssuedCertificate[] sources = [_tls.Authority.Issue("first"), _tls.Authority.Issue("second")];
        await using var host = await TlsHost.StartAsync(Settings());
        using var stop = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            var served = 0;
            while (!stop.IsCancellationRequested)
            {
                Assert.Equal("True nobody", await host.GetAsync(client: null, _tls.Authority)); // Each request makes a new handshake.
                served++;
            }

            return served;
        })).ToArray();

        for (var swap = 0; swap < Swaps; swap++)
        {
            var source = sources[swap % 2];
            _tls.Good.ReplaceBy(source);
            await Poll.UntilAsync(
                "the new certificate is shown", async () => await PresentedSerialAsync(host) == source.SerialNumber ? "yes" : null,
                explain: () => "");
        }

        await stop.CancelAsync();
        Assert.All(await Task.WhenAll(clients), served => Assert.NotEqual(0, served));
        Assert.Empty(host.Rejections);
    }

    private static async Task<string> PresentedSerialAsync(TlsHost host)
    {
        using var client = new TcpClient("127.0.0.1", host.SecurePort);
        var serial = "";
#pragma warning disable CA5359 // It only looks which certificate is shown.
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, certificate, _, _) =>
        {
            serial = certificate?.GetSerialNumberString();
            return true;
        });
#pragma warning restore CA5359
        await tls.AuthenticateAsClientAsync("localhost");
        return serial ?? "";
    }

    private TlsSettings Settings(params string[] more) =>
        TestSettings.FromFlags(["--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, .. more]).ClientTls;
}
