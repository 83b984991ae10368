using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Server.Memory;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Hosting;

public sealed class ConnectionMemoryTests : IDisposable, IRejectedConnectionListener, IHttpHandler
{
    private readonly CertificateFolder _tls = new();
    private readonly ListenPorts _ports = new(ListenSocket.Open);
    private readonly ConcurrentQueue<string> _rejections = [];
    private readonly int _port = FreePorts.Take();
    private long _bytesMax;

    public void Dispose()
    {
        _ports.Dispose();
        _tls.Dispose();
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_full_member_serves_its_clients_and_probes_and_tells_others_why_not(string scheme)
    {
        _bytesMax = ConnectionCost.Of(isTls: true, isHttp2: true);
        await using var listeners = await ServeAsync();
        using var connected = NewClient(scheme);
        using var late = NewClient(scheme);
        Assert.Equal((200, "served"), await GetAsync(connected, "/v2/keys"));

        Assert.Equal((503, ConnectionMemory.Reason + "\n"), await GetAsync(late, "/v2/keys"));
        foreach (var path in (string[])["/health", "/livez", "/readyz", "/metrics"])
        {
            Assert.Equal((200, "served"), await GetAsync(late, path));
        }

        Assert.Equal((200, "served"), await GetAsync(connected, "/v2/keys"));
        Assert.Equal([ConnectionMemory.Reason], _rejections);
        connected.Dispose();
        await Poll.UntilAsync(
            "the next client fits", async () => await GetAsync(late, "/v2/keys") is (200, var body) ? body : null, static () => "");
    }

    [Fact]
    public async Task A_connection_counts_only_what_its_protocol_takes()
    {
        _bytesMax = ConnectionCost.Of(isTls: true, isHttp2: true) + ConnectionCost.Of(isTls: false, isHttp2: false);
        await using var listeners = await ServeAsync();
        using HttpClient first = NewClient("http"), second = NewClient("http"), third = NewClient("http");

        Assert.Equal(200, (await GetAsync(first, "/")).Status);
        Assert.Equal(200, (await GetAsync(second, "/")).Status);
        Assert.Equal(503, (await GetAsync(third, "/")).Status);
    }

    [Fact]
    public async Task A_grpc_client_that_does_not_fit_gets_a_GOAWAY_and_no_handshake()
    {
        await using var listeners = await ServeAsync();

        var frame = await TlsHost.SendAsync(_port, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        Assert.Equal(('\a', frame.Length - 9, ConnectionMemory.Reason), (frame[3], (int)frame[2], frame[17..]));

        using var socket = new TcpClient("127.0.0.1", _port);
        await using var tls = new SslStream(socket.GetStream());
        await Assert.ThrowsAsync<IOException>(() => tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", ApplicationProtocols = [SslApplicationProtocol.Http2] }));
        Assert.Equal([ConnectionMemory.Reason, ConnectionMemory.Reason], _rejections);
    }

    [Fact]
    public async Task Peers_and_scrapers_need_none_of_the_memory_of_clients()
    {
        var (peer, metrics) = (FreePorts.Take(), FreePorts.Take());
        ListenPortTests.Open(_ports, $"http://127.0.0.1:{peer}", tls: null, PortKind.Peer);
        ListenPortTests.Open(_ports, $"http://127.0.0.1:{metrics}", tls: null, PortKind.Metrics);
        await using var clients = await ServeAsync();
        await using var peers = await NewServer().ServePeersAsync(this);
        await using var scrapers = await NewServer().ServeMetricsAsync(this);
        using var http = NewClient("http");

        Assert.Equal(503, (await GetAsync(http, "/raft")).Status);
        Assert.Equal(200, (await GetAsync(http, $"http://127.0.0.1:{peer}/raft")).Status);
        Assert.Equal(200, (await GetAsync(http, $"http://127.0.0.1:{metrics}/raft")).Status);
    }

    [Fact]
    public void Connections_that_have_sent_nothing_do_not_count_as_grpc()
    {
        var (plain, grpc) = (ConnectionCost.Of(isTls: false, isHttp2: false), ConnectionCost.Of(isTls: false, isHttp2: true));
        var memory = new ConnectionMemory(() => 2 * grpc, this, TimeProvider.System);

        var connections = Connect(memory.Admit(plain, new OpenHandler(), overflow: null, spareBytes: grpc - plain), count: 4);
        Assert.Empty(_rejections);

        foreach (var connection in connections[..2])
        {
            connection.Transport = new FakeTransport(PipeReader.Create(Stream.Null), PipeWriter.Create(Stream.Null));
            _ = memory.Recount(isHttp2: true, new OpenHandler()).OnConnectedAsync(connection);
        }

        Assert.Equal([ConnectionMemory.Reason], _rejections);
    }

    [Fact]
    public void The_overflow_closes_its_oldest_connection()
    {
        var handler = new ConnectionMemory(() => 0, this, TimeProvider.System).Admit(bytes: 1, new OpenHandler(), new OpenHandler());

        var connections = Connect(handler, ConnectionMemory.OverflowMax + 2);

        Assert.Equal(connections[..2], connections.Where(static connection => connection.IsAborted));
    }

    [Fact]
    public void The_newest_connections_are_closed_when_the_stores_need_their_memory()
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        _bytesMax = 18;
        var isHeapShort = true;
        var memory = new ConnectionMemory(() => _bytesMax, this, clock) { BytesMin = 8, IsHeapShort = () => isHeapShort };
        var connections = Connect(memory.Admit(bytes: 1, new OpenHandler(), overflow: null), count: 18);

        _bytesMax = 16;
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(_rejections);

        (_bytesMax, isHeapShort) = (8, false);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(_rejections);

        isHeapShort = true;
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(connections[9..], connections.Where(static connection => connection.IsAborted));
        Assert.Equal(9, _rejections.Count);
    }

    [Fact]
    public void Connections_get_what_the_stores_leave_and_never_less_than_an_eighth()
    {
        var budget = new MemoryBudget(192 * MemoryBudget.MiB);

        Assert.Equal(109, budget.ConnectionBytesMax(storeBytes: 0, v2Bytes: 0) / MemoryBudget.MiB);
        Assert.Equal(24, budget.ConnectionBytesMax(budget.StoreBytesMax, v2Bytes: 0) / MemoryBudget.MiB);
        Assert.Equal(24, budget.ConnectionBytesMax(storeBytes: 0, budget.V2BytesMax(storeBytes: 0)) / MemoryBudget.MiB);
    }

    void IRejectedConnectionListener.OnRejected(RejectedConnection connection) => _rejections.Enqueue(connection.Reason);

    ValueTask IHttpHandler.HandleAsync(HttpExchange exchange)
    {
        exchange.Write("served"u8);
        return ValueTask.CompletedTask;
    }

    private static FakeConnection[] Connect(ConnectionHandler handler, int count)
    {
        FakeConnection[] connections = [.. Enumerable.Range(0, count).Select(static _ => new FakeConnection())];
        Array.ForEach(connections, connection => _ = handler.OnConnectedAsync(connection));
        return connections;
    }

    private static async Task<(int Status, string Body)> GetAsync(HttpClient client, string path)
    {
        using var response = await client.GetAsync(new Uri(client.BaseAddress!, path));
        return ((int)response.StatusCode, Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync()));
    }

    private HttpClient NewClient(string scheme) =>
        new(TlsHost.HandlerOf(client: null, _tls.Authority)) { BaseAddress = new Uri($"{scheme}://{IPAddress.Loopback}:{_port}") };

    private PortServer NewServer() => new(_ports, PortLimits.Default, this, NullLoggerFactory.Instance);

    private Task<HttpListeners> ServeAsync()
    {
        var server = _tls.Authority.Issue("server");
        var settings = TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls;
        ListenPortTests.Open(
            _ports, $"http://127.0.0.1:{_port},https://127.0.0.1:{_port}",
            new TlsFileReloader(settings, TimeProvider.System, NullLogger.Instance));
        return NewServer().ServeClientsAsync(new ClientHandlers(this), new OpenHandler(), () => _bytesMax);
    }

    private sealed class OpenHandler : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection) => new TaskCompletionSource().Task;
    }

    private sealed record FakeTransport(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class FakeConnection : DefaultConnectionContext
    {
        public bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
