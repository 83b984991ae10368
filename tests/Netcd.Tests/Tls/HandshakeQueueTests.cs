using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using Netcd.Http.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Tls;

/// <summary>The test runs each step of the server's handshakes itself, as a member that is short of CPU would.</summary>
public sealed class HandshakeQueueTests : IAsyncLifetime
{
    private readonly CertificateFolder _tls = new();
    private readonly TestClock _clock = new(DateTimeOffset.UtcNow);
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _scheduled = [];
    private readonly List<Client> _clients = [];
    private readonly HandshakeQueue _queue;
    private TlsHost? _host;

    public HandshakeQueueTests() => _queue = new(stepsMax: 1, _scheduled.Enqueue);

    private TlsHost Host => _host ?? throw new InvalidOperationException("It was never started.");

    public async ValueTask InitializeAsync()
    {
        var server = _tls.Authority.Issue("server");
        _host = await TlsHost.StartAsync(
            TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls, _clock, _queue);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _clients.ForEach(static client => client.Socket.Dispose());
        _tls.Dispose();
    }

    [Fact]
    public async Task Time_in_the_queue_does_not_count_against_a_handshake()
    {
        var client = await ConnectAsync(isGrpc: false);
        _clock.Advance(TimeSpan.FromMinutes(1));
        await BeginAsync(client);
        _clock.Advance(TimeSpan.FromMinutes(1));
        await StepAsync();

        await client.Tls.WriteAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray());
        using var response = new StreamReader(client.Tls);
        Assert.EndsWith("True nobody", await response.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Empty(Host.Rejections);
    }

    [Fact]
    public async Task A_handshake_that_has_begun_is_finished_before_another_begins()
    {
        var (older, newer) = (await ConnectAsync(isGrpc: true), await ConnectAsync(isGrpc: true));
        Assert.Single(_scheduled);

        await BeginAsync(older);
        await StepAsync();

        Assert.Equal((1, 1), (Host.Handshakes, _queue.Count));
        await BeginAsync(newer);
    }

    [Fact]
    public async Task A_probe_waits_for_no_crowd_of_grpc_clients()
    {
        await ConnectAsync(isGrpc: true);
        var probe = await ConnectAsync(isGrpc: false);
        await ConnectAsync(isGrpc: true);

        await BeginAsync(probe);

        Assert.Equal(1, Host.Handshakes);
    }

    [Fact]
    public async Task Http_clients_do_not_starve_grpc_clients()
    {
        var grpc = await ConnectAsync(isGrpc: true);
        var http = await ConnectAsync(isGrpc: false);
        await ConnectAsync(isGrpc: false);
        await BeginAsync(http);
        await StepAsync();

        await BeginAsync(grpc);

        Assert.Equal(2, Host.Handshakes);
    }

    [Fact]
    public async Task No_handshake_begins_for_a_client_that_has_left()
    {
        var client = await ConnectAsync(isGrpc: true);
        client.Socket.Client.Shutdown(SocketShutdown.Send);
        await Poll.UntilAsync("the server sees it leave", () => Host.ClosedConnections == 1);

        await StepAsync();

        Assert.Equal("EOF", await Host.NextRejectionAsync());
        Assert.Equal(0, Host.Handshakes);
    }

    /// <summary>Returns once the ClientHello waits in the queue.</summary>
    private async Task<Client> ConnectAsync(bool isGrpc)
    {
        var waiting = _queue.Count;
        using var handler = TlsHost.HandlerOf(client: null, _tls.Authority);
        handler.SslOptions.TargetHost = "localhost";
        handler.SslOptions.ApplicationProtocols = [SslApplicationProtocol.Http2, .. isGrpc ? [] : new[] { SslApplicationProtocol.Http11 }];
        var socket = new TcpClient("127.0.0.1", Host.SecurePort);
        var tls = new SslStream(socket.GetStream());
        _clients.Add(new Client(socket, tls, tls.AuthenticateAsClientAsync(handler.SslOptions)));
        await Poll.UntilAsync("its ClientHello waits", () => _queue.Count == waiting + 1);
        return _clients[^1];
    }

    /// <summary>Runs one step, which must be this client's first, and returns once its second waits.</summary>
    private async Task BeginAsync(Client client)
    {
        var waiting = _queue.Count;
        await StepAsync();
        await client.Handshake.WaitAsync(TimeSpan.FromSeconds(30));
        await Poll.UntilAsync("its next step waits", () => _queue.Count == waiting);
    }

    private async Task StepAsync()
    {
        await Poll.UntilAsync("a step is scheduled", () => !_scheduled.IsEmpty);
        Assert.True(_scheduled.TryDequeue(out var step));
        await Task.Run(step.Execute);
    }

    private sealed record Client(TcpClient Socket, SslStream Tls, Task Handshake);
}
