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
using Netcd.Server.Tests.Memory;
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
    private const long WatchBytes = 600;
    private const long Danger = Limit / 4 * 3;

    private readonly CertificateFolder _tls = new();
    private readonly ListenPorts _ports = new(ListenSocket.Open);
    private readonly ConcurrentQueue<string> _rejections = [];
    private readonly int _port = FreePorts.Take();
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly GuardCounters _guards;
    private readonly ConnectionMemory _memory;
    private readonly FakeHeap _heap = new() { LimitBytes = Limit };
    private long _liveBytes;

    public ConnectionMemoryTests()
    {
        _guards = new GuardCounters(_clock, NullLogger.Instance);
        _heap.OnFullCollection = () => _heap.LastFull = _heap.LastFull with { LiveBytes = _heap.UsedBytes = _liveBytes };
        _memory = new(new HeapMonitor(_heap, ownsProcess: true, _clock), this, _guards, _clock, NullLogger.Instance) { BytesMin = 0 };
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
        Assert.Equal((false, 0), (ticket.IsReserved, _guards.CountOf(Guard.ConnectionMemory)));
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
        _heap.UsedBytes = _liveBytes = Limit / 2;
        _heap.CommittedBytes = Limit;

        _clock.Advance(5 * ConnectionMemory.MeasureInterval);

        Assert.Equal([CollectionKind.Compacting], _heap.Started);
    }

    [Fact]
    public void A_shortage_ends_with_its_cause_in_a_quiet_member()
    {
        Fill(Short + 1);
        var waiting = Enter("10.0.0.1");
        Assert.True(waiting.IsReserved);

        _liveBytes = Limit / 2;
        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.False(waiting.IsReserved);
        Assert.False(Enter("10.0.0.1").IsReserved);
    }

    [Theory]
    [InlineData(Danger, 0)]
    [InlineData(Danger + 1, 456)]
    public void The_newest_connections_are_closed_only_when_memory_is_about_to_run_out(long liveBytes, int closed)
    {
        var tickets = EnterMany(500);

        Fill(liveBytes);
        Assert.DoesNotContain(tickets, IsClosed);
        _clock.Advance(ConnectionMemory.DangerTimeMax);

        Assert.Equal(tickets[^closed..], tickets.Where(IsClosed));
    }

    [Fact]
    public void History_is_given_up_before_any_client()
    {
        var tickets = EnterMany(500);
        _memory.OnShortage = () => _liveBytes = Limit / 2;

        Fill(Danger + 1);
        _clock.Advance(5 * ConnectionMemory.DangerTimeMax);

        Assert.DoesNotContain(tickets, IsClosed);
    }

    [Fact]
    public async Task Backlogs_are_dropped_before_a_new_client_is_refused()
    {
        HoldBacklogs(Limit / 2);
        Fill(Short);
        Assert.Equal(0, _guards.CountOf(Guard.SlowReader));

        Fill(Short + 1);
        var client = Enter("10.0.0.1");

        Assert.True(await client.AdmitAsync(Preface.Http2));
        Assert.Equal((false, 1), (client.IsReserved, _guards.CountOf(Guard.SlowReader)));
    }

    [Fact]
    public void Backlogs_are_dropped_before_a_large_connection_is_refused()
    {
        HoldBacklogs(Limit / 2);
        Fill(Limit / 2);

        Assert.InRange(Leak(Enter("10.0.0.1")), Limit / 2, Short);
    }

    [Fact]
    public void A_shortage_that_outlasts_the_backlogs_refuses_clients()
    {
        var claimedBytes = Limit;
        _memory.DropBacklogs = () => Interlocked.Exchange(ref claimedBytes, 0);

        Fill(Danger);
        _clock.Advance(ConnectionMemory.MeasureInterval);

        Assert.True(Enter("10.0.0.1").IsReserved);
    }

    [Fact]
    public async Task A_leak_fails_only_its_own_connection_and_only_while_it_lasts()
    {
        var (leaker, other) = (Enter("10.0.0.1"), Enter("10.0.0.2"));

        Fill(Leak(leaker));

        Assert.InRange(leaker.StreamBytes, Limit / 2, Short);
        Assert.False(leaker.TryAdd(4 * ConnectionMemory.StepBytes));
        Assert.True(other.TryAdd(1000 * WatchBytes));
        var late = Enter("10.0.0.3");
        Assert.True(await late.AdmitAsync(Preface.Http2));
        Assert.False(late.IsReserved);
        Assert.DoesNotContain([leaker, other], IsClosed);

        leaker.Remove(leaker.StreamBytes);
        Assert.InRange(Leak(other), Limit / 2, Short);
    }

    [Fact]
    public void Leaks_on_many_connections_close_nobody()
    {
        var tickets = EnterMany(20);

        Fill(tickets.Sum(Leak));
        _clock.Advance(5 * ConnectionMemory.DangerTimeMax);

        Assert.DoesNotContain(tickets, IsClosed);
    }

    [Fact]
    public void A_client_of_a_full_member_may_repeat_what_it_did_before()
    {
        var client = Enter("10.0.0.1");
        Assert.True(client.TryAdd(MemoryBudget.MiB));
        client.Remove(MemoryBudget.MiB);

        Fill(Danger);

        Assert.True(client.TryAdd(MemoryBudget.MiB));
        Assert.False(client.TryAdd(MemoryBudget.MiB));
    }

    [Fact]
    public void Data_that_does_not_fit_closes_the_largest_connection_first()
    {
        var tickets = EnterMany(100);
        Leak(tickets[0]);

        Fill(Limit / 8 * 7);

        Assert.Equal([tickets[0]], tickets.Where(IsClosed));
    }

    [Fact]
    public async Task Silent_connections_close_the_oldest_of_their_own_address_and_no_request()
    {
        Fill(Danger);
        var (probe, other) = (Enter("10.0.0.1"), Enter("10.0.0.2"));
        Assert.True(await probe.AdmitAsync(Preface.Http1));

        var tickets = EnterMany(ReservedConnections.HttpMax + 1);

        Assert.Equal(tickets[..2], tickets.Concat([probe, other]).Where(IsClosed));
    }

    [Fact]
    public async Task An_operator_gets_in_and_stays_beside_grpc_clients_that_keep_coming_back()
    {
        await FillGrpcOverflowAsync("10.0.0.1");
        Assert.False(await Enter("10.0.0.1").AdmitAsync(Preface.Http2));

        var command = Enter("10.0.0.2");
        Assert.True(await command.AdmitAsync(Preface.TlsOfGrpc));
        for (var second = 0; second < 2 * ReservedConnections.GrpcMax; second++)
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

    /// <summary>Fills the rest of the heap with old garbage, and lets the monitor collect it and read the result.</summary>
    private void Fill(long liveBytes)
    {
        (_heap.UsedBytes, _liveBytes) = (Limit, liveBytes);
        Enter("10.0.0.0").Dispose();
        _clock.Advance(2 * ConnectionMemory.MeasureInterval);
    }

    private void HoldBacklogs(long bytes) => _memory.DropBacklogs = () =>
    {
        _liveBytes -= bytes;
        return Interlocked.Exchange(ref bytes, 0);
    };

    /// <summary>Adds watches until one is refused. No measurement comes in between.</summary>
    private static long Leak(ConnectionMemory.Ticket ticket)
    {
        while (ticket.TryAdd(WatchBytes))
        {
            Assert.InRange(ticket.StreamBytes, 0, Limit);
        }

        return ticket.StreamBytes;
    }

    /// <summary>The last of these clients evicts the first.</summary>
    private async Task FillGrpcOverflowAsync(string address)
    {
        Fill(Danger);
        for (var count = 0; count <= ReservedConnections.GrpcMax; count++)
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
