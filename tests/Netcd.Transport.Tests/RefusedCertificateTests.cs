using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Raft;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Transport.Tests;

/// <summary>
/// A member logs that a peer rejected its certificate, although the rejection arrives after its own handshake has completed.
/// </summary>
[Trait("Tier", "Integration")]
public sealed class RefusedCertificateTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_rejection_by_etcd_is_logged_with_its_TLS_alert()
    {
        using var data = new TemporaryDirectory();
        var options = new ServerOptions { Name = "e", DataDir = data.Path, HasPeerTls = true };
        using var etcd = ServerProcess.Launch(ServerProgram.Etcd, options with
        {
            Extra =
            [
                "--peer-cert-file", _tls.Good.CertFile, "--peer-key-file", _tls.Good.KeyFile, "--peer-client-cert-auth",
                "--peer-trusted-ca-file", _tls.Authority.File, "--logger=zap",
            ],
        });
        await using var host = await DialAsync(options.PeerUrl);

        await UntilLoggedAsync(
            host.Log,
            $"remote error: tls: bad certificate; the member at 127.0.0.1:{options.PeerPort} does not accept this one's "
                + "--peer-cert-file: its log says why");
    }

    [Fact]
    public async Task A_rejection_without_an_alert_is_logged()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        using var presented = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile);
        using var stop = new CancellationTokenSource();
        var serving = RejectAllAsync(listener, presented, stop.Token);
        await using (var host = await DialAsync($"https://127.0.0.1:{port}"))
        {
            await UntilLoggedAsync(
                host.Log,
                $"; the member at 127.0.0.1:{port} stopped, or does not accept this one's --peer-cert-file: its log says why");
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
    }

    private async Task<PeerHost> DialAsync(string url)
    {
        var host = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), new RecordingReceiver(), TimeProvider.System,
            new FixedPeerTls(_tls.Authority, _tls.UntrustedAuthority.Issue("evil")));
        host.Transport.AddPeer(new MemberId(0xb), [url]);
        return host;
    }

    private static async Task UntilLoggedAsync(RecordingLog log, string text) => await Poll.UntilAsync(
        "the refusal is told", () => Task.FromResult(log.Has(text) ? "yes" : null), explain: () => log.All);

    /// <summary>Closes each connection after its handshake.</summary>
    private static async Task RejectAllAsync(TcpListener listener, X509Certificate2 presented, CancellationToken stopped)
    {
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync(stopped);
            await using var tls = new SslStream(client.GetStream());
            try
            {
                await tls.AuthenticateAsServerAsync(
                    new SslServerAuthenticationOptions { ServerCertificate = presented }, stopped);
            }
            catch (Exception failure) when (failure is AuthenticationException or IOException)
            {
                // The client has disconnected.
            }
        }
    }
}
