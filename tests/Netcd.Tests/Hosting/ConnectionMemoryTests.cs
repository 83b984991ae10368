using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Hosting;

public sealed class ConnectionMemoryTests : IDisposable, IRejectedConnectionListener, IHttpHandler
{
    private const long Limit = 64 * MemoryBudget.MiB;
    private const long Short = (Limit / 3 * 2) - (Limit / 64);
    private const long Danger = Limit / 4 * 3;

    private readonly CertificateFolder _tls = new();
    private readonly ListenPorts _ports = new(ListenSocket.Open);
    private readonly ConcurrentQueue<string> _rejections = [];
    private readonly int _port = FreePorts.Take();
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly GuardCounters _guards;
    private readonly ConnectionMemory _memory;
    private MemoryUse _use = new(Limit, UsedBytes: 0, LiveBytes: 0, Collection: 0);
    private long _liveBytes;

    public ConnectionMemoryTests()
    {
        _guards = new GuardCounters(_clock, NullLogger.Instance);
        _memory = new ConnectionMemory(new MemoryGauge(() => _use, Collect, _clock), this, _guards, _clock) { BytesMin = 0 };
        Enter("10.0.0.0");
    }

    public void Dispose()
    {
        _ports.Dispose();
        _tls.Dispose();
    }

    [Fact]
    public async Task Garbage_and_live_objects_just_below_the_threshold_keep_nobody_out()
    {
        Fill(Short);
        var ticket = Enter("10.0.0.1");

        Assert.True(await ticket.AdmitAsync(Preface.Http2));
        Assert.Equal((false, 0), (ticket.IsInOverflow, _guards.CountOf(Guard.ConnectionMemory)));
    }

    [Fact]
    public async Task A_burst_waits_for_the_next_measurement_and_is_not_refused()
    {
        const int Fitting = (int)(Limit / 3 / ConnectionMemory.LargeBytes) + 1;
        Task<bool>[] admissions = [.. Enumerable.Range(0, Fitting + 9).Select(_ => Enter("10.0.0.1").AdmitAsync(Preface.Http2).AsTask())];
        Assert.Equal(Fitting, admissions.Count(static admission => admission.IsCompleted));

        _clock.Advance(ConnectionMemory.MeasureInterval);

        Assert.DoesNotContain(false, await Task.WhenAll(admissions));
        Assert.Equal(0, _guards.CountOf(Guard.ConnectionMemory));
    }

    [Fact]
    public void A_fragmented_heap_is_compacted_at_a_limited_rate()
    {
        List<CollectionKind> collections = [];
        var half = new MemoryUse(Limit, Limit / 2, Limit / 2, Collection: 0) { IsFragmented = true };
        var gauge = new MemoryGauge(() => half, collections.Add, _clock);

        gauge.Measure(wantsRoom: false);
        gauge.Measure(wantsRoom: false);

        Assert.Equal([CollectionKind.Compacting], collections);
    }

    [Fact]
    public void A_shortage_ends_with_its_cause_in_a_quiet_member()
    {
        Fill(Short + 1);
        var waiting = Enter("10.0.0.1");
        Assert.True(waiting.IsInOverflow);

        _liveBytes = Limit / 2;
        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.False(waiting.IsInOverflow);
        Assert.False(Enter("10.0.0.1").IsInOverflow);
    }

    [Theory]
    [InlineData(Danger, 0)]
    [InlineData(Danger + 1, 456)]
    public void The_newest_connections_are_closed_only_when_memory_is_about_to_run_out(long liveBytes, int closed)
    {
        var tickets = EnterMany(500);

        Fill(liveBytes);

        Assert.Equal(tickets[^closed..], tickets.Where(IsClosed));
    }

    [Fact]
    public async Task Silent_connections_close_the_oldest_of_their_own_address_and_no_request()
    {
        Fill(Danger);
        var (probe, other) = (Enter("10.0.0.1"), Enter("10.0.0.2"));
        Assert.True(await probe.AdmitAsync(Preface.Http1));

        var tickets = EnterMany(ConnectionOverflow.HttpMax + 1);

        Assert.Equal(tickets[..2], tickets.Concat([probe, other]).Where(IsClosed));
    }

    [Fact]
    public async Task An_operator_gets_in_and_stays_beside_grpc_clients_that_keep_coming_back()
    {
        await FillGrpcOverflowAsync("10.0.0.1");
        Assert.False(await Enter("10.0.0.1").AdmitAsync(Preface.Http2));

        var command = Enter("10.0.0.2");
        Assert.True(await command.AdmitAsync(Preface.TlsOfGrpc));
        for (var second = 0; second < 2 * ConnectionOverflow.GrpcMax; second++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            Assert.True(await Enter("10.0.0.1").AdmitAsync(Preface.Http2));
        }

        Assert.False(IsClosed(command));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_full_member_serves_its_clients_and_single_requests_and_tells_new_watchers_why_not(string scheme)
    {
        await using var listeners = await ServeAsync();
        using var connected = NewClient(scheme);
        using var late = NewClient(scheme);
        Assert.Equal((200, "served"), await GetAsync(connected, "/v2/keys"));
        Fill(Danger);

        Assert.Equal((503, ConnectionMemory.Reason + "\n"), await GetAsync(late, "/v2/keys?wait=True"));
        foreach (var path in (string[])["/health", "/metrics", "/v2/members", "/v2/keys/watch", "/v3/kv/put"])
        {
            Assert.Equal((200, "served"), await GetAsync(late, path));
        }

        Assert.Equal((200, "served"), await GetAsync(connected, "/v2/keys?wait=true"));
        Assert.Equal([ConnectionMemory.Reason], _rejections);
        Assert.NotEqual(0, _guards.CountOf(Guard.ConnectionMemory));
    }

    [Fact]
    public async Task A_refused_grpc_client_gets_a_GOAWAY_and_no_handshake()
    {
        await using var listeners = await ServeAsync();
        await FillGrpcOverflowAsync("127.0.0.1");
        _rejections.Clear();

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
        Fill(Danger);

        Assert.Equal(503, (await GetAsync(http, "/v3/watch")).Status);
        Assert.Equal(200, (await GetAsync(http, $"http://127.0.0.1:{peer}/v3/watch")).Status);
        Assert.Equal(200, (await GetAsync(http, $"http://127.0.0.1:{metrics}/v3/watch")).Status);
    }

    void IRejectedConnectionListener.OnRejected(RejectedConnection connection) => _rejections.Enqueue(connection.Reason);

    ValueTask IHttpHandler.HandleAsync(HttpExchange exchange)
    {
        exchange.Write("served"u8);
        return ValueTask.CompletedTask;
    }

    private static bool IsClosed(ConnectionMemory.Ticket ticket) => ((FakeConnection)ticket.Connection).IsAborted;

    private ConnectionMemory.Ticket Enter(string address) =>
        _memory.Enter(new FakeConnection { RemoteEndPoint = new IPEndPoint(IPAddress.Parse(address), port: 1) });

    private ConnectionMemory.Ticket[] EnterMany(int count) => [.. Enumerable.Range(0, count).Select(_ => Enter("10.0.0.1"))];

    /// <summary>Fills the rest of the heap with old garbage, and lets the gauge collect it and read the result.</summary>
    private void Fill(long liveBytes)
    {
        (_use, _liveBytes) = (_use with { UsedBytes = Limit }, liveBytes);
        Enter("10.0.0.0").Dispose();
        _clock.Advance(2 * ConnectionMemory.MeasureInterval);
    }

    private void Collect(CollectionKind kind) =>
        _use = kind == CollectionKind.Young ? _use : new MemoryUse(Limit, _liveBytes, _liveBytes, _use.Collection + 1);

    /// <summary>The last of these clients evicts the first.</summary>
    private async Task FillGrpcOverflowAsync(string address)
    {
        Fill(Danger);
        for (var count = 0; count <= ConnectionOverflow.GrpcMax; count++)
        {
            Assert.True(await Enter(address).AdmitAsync(Preface.Http2));
        }
    }

    private static async Task<(int Status, string Body)> GetAsync(HttpClient client, string path)
    {
        using var response = await client.GetAsync(new Uri(client.BaseAddress!, path));
        return ((int)response.StatusCode, Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync()));
    }

    private HttpClient NewClient(string scheme) =>
        new(TlsHost.HandlerOf(client: null, _tls.Authority)) { BaseAddress = new Uri($"{scheme}://{IPAddress.Loopback}:{_port}") };

    private PortServer NewServer() => new(_ports, PortLimits.Default, this, _guards, NullLoggerFactory.Instance) { Memory = _memory };

    private Task<HttpListeners> ServeAsync()
    {
        var server = _tls.Authority.Issue("server");
        var settings = TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls;
        ListenPortTests.Open(
            _ports, $"http://127.0.0.1:{_port},https://127.0.0.1:{_port}",
            new TlsFileReloader(settings, TimeProvider.System, NullLogger.Instance));
        return NewServer().ServeClientsAsync(new ClientHandlers(this), new OpenHandler());
    }

    private sealed class OpenHandler : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection) => new TaskCompletionSource().Task;
    }

    private sealed class FakeConnection : DefaultConnectionContext
    {
        public bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
