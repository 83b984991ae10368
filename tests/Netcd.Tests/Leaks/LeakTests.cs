using System.Net;
using System.Net.Security;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.V3.Methods;
using Netcd.Gateway;
using Netcd.Http.Accepting;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.TestKit.Processes;
using Netcd.Tests.Proxying;

namespace Netcd.Tests.Leaks;

/// <summary>Opens every kind of call, stream and connection, ends it in every way, and finds that it has kept nothing.</summary>
/// <remarks>
/// A pool or a table may grow in some rounds. A leak grows in each, so one round without growth shows that there is none. The heap is
/// that of the process, so no other test runs meanwhile.
/// </remarks>
[Collection(nameof(LeakTests))]
[CollectionDefinition(nameof(LeakTests), DisableParallelization = true)]
[Trait("Tier", "Integration")]
public sealed class LeakTests(ITestOutputHelper output) : IAsyncLifetime
{
    /// <summary>How many calls of a kind are open at once. A leak of one path shows this many times in a round.</summary>
    private const int Copies = 8;
    private const int RoundsMax = 12;
    private const int NoiseBytes = 4096;
    private const int LogEntryBytes = 256; // An applied entry stays in the Raft log.
    private const int IdleTimersMax = Copies / 2; // The member's own sweepers come and go.
    private const string Timeout = "20m";
    private const string Watch = """{"create_request":{"key":"aw==","progress_notify":true}}""";

    private readonly MeasuredMember _member = new();
    private ClientSocket _lasting = null!; // Carries the gRPC calls that end without their connection.
    private int _nextStream = 1;

    private enum Protocol
    {
        Grpc,
        Json,
        WebSocket,
    }

    private enum Ending
    {
        Finish,
        Cancel,
        Deadline,
        HalfClose,
        Reset,
        Drop,
    }

    public async ValueTask InitializeAsync()
    {
        await _member.StartAsync();
        for (var lease = 1; lease <= Copies + 1; lease++)
        {
            await _member.PostAsync("/v3/lease/grant", $$"""{"ID":{{lease}},"TTL":100000}""");
        }

        // The lock and election "n" is taken, and a snapshot or the key "big" exceeds the window of a stream.
        await _member.PostAsync("/v3/lock/lock", """{"name":"bg==","lease":1}""");
        await _member.PostAsync("/v3/kv/put", $$"""{"key":"Ymln","value":"{{new string('A', 100_000)}}"}""");
        _lasting = await _member.ConnectAsync(protocol: null);
        await _lasting.SendAsync(Frames.Http2Start);

        // A member starts its HTTP/2 server on first use, with a thread.
        await RunGrpcAsync(Many("Health/Check", _ => "{}") with { StaysOpen = false }, Ending.Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        _lasting.Dispose();
        await _member.DisposeAsync();
    }

    [Fact]
    public async Task What_has_ended_keeps_no_memory_timer_thread_or_descriptor()
    {
        Kind[] streams =
        [
            Many("Watch/Watch", _ => Watch),
            Many("Watch/Watch", _ => Watch) with { Name = "a watch over TLS", HasTls = true },
            Many("Watch/Watch", _ => """{"create_request":{"key":"Ymln","start_revision":1}}""") with { Name = "a stalled watch" },
            Many("Election/Observe", _ => """{"name":"bg=="}"""),
            Many("Health/Watch", _ => "{}"),
            Many("Lease/LeaseKeepAlive", _ => """{"ID":1}""") with { StaysOpen = false },
            Many("Maintenance/Snapshot", _ => "{}") with { StaysOpen = false, FinishAsync = static () => Task.CompletedTask },
            Many("KV/RangeStream", _ => """{"key":"Ymln"}""") with { StaysOpen = false, FinishAsync = static () => Task.CompletedTask },
            Waiting("Lock/Lock"),
            Waiting("Election/Campaign"),
        ];
        var unary = _member.Methods.Except(streams.Select(static kind => kind.Calls[0].Method)).ToList();
        Assert.DoesNotContain(unary, static method => method.IsLongLived); // A new one needs a line above.

        foreach (var kind in streams.Append(new("unary calls", [.. unary.Select(static m => (m, RequestOf(m)))]) { StaysOpen = false }))
        {
            await AssertNoLeakAsync(kind);
        }

        foreach (var query in (string[])["wait=true", "wait=true&stream=true", "wait=true&stream=true&hints=true"])
        {
            await AssertNoLeakAsync($"v2 {query}", ending => RunHttpAsync(
                [.. Enumerable.Repeat(Get($"/v2/keys/w?recursive=true&{query}"), Copies)], ending, isAnswered: true, hasTls: false));
        }

        byte[][] pages =
        [
            .. ((string[])["/console/", "/v2/keys/", "/v2/keys/?quorum=true", "/v2/members", "/v2/auth/users"]).Select(Get),
            .. ((string[])["/health", "/readyz", "/metrics", "/version", "/netcd/members", "/netcd/clients", "/missing"]).Select(Get),
            Get("/netcd/usage"),
            Frames.Http1("PUT", "/v2/keys/k?value=1", headers: "", body: ""),
        ];
        await AssertNoLeakAsync("v2 and the console", ending => RunHttpAsync(pages, ending, isAnswered: true, hasTls: false));

        var put = Frames.GrpcCall(stream: 1, "/etcdserverpb.KV/Put", timeout: null, credentials: null, new byte[9]);
        byte[][] unfinished =
        [
            [], [0x16, 3, 1, 2, 0, 1], Get("/version")[..20], Frames.Http1("POST", "/v3/kv/put", headers: "", body: "{}")[..^1],
            Frames.Http2Start[..10], Frames.Http2Start, Frames.WebSocketUpgrade("/v3/watch", headers: ""),
            [.. Frames.Http2Start, .. put[..^1]],
        ];
        await AssertNoLeakAsync("unfinished requests", async ending =>
        {
            await RunHttpAsync(unfinished, ending, isAnswered: false, hasTls: false);
            await RunHttpAsync(unfinished, ending, isAnswered: false, hasTls: true);
        });
    }

    [Fact]
    public async Task Logins_and_the_calls_of_users_keep_nothing_either()
    {
        var token = await _member.EnableAuthAsync();
        Kind[] kinds =
        [
            Many("Watch/Watch", _ => Watch) with { Credentials = token },
            Many("Watch/Watch", _ => Watch) with { Name = "a watch with a password", Credentials = MeasuredMember.RootPassword },
            Many("Lease/LeaseKeepAlive", _ => """{"ID":1}""") with { StaysOpen = false, Credentials = token },
            Waiting("Lock/Lock") with { Credentials = token },
            Many("KV/Range", _ => """{"key":"eA=="}""") with { StaysOpen = false, Credentials = "aaaaaaaaaaaaaaaa.1" },
            Many("Auth/Authenticate", static copy => $$"""{"name":"root","password":"wrong{{copy}}"}""") with { StaysOpen = false },
        ];
        foreach (var kind in kinds)
        {
            await AssertNoLeakAsync(kind);
        }

        var watch = Frames.Http1("GET", "/v2/keys/w?wait=true&stream=true", $"Authorization: {MeasuredMember.RootPassword}\r\n", body: "");
        await AssertNoLeakAsync("a v2 watch with a password", ending => RunHttpAsync(
            [.. Enumerable.Repeat(watch, Copies)], ending, isAnswered: true, hasTls: false));
    }

    [Fact]
    public async Task The_peer_port_the_proxy_and_the_gateway_keep_nothing_either()
    {
        byte[][] ofPeers =
        [
            .. ((string[])["/members", "/version", "/raft/probing", "/raft/stream/message/1", "/netcd/members"]).Select(Get),
            .. ((string[])["/raft", "/raft/snapshot", "/leases", "/leases/internal", "/netcd/pieces"]).Select(Post),
        ];
        await AssertNoLeakAsync("requests of peers", async ending =>
        {
            await RunHttpAsync(ofPeers, ending, isAnswered: true, () => ClientSocket.ConnectAsync(_member.PeerPort, tls: null));
            await RunHttpAsync(
                [.. ofPeers.Select(static request => request[..^1])], ending, isAnswered: false,
                () => ClientSocket.ConnectAsync(_member.PeerPort, tls: null));
        });

        await using var proxy = await ProxyPort.OpenAsync(flags: "", $"http://127.0.0.1:{_member.ClientPort}");
        await using var gateway = new HttpListeners(new ConnectionLimit(100, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        var gatewayPort = FreePorts.Take();
        gateway.Add(
            ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, gatewayPort)),
            new GatewayConnection(new([new("127.0.0.1", _member.ClientPort)], TimeSpan.Zero, TimeProvider.System, NullLogger.Instance)));
        await gateway.StartAsync(CancellationToken.None);

        // Streams only: the proxy keeps the connection of a finished request for the next one.
        byte[][] watches = [.. Enumerable.Repeat(Get("/v2/keys/w?wait=true&stream=true"), Copies)];
        foreach (var (name, port) in ((string, int)[])[("the proxy", proxy.Port), ("the gateway", gatewayPort)])
        {
            await AssertNoLeakAsync(
                name, ending => RunHttpAsync(watches, ending, isAnswered: true, () => ClientSocket.ConnectAsync(port, tls: null)));
        }

        static byte[] Post(string path) => Frames.Http1("POST", path, headers: "", body: "{}");
    }

    private static byte[] Get(string path) => Frames.Http1("GET", path, headers: "", body: "");

    private static string RequestOf(V3Method method) => method.Descriptor.Name switch
    {
        "Range" or "Put" or "DeleteRange" or "Unlock" => """{"key":"eA=="}""",
        "LeaseGrant" or "LeaseTimeToLive" => """{"ID":1}""",
        "Leader" => """{"name":"bg=="}""",
        _ => "{}",
    };

    private static async Task CloseAsync(IEnumerable<ClientSocket> sockets, Ending ending)
    {
        foreach (var socket in sockets)
        {
            if (ending == Ending.HalfClose)
            {
                socket.HalfClose();
                await socket.Closed.WaitAsync(Poll.Deadline);
            }
            else if (ending == Ending.Reset)
            {
                socket.Reset();
            }

            socket.Dispose();
            await socket.Closed;
        }
    }

    private Kind Many(string name, Func<int, string> request)
    {
        var method = _member.Methods.Single(method => method.Path.EndsWith($".{name}", StringComparison.Ordinal));
        return new Kind(name, [.. Enumerable.Range(0, Copies).Select(copy => (method, request(copy)))]);
    }

    private Kind Waiting(string name) => Many(name, static copy => $$"""{"name":"bg==","lease":{{copy + 2}}}""") with
    {
        IsOpen = () => _member.Member.V3.Store.Range(new RangeRequest(new KeyRange("n/"u8.ToArray(), "n0"u8.ToArray())))
            is V3Result.Found { Count: Copies + 1 },
        FinishAsync = () => _member.PostAsync("/v3/kv/deleterange", """{"key":"bi8y","range_end":"bjA="}"""), // From n/2 to n0.
    };

    private Task AssertNoLeakAsync(Kind kind) => AssertNoLeakAsync(kind.Name, async ending =>
    {
        foreach (var protocol in Enum.GetValues<Protocol>())
        {
            await (protocol == Protocol.Grpc ? RunGrpcAsync(kind, ending) : RunGatewayAsync(kind, protocol, ending));
        }
    });

    private async Task AssertNoLeakAsync(string name, Func<Ending, Task> runAsync)
    {
        var rounds = new List<long>();
        var (timers, threads, descriptors) = (_member.Timers, MeasuredMember.Threads, MeasuredMember.Descriptors);
        for (var (bytes, index) = (0L, 0UL); rounds.Count == 0 || rounds[^1] > NoiseBytes;)
        {
            Assert.True(rounds.Count < RoundsMax, $"Each round of {name} keeps memory: {string.Join(", ", rounds.Skip(1))} bytes.");
            foreach (var ending in Enum.GetValues<Ending>())
            {
                await runAsync(ending);
            }

            await MeasuredMember.UntilAsync(
                () => _member.Timers <= timers + IdleTimersMax && MeasuredMember.Threads <= threads
                    && MeasuredMember.Descriptors <= descriptors,
                () => $"after {name}, {_member.Timers} timers, {MeasuredMember.Threads} threads and {MeasuredMember.Descriptors} "
                    + $"descriptors remain; before there were {timers}, {threads} and {descriptors}.");
            var (bytesBefore, indexBefore) = (bytes, index);
            (bytes, index) = (MeasuredMember.MeasureHeapBytes(), _member.Member.Progress.AppliedIndex);
            rounds.Add(bytes - bytesBefore - ((long)(index - indexBefore) * LogEntryBytes));
        }

        output.WriteLine($"{DateTime.UtcNow:mm:ss.f} {name}: {string.Join(", ", rounds.Skip(1))} bytes");
    }

    private async Task RunGrpcAsync(Kind kind, Ending ending)
    {
        var endsAlone = ending is Ending.Finish or Ending.Cancel or Ending.Deadline;
        var isLasting = endsAlone && !kind.HasTls;
        var socket = isLasting ? _lasting : await _member.ConnectAsync(kind.HasTls ? SslApplicationProtocol.Http2 : null);
        await socket.SendAsync(isLasting ? [] : Frames.Http2Start);
        var (started, streams) = (_member.StartedCalls + kind.Calls.Length, new List<int>());
        foreach (var (method, json) in kind.Calls)
        {
            streams.Add(_nextStream += 2);
            var request = JsonParser.Default.Parse(json, method.Descriptor.InputType).ToByteArray();
            var timeout = ending == Ending.Deadline ? Timeout : "1H";
            await socket.SendAsync(Frames.GrpcCall(_nextStream, method.Path, timeout, kind.Credentials, request));
            await socket.SendAsync(method.HasRequestStream ? [] : Frames.EndStream(_nextStream));
        }

        await UntilOpenAsync(kind, started, ending);
        if (ending == Ending.Finish)
        {
            var hasRequestStream = kind.Calls[0].Method.HasRequestStream;
            await socket.SendAsync([.. streams.SelectMany(hasRequestStream ? Frames.EndStream : (Func<int, byte[]>)Frames.WindowUpdate)]);
        }

        await FinishAsync(kind, ending);
        await (endsAlone ? socket.SendAsync([.. streams.SelectMany(Frames.CancelStream)]) : CloseAsync([socket], ending));
        await UntilEndedAsync(kind.Name, ending);
        await CloseAsync(isLasting || !endsAlone ? [] : [socket], Ending.Drop);
    }

    private async Task RunGatewayAsync(Kind kind, Protocol protocol, Ending ending)
    {
        var (started, sockets) = (_member.StartedCalls, new List<ClientSocket>());
        var headers = $"Grpc-Timeout: {(ending == Ending.Deadline ? Timeout : "1H")}\r\n"
            + (kind.Credentials is null ? "" : $"Authorization: {kind.Credentials}\r\n");
        foreach (var (method, json) in kind.Calls.Where(static call => call.Method.JsonPaths.Length > 0))
        {
            var (socket, path) = (await ConnectAsync(kind.HasTls), $"/v3/{method.JsonPaths[0]}");
            sockets.Add(socket);
            await socket.SendAsync(protocol == Protocol.Json
                ? Frames.Http1("POST", path, headers, json)
                : [.. Frames.WebSocketUpgrade(path, headers), .. Frames.WebSocketText(json)]);
        }

        if (sockets.Count > 0)
        {
            await UntilOpenAsync(kind, started + sockets.Count, ending);
            await FinishAsync(kind, ending);
        }

        if (protocol == Protocol.WebSocket && ending == Ending.Cancel)
        {
            await Task.WhenAll(sockets.Select(static socket => socket.SendAsync(Frames.WebSocketClose)));
            await UntilEndedAsync(kind.Name, ending);
        }

        await CloseAsync(sockets, ending);
        await UntilEndedAsync(kind.Name, ending);
    }

    private Task RunHttpAsync(byte[][] requests, Ending ending, bool isAnswered, bool hasTls) =>
        RunHttpAsync(requests, ending, isAnswered, () => ConnectAsync(hasTls));

    /// <summary>HTTP/1.1 has no deadline, and its client cancels by closing the connection.</summary>
    private async Task RunHttpAsync(byte[][] requests, Ending ending, bool isAnswered, Func<Task<ClientSocket>> connectAsync)
    {
        var sockets = new List<ClientSocket>();
        foreach (var request in requests)
        {
            sockets.Add(await connectAsync());
            await sockets[^1].SendAsync(request);
        }

        await MeasuredMember.UntilAsync(
            () => !isAnswered || sockets.TrueForAll(static socket => socket.ReceivedBytes > 0), static () => "a request has no response.");
        if (ending == Ending.Finish)
        {
            await _member.PostAsync("/v2/keys/w?value=1", body: "");
        }

        await CloseAsync(sockets, ending);
        await UntilEndedAsync("an HTTP request", ending);
    }

    private Task<ClientSocket> ConnectAsync(bool hasTls) => _member.ConnectAsync(hasTls ? SslApplicationProtocol.Http11 : null);

    private Task UntilOpenAsync(Kind kind, long started, Ending ending) => MeasuredMember.UntilAsync(
        () => _member.StartedCalls >= started
            && (ending == Ending.Deadline || !kind.StaysOpen || (_member.OpenCalls == Copies && kind.IsOpen())),
        () => $"{kind.Name} does not open before {ending}: {started - _member.StartedCalls} missing, {_member.OpenCalls} open.");

    /// <summary>Waits for the calls that the server ends. The others are canceled afterwards.</summary>
    private async Task FinishAsync(Kind kind, Ending ending)
    {
        if (ending == Ending.Finish && kind.FinishAsync is { } finishAsync)
        {
            await finishAsync();
            await UntilEndedAsync(kind.Name, ending);
        }
        else if (ending == Ending.Deadline)
        {
            await UntilEndedAsync(kind.Name, ending);
        }
    }

    private Task UntilEndedAsync(string name, Ending ending) => MeasuredMember.UntilAsync(
        () => _member.OpenCalls == 0, () => $"{name} goes on after {ending}: {_member.OpenCalls} calls are open.");

    /// <summary>The v3 calls that are opened together, each with its request as JSON.</summary>
    private sealed record Kind(string Name, (V3Method Method, string Json)[] Calls)
    {
        public bool HasTls { get; init; }

        public string? Credentials { get; init; }

        /// <summary>Whether the calls wait on every protocol, and so are all open at once.</summary>
        public bool StaysOpen { get; init; } = true;

        public Func<bool> IsOpen { get; init; } = static () => true;

        /// <summary>Makes the server end the calls; null if it never does.</summary>
        public Func<Task>? FinishAsync { get; init; }
    }
}
