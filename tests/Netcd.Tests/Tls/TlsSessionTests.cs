using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Tls;
using Netcd.Platform.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Tests.Tls.Chains;
using Netcd.Tls;
using Org.BouncyCastle.Asn1.X509;

namespace Netcd.Tests.Tls;

/// <summary>What the direct calls to OpenSSL add: resumed sessions, alerts and more kinds of keys.</summary>
public sealed class TlsSessionTests : IDisposable
{
    private readonly CertificateFolder _tls = new();
    private readonly TestClock _clock = new(DateTimeOffset.UtcNow);

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData("-tls1_2", "revoked", "alert bad certificate")]
    [InlineData("-tls1_3", "revoked", "alert bad certificate")]
    [InlineData("-tls1_2", "expired", "alert certificate expired")]
    [InlineData("-tls1_3", "expired", "alert certificate expired")]
    [InlineData("-tls1_2", "unknown authority", "alert unknown ca")]
    [InlineData("-tls1_3", "unknown authority", "alert unknown ca")]
    public async Task A_session_is_resumed_only_while_its_certificate_would_pass(string version, string fault, string alert)
    {
        using var between = new TestAuthority("between", _tls.Path, _tls.Authority);
        var alice = between.Issue("alice", new CertificateSpec { NotAfter = _clock.GetUtcNow().AddHours(1) });
        var settings = TestSettings.FromFlags(
            "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--trusted-ca-file", _tls.Authority.File,
            "--client-crl-file", between.Revoke());
        await using var host = await TlsHost.StartAsync(settings.ClientTls, _clock);
        string[] certificate = ["-cert", alice.CertFile, "-key", alice.KeyFile, "-cert_chain", between.File];
        string[] resume = [version, "-sess_in", _tls.Child("session")];
        await GetAsync(host, [version, .. certificate, "-sess_out", resume[^1]]);
        Assert.Matches("(?s)Reused, .*True alice/between/ca", await GetAsync(host, resume));

        if (fault == "revoked")
        {
            between.Revoke(alice);
        }
        else if (fault == "expired")
        {
            _clock.StepWallClock(TimeSpan.FromHours(2));
        }
        else
        {
            File.Copy(_tls.UntrustedAuthority.File, _tls.Authority.File, overwrite: true);
        }

        Assert.Contains(alert, await GetAsync(host, [.. resume, .. certificate]), StringComparison.Ordinal);
        Assert.Contains(fault, await host.NextRejectionAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("200 OK", await GetAsync(host, resume), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Ed25519", 255)]
    [InlineData("RSA", 1024)]
    public async Task A_member_serves_and_dials_with_any_key_that_Go_takes(string algorithm, int bits)
    {
        var ca = CertificateDraft.NewCa("ca", issuer: null);
        var own = new CertificateDraft("own") { Issuer = ca, Key = CertificateDraft.NewKey(algorithm, bits) };
        own.Set(X509Extensions.SubjectAlternativeName, new GeneralNames(new GeneralName(GeneralName.DnsName, "own")));
        var (file, caFile) = (_tls.Child("own.pem"), _tls.Child("own-ca.pem"));
        await File.WriteAllTextAsync(file, own.Pem + own.KeyPem);
        await File.WriteAllTextAsync(caFile, ca.Pem);
        var settings = TestSettings.FromFlags("--cert-file", file, "--key-file", file, "--trusted-ca-file", caFile).ClientTls;
        await using var host = await TlsHost.StartAsync(settings);
        var files = new TlsFileReloader(settings, _clock, NullLogger.Instance);
        var dialing = new PeerTls(files, _clock).Begin("localhost").Options with
        {
            Verifier = new CertificateVerifier(new TlsPolicy(), files.Current, _clock, ["own"]),
        };

        using var http = new HttpClient(HttpClientTls.Apply(dialing, new SocketsHttpHandler { UseProxy = false }, isHttps: true));

        Assert.Equal("True own/ca", await http.GetStringAsync(new Uri($"https://127.0.0.1:{host.SecurePort}/")));
    }

    [Fact]
    public async Task A_strong_key_is_served_under_an_intermediate_with_a_short_one()
    {
        var between = CertificateDraft.NewCa("between", CertificateDraft.NewCa("ca", issuer: null));
        between.Key = CertificateDraft.NewKey("RSA", 1024);
        var own = new CertificateDraft("own") { Issuer = between };
        var file = _tls.Child("own.pem");
        await File.WriteAllTextAsync(file, own.Pem + between.Pem + own.KeyPem);
        await using var host = await TlsHost.StartAsync(TestSettings.FromFlags("--cert-file", file, "--key-file", file).ClientTls);

        Assert.Matches("(?s)1 s:CN ?= ?between.*200 OK", await GetAsync(host, []));
    }

    /// <summary>Also the only run on Linux of what other systems use.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Both_kinds_of_sessions_carry_bytes_in_both_directions_at_once(bool isServerDirect, bool isClientDirect)
    {
        var settings = TestSettings.FromFlags(
            "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--trusted-ca-file", _tls.Authority.File);
        var files = new TlsFileReloader(settings.ClientTls, _clock, NullLogger.Instance);
        var serving = new TlsServer(files, _clock).Begin(offersHttp2: true);
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        using var dialed = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        await using var server = Open(serving.Options, await listener.AcceptTcpClientAsync(), isServerDirect);
        await using var client = Open(new PeerTls(files, _clock).Begin("localhost").Options, dialed, isClientDirect);
        await Task.WhenAll(server.HandshakeAsync(CancellationToken.None), client.HandshakeAsync(CancellationToken.None));
        var sent = RandomNumberGenerator.GetBytes(3_000_001);
        var received = new byte[sent.Length];

        var echoing = server.Stream.CopyToAsync(server.Stream, bufferSize: 5000);
        await Task.WhenAll(client.Stream.WriteAsync(sent).AsTask(), client.Stream.ReadExactlyAsync(received).AsTask());
        await client.ShutdownAsync();
        await echoing;

        Assert.True(sent.SequenceEqual(received));
        Assert.Equal(("localhost", "good"), (server.ServerName, serving.Validation().CommonNames[0]));

        static ITlsSession Open(TlsHandshake handshake, TcpClient socket, bool isDirect) =>
            isDirect ? handshake.Open(socket.GetStream()) : new SslStreamSession(socket.GetStream(), handshake);
    }

    [Theory]
    [InlineData(true, "P-384:X25519:P-256", "prime256v1")]
    [InlineData(true, "P-521:P-256", "prime256v1")]
    [InlineData(true, "P-384", "secp384r1")]
    [InlineData(true, "X25519:P-256", "X25519")]
    [InlineData(false, "P-384:P-256", "secp384r1")]
    public async Task A_backlog_asks_for_a_cheaper_key_exchange_if_the_client_has_one(bool isBacklogged, string groups, string chosen)
    {
        var settings = TestSettings.FromFlags("--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile);
        var server = new TlsServer(new TlsFileReloader(settings.ClientTls, _clock, NullLogger.Instance), _clock);
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        await ConnectAsync("P-256"); // Shows that the system allows it.

        var seen = await ConnectAsync(groups);

        Assert.Matches($"Temp Key: .*{chosen}", seen);
        Assert.Equal(!isBacklogged, seen.Contains("New Session Ticket", StringComparison.Ordinal));

        async Task<string> ConnectAsync(string offered)
        {
            var output = GetAsync(((IPEndPoint)listener.LocalEndpoint).Port, ["-groups", offered]);
            using var socket = await listener.AcceptTcpClientAsync();
            await using var session = (server.Begin(false).Options with { IsBacklogged = isBacklogged }).Open(socket.GetStream());
            await session.HandshakeAsync(CancellationToken.None);
            await session.ShutdownAsync();
            return await output;
        }
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task The_request_for_a_certificate_names_the_CAs(string version)
    {
        var settings = TestSettings.FromFlags(
            "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--trusted-ca-file", _tls.Authority.File);
        await using var host = await TlsHost.StartAsync(settings.ClientTls, _clock);

        var output = await GetAsync(host, [version, "-cert", _tls.Good.CertFile, "-key", _tls.Good.KeyFile]);

        Assert.Matches("Acceptable client certificate CA names\nCN ?= ?ca\n", output);
    }

    [Theory]
    [InlineData("-addreject", "clientAuth", false)]
    [InlineData("-addreject", "anyExtendedKeyUsage", false)]
    [InlineData("-addtrust", "emailProtection", false)]
    [InlineData("-addreject", "serverAuth", true)]
    [InlineData("-addtrust", "clientAuth", true)]
    [Trait("Tier", "Integration")]
    public async Task The_marks_of_a_CA_count_even_below_a_trusted_root(string mark, string use, bool isServed)
    {
        using var marked = new TestAuthority("marked", _tls.Path, _tls.Authority);
        var alice = marked.Issue("alice");
        var bundle = _tls.Child("bundle.pem");
        var block = ChildProcess.Succeed(Installed.Find("openssl"), ["x509", "-in", marked.File, "-trustout", mark, use]);
        await File.WriteAllTextAsync(bundle, $"{_tls.Authority.Pem}\n{block}");
        var settings = TestSettings.FromFlags(
            "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--trusted-ca-file", bundle);
        await using var host = await TlsHost.StartAsync(settings.ClientTls, _clock);

        var output = await GetAsync(host, ["-cert", alice.CertFile, "-key", alice.KeyFile, "-cert_chain", marked.File]);

        Assert.Equal(isServed, output.Contains("200 OK", StringComparison.Ordinal));

        var client = SharedSource.X509.TrustedCas.OfServers(Netcd.Tls.CertificateFile.ReadServerCas("--cacert", bundle));
        var (leaf, sent) = (Netcd.Tls.CertificateFile.Read("", alice.CertFile)[0], Netcd.Tls.CertificateFile.Read("", marked.File));
        var problem = client.FindPath(leaf, sent, chain: null, leaf.NotBefore.AddMinutes(1)).Problem;
        Assert.Equal((mark, use) == ("-addreject", "clientAuth") ? null : SharedSource.X509.PathSearch.DistrustedAuthority, problem);
    }

    [Fact]
    public void A_client_downloads_no_certificate() => Assert.All(
        [SharedSource.X509.TrustedCas.OfServers(authorities: null), SharedSource.X509.TrustedCas.OfServers(authorities: [])],
        static trusted => Assert.True(trusted.CreateClientOptions(own: null).CertificateChainPolicy?.DisableCertificateDownloads));

    private static Task<string> GetAsync(TlsHost host, string[] options) => GetAsync(host.SecurePort, options);

    private static async Task<string> GetAsync(int port, string[] options)
    {
        const string Script = @"printf 'GET / HTTP/1.0\r\n\r\n' | openssl s_client -ign_eof -connect ""$@"" 2>&1";
        using var client = Process.Start(
            new ProcessStartInfo("sh", ["-c", Script, "sh", $"127.0.0.1:{port}", .. options]) { RedirectStandardOutput = true });
        return await client!.StandardOutput.ReadToEndAsync();
    }
}
