using System.Globalization;

namespace Netcd.Http.Tests;

/// <summary>Covers what the recorded exchanges cannot: lengths, limits, waiting, disconnects and shutdown.</summary>
public sealed class ConnectionTests : IDisposable
{
    private const string Small = "GET /small HTTP/1.1\r\nHost: a\r\n\r\n";
    private const string SmallResponse = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nX-Etcd-Index: 7\r\n" +
        "Date: D\r\nContent-Length: 3\r\n\r\n{}\n";

    private const string WaitResponse = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nDate: D\r\nTransfer-Encoding: chunked\r\n\r\n";

    private readonly TestClient _client = new(new SampleHandler());

    public void Dispose() => _client.Dispose();

    [Fact]
    public void A_body_of_2048_bytes_has_a_length_and_a_longer_one_is_chunked()
    {
        _client.Send("GET /big?n=2048 HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.EndsWith("\r\nContent-Length: 2048\r\n\r\n" + new string('x', 2048), _client.Receive(), StringComparison.Ordinal);
        _client.Send("GET /big?n=2049 HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.EndsWith("\r\nTransfer-Encoding: chunked\r\n\r\n801\r\n" + new string('x', 2049) + "\r\n0\r\n\r\n",
            _client.Receive(), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_flush_sends_the_buffered_bytes_as_one_chunk()
    {
        _client.Send("GET /flush HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.Equal(WaitResponse + "4\r\none\n\r\n4\r\ntwo\n\r\n0\r\n\r\n", _client.Receive());
    }

    [Fact]
    public void A_pipelined_request_is_not_served_while_the_previous_one_waits()
    {
        _client.Send("GET /wait HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.Equal(WaitResponse, _client.Receive());
        _client.Send(Small);
        Assert.Equal(string.Empty, _client.Receive());
        Assert.False(_client.Served.IsCompleted);
    }

    [Fact]
    public async Task A_waiting_request_is_aborted_when_its_client_disconnects()
    {
        _client.Send("GET /wait HTTP/1.1\r\nHost: a\r\n\r\n");
        _client.Disconnect();
        await _client.Served.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_stopping_server_aborts_waiting_requests_without_the_final_chunk()
    {
        _client.Send("GET /wait HTTP/1.1\r\nHost: a\r\n\r\n");
        _client.RequestClose();
        await _client.Served.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(WaitResponse, _client.Receive());
    }

    [Fact]
    public void A_stopping_server_closes_idle_connections_at_once()
    {
        _client.Send(Small);
        Assert.False(_client.Served.IsCompleted);
        _client.RequestClose();
        Assert.True(_client.Served.IsCompleted);
        Assert.Equal(SmallResponse, _client.Receive());
    }

    [Theory]
    [InlineData("")]
    [InlineData("GET /small HTTP/1.1\r\nHost: a\r\n")]
    [InlineData(Small + "GET /sm")]
    public void A_head_that_takes_over_a_minute_closes_the_connection_without_a_response(string sent)
    {
        var time = new ManualTime();
        using var client = new TestClient(new SampleHandler(), time, responseBytesMax: 0);
        client.Send(sent);
        Assert.False(client.Served.IsCompleted);
        time.FireTimers();
        Assert.True(client.Served.IsCompleted);
        Assert.Equal(sent.StartsWith(Small, StringComparison.Ordinal) ? SmallResponse : string.Empty, client.Receive());
    }

    [Fact]
    public void There_is_no_idle_timeout_between_requests()
    {
        var time = new ManualTime();
        using var client = new TestClient(new SampleHandler(), time, responseBytesMax: 0);
        client.Send(Small[..5]);
        client.Send(Small[5..]);
        time.FireTimers();
        client.Send(Small);
        Assert.Equal(SmallResponse + SmallResponse, client.Receive());
    }

    [Fact]
    public void A_body_that_stalls_for_a_minute_closes_the_connection()
    {
        var time = new ManualTime();
        using var client = new TestClient(new SampleHandler(), time, responseBytesMax: 0);
        client.Send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf");
        Assert.False(client.Served.IsCompleted);
        time.FireTimers();
        Assert.True(client.Served.IsCompleted);
        Assert.Equal(string.Empty, client.Receive());
    }

    [Theory]
    [InlineData(2000, "body")]
    [InlineData(4000, "error chunked encoding contains too much non-data")]
    public void Excessive_chunk_extensions_are_rejected(int extensionBytes, string response)
    {
        var chunk = $"1;{new string('x', extensionBytes)}\r\nb\r\n";
        _client.Send("PUT /body HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" +
            string.Concat(Enumerable.Repeat(chunk, 5)) + "0\r\n\r\n");
        Assert.Contains("\r\n\r\n" + response, _client.Receive(), StringComparison.Ordinal);
    }

    [Fact]
    public void One_byte_chunks_do_not_count_as_excessive_overhead()
    {
        _client.Send("PUT /body HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" +
            string.Concat(Enumerable.Repeat("1\r\nb\r\n", SampleHandler.BodyBytesMax)) + "0\r\n\r\n");
        Assert.EndsWith("body \"" + new string('b', SampleHandler.BodyBytesMax) + "\"", _client.Receive(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HTTP/1.1", "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n")]
    [InlineData("HTTP/1.0", "Connection: keep-alive\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\nhello")]
    public void The_connection_closes_after_a_body_with_ambiguous_length(string version, string rest)
    {
        _client.Send($"PUT /body {version}\r\nHost: a\r\n{rest}{Small}");
        Assert.EndsWith("\r\n\r\nbody \"hello\"", _client.Receive(), StringComparison.Ordinal);
        Assert.True(_client.Served.IsCompleted);
    }

    [Fact]
    public void A_request_partly_received_at_shutdown_is_served_with_Connection_close()
    {
        _client.Send(Small[..10]);
        _client.RequestClose();
        Assert.False(_client.Served.IsCompleted);
        _client.Send(Small[10..]);
        Assert.Equal(SmallResponse.Replace("Content-Length: 3\r\n", "Content-Length: 3\r\nConnection: close\r\n", StringComparison.Ordinal),
            _client.Receive());
        Assert.True(_client.Served.IsCompleted);
    }

    [Theory]
    [InlineData((1 << 20) + 4096, true)]
    [InlineData((1 << 20) + 4097, false)]
    public void The_head_limit_is_1_MiB_plus_4_KiB(int headBytes, bool isServed)
    {
        const string Start = "GET /small HTTP/1.1\r\nHost: a\r\nX: ";
        _client.Send(Start + new string('x', headBytes - Start.Length - 4) + "\r\n\r\n");
        _client.EndSending();
        Assert.Equal(isServed ? SmallResponse : "HTTP/1.1 431 Request Header Fields Too Large\r\n" +
            "Content-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n431 Request Header Fields Too Large: the limit is "
            + "1052672 bytes",
            _client.Receive());
    }

    [Theory]
    [InlineData(262_143, true)]
    [InlineData(262_144, false)]
    public void An_unread_body_is_drained_up_to_256_KiB(int bodyBytes, bool staysOpen)
    {
        _client.Send(Invariant($"PUT /small HTTP/1.1\r\nHost: a\r\nContent-Length: {bodyBytes}\r\n\r\n"));
        _client.Send(new string('b', bodyBytes) + Small);
        _client.EndSending();
        Assert.Equal(staysOpen
            ? SmallResponse + SmallResponse
            : SmallResponse.Replace("Content-Length: 3\r\n", "Content-Length: 3\r\nConnection: close\r\n", StringComparison.Ordinal),
            _client.Receive());
    }

    [Theory]
    [InlineData("/p/../p//x/?q=%zz&<\xe9", "/p/x/?q=%zz&<%e9", "/p/x/?q=%zz&amp;&lt;\xe9")]
    [InlineData("/p/%2e%2e/a%20b'%3f//", "/a%20b%27%3F/", "/a%20b%27%3F/")]
    public void An_unclean_path_is_redirected_to_the_clean_one(string target, string location, string page)
    {
        var body = $"<a href=\"{page}\">Moved Permanently</a>.\n\n";
        _client.Send($"GET {target} HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.Equal(Invariant($"HTTP/1.1 301 Moved Permanently\r\nContent-Type: text/html; charset=utf-8\r\n") +
            Invariant($"Location: {location}\r\nDate: D\r\nContent-Length: {body.Length}\r\n\r\n{body}"), _client.Receive());
    }

    [Fact]
    public void A_slow_reader_applies_backpressure_to_the_handler()
    {
        var handler = new EndlessHandler();
        using var client = new TestClient(handler, TimeProvider.System, responseBytesMax: 64 * 1024);
        client.Send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        var before = handler.Flushes;
        Assert.InRange(before, 1, 65);
        client.Receive();
        Assert.InRange(handler.Flushes, before + 1, 2 * before + 1);
        client.Disconnect();
    }

    [Fact]
    public void A_stopping_server_does_not_wait_for_a_slow_reader()
    {
        using var client = new TestClient(new EndlessHandler(), TimeProvider.System, responseBytesMax: 64 * 1024);
        client.Send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        client.RequestClose();
        Assert.True(client.Served.IsCompleted);
    }

    [Fact]
    public void A_handler_failure_is_logged_as_an_error_and_a_client_reset_is_not()
    {
        using var failing = new TestClient(new SampleHandler());
        failing.Send("GET /panic HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.True(failing.Served.IsCompletedSuccessfully);
        Assert.Equal([4500], failing.Log.Events);
        Assert.Equal(string.Empty, failing.Receive());

        _client.Send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhel");
        _client.Reset();
        Assert.True(_client.Served.IsCompletedSuccessfully);
        Assert.Equal([4501], _client.Log.Events);
    }

    [Fact]
    public void A_lingering_close_lets_a_client_that_still_sends_read_the_response()
    {
        var time = new ManualTime();
        using var client = new TestClient(new SampleHandler(), time, responseBytesMax: 0);
        client.Send("PUT /small HTTP/1.1\r\nHost: a\r\nContent-Length: 300000\r\n\r\n");
        Assert.Contains("\r\nConnection: close\r\n", client.Receive(), StringComparison.Ordinal);
        client.Send("more");
        Assert.False(client.Served.IsCompleted);
        time.FireTimers();
        Assert.True(client.Served.IsCompleted);
    }

    [Fact]
    public async Task A_client_that_never_pauses_does_not_monopolize_the_thread()
    {
        const int Requests = 1000;
        var handler = new CountingHandler(Environment.CurrentManagedThreadId);
        using var client = new TestClient(handler);
        client.Send(string.Concat(Enumerable.Repeat(Small, Requests)));
        handler.IsSending = false;
        Assert.InRange(handler.ServedWhileSending, 1, 128);
        client.EndSending();
        await client.Served.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(Requests, client.Receive().Split("HTTP/1.1 200 OK").Length - 1);
    }

    [Fact]
    public async Task A_body_long_enough_to_yield_the_thread_is_read_completely()
    {
        var body = "value=" + new string('v', 256 << 10);
        _client.Send("PUT /form HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-www-form-urlencoded\r\n" +
            Invariant($"Connection: close\r\nContent-Length: {body.Length + 1}\r\n\r\n"));
        _client.Send(body);
        _client.Send("w");
        await _client.Served.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Contains("<nil> \"" + body["value=".Length..] + "w\"", _client.Receive(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_plain_request_allocates_nothing()
    {
        using var client = new TestClient(new SynchronousHandler());
        var request = System.Text.Encoding.ASCII.GetBytes(Small);
        for (var i = 0; i < 100; i++)
        {
            client.Send(request);
        }

        // Take the best of several rounds: in any one, the clock may tick, the pipe may grow or a GC may empty a pool.
        var allocated = long.MaxValue;
        for (var round = 0; round < 20; round++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            client.Send(request);
            allocated = Math.Min(allocated, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, allocated);
    }

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private sealed class EndlessHandler : IHttpHandler
    {
        public int Flushes { get; private set; }

        public async ValueTask HandleAsync(HttpExchange exchange)
        {
            var aborted = exchange.Aborted;
            while (!aborted.IsCancellationRequested)
            {
                exchange.Write(new byte[1024]);
                await exchange.FlushAsync();
                Flushes++;
            }
        }
    }

    /// <summary>Counts the requests that are served inline, within the call that sends them.</summary>
    private sealed class CountingHandler(int sendingThread) : IHttpHandler
    {
        private volatile bool _isSending = true;

        public int ServedWhileSending { get; private set; }

        public bool IsSending
        {
            set => _isSending = value;
        }

        public ValueTask HandleAsync(HttpExchange exchange)
        {
            if (_isSending && Environment.CurrentManagedThreadId == sendingThread)
            {
                ServedWhileSending++;
            }

            exchange.Write("{}\n"u8);
            return ValueTask.CompletedTask;
        }
    }

    private sealed class SynchronousHandler : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange)
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.Write("{}\n"u8);
            return ValueTask.CompletedTask;
        }
    }
}
