using System.Net.Security;
using System.Net.Sockets;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Tls;

/// <summary>A client that connects but does not complete the handshake is disconnected, and does not block other clients.</summary>
public sealed class SilentClientTests : IAsyncLifetime
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly CertificateFolder _tls = new();
    private readonly TestClock _clock = new(DateTimeOffset.UtcNow);
    private TlsHost? _host;

    private TlsHost Host => _host ?? throw new InvalidOperationException("It was never started.");

    public async ValueTask InitializeAsync()
    {
        var server = _tls.Authority.Issue("server");
        _host = await TlsHost.StartAsync(
            TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls, _clock);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _tls.Dispose();
    }

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 22, 3, 1, 2, 0, 1 })] // The start of a ClientHello.
    public async Task An_unfinished_handshake_times_out_after_ten_seconds(byte[] sent)
    {
        using var client = new TcpClient("127.0.0.1", Host.SecurePort);
        await client.GetStream().WriteAsync(sent);
        await WaitForHandshakesAsync(1);
        await Poll.UntilAsync("the server has read what was sent", () => Host.Handshakes == Math.Sign(sent.Length));

        _clock.Advance(HandshakeTimeout - TimeSpan.FromMilliseconds(1));
        Assert.Empty(Host.Rejections);
        _clock.Advance(TimeSpan.FromMilliseconds(1));

        Assert.Equal(0, await ReadAsync(client));
        Assert.Equal("tls: no handshake within 10 s", await Host.NextRejectionAsync());
    }

    [Fact]
    public async Task A_client_has_a_minute_once_the_server_has_responded()
    {
        using var hello = new MemoryStream();
        await using var tls = new SslStream(hello, leaveInnerStreamOpen: true);
        await Assert.ThrowsAsync<IOException>(() => tls.AuthenticateAsClientAsync("localhost"));
        using var client = new TcpClient("127.0.0.1", Host.SecurePort);
        await client.GetStream().WriteAsync(hello.ToArray());
        Assert.Equal(1, await ReadAsync(client));

        _clock.Advance(TimeSpan.FromSeconds(59));
        Assert.Empty(Host.Rejections);
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("tls: no handshake within 60 s", await Host.NextRejectionAsync());
    }

    [Fact]
    public async Task A_client_may_stay_idle_longer_after_the_handshake()
    {
        using var handler = TlsHost.HandlerOf(client: null, _tls.Authority);
        using var http = new HttpClient(handler);
        var url = new Uri($"https://localhost:{Host.SecurePort}/");
        Assert.Equal("True nobody", await http.GetStringAsync(url));

        _clock.Advance(HandshakeTimeout * 2);

        Assert.Equal("True nobody", await http.GetStringAsync(url));
        Assert.Equal(1, Host.Handshakes);
    }

    [Fact]
    public async Task Hundreds_of_silent_clients_block_no_other_and_are_all_disconnected()
    {
        const int Silent = 300;
        var clients = Enumerable.Range(0, Silent).Select(_ => new TcpClient("127.0.0.1", Host.SecurePort)).ToArray();
        await WaitForHandshakesAsync(Silent);

        Assert.Equal("True nobody", await Host.GetAsync(client: null, _tls.Authority));

        _clock.Advance(HandshakeTimeout);
        foreach (var client in clients)
        {
            Assert.Equal(0, await ReadAsync(client));
            client.Dispose();
        }

        await Poll.UntilAsync("all are told", () => Host.Rejections.Count == Silent);
    }

    [Fact]
    public async Task A_port_probe_is_not_logged()
    {
        using var client = new TcpClient("127.0.0.1", Host.SecurePort);
        var stream = client.GetStream();
        await WaitForHandshakesAsync(1);

        client.Client.Shutdown(SocketShutdown.Send);

        Assert.Equal(0, await stream.ReadAsync(new byte[1]));
        Assert.Empty(Host.Rejections);
    }

    private Task WaitForHandshakesAsync(int count) =>
        Poll.UntilAsync("the server waits for them", () => Host.Connections == count);

    private static async Task<int> ReadAsync(TcpClient client) => await client.GetStream().ReadAsync(new byte[1]);
}
