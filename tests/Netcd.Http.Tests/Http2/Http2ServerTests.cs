using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Http.Http2;
using Netcd.Http.Tests.Bridging;

namespace Netcd.Http.Tests.Http2;

public class Http2ServerTests
{
    protected virtual Http2Options Options => new();

    [Theory]
    [InlineData("127.0.0.1:2379")]
    [InlineData("http://127.0.0.1:2379")]
    [InlineData("http://[::1]:2379/")]
    [InlineData("127.0.0.1:2379,127.0.0.1:22379")]
    [InlineData("#initially=[127.0.0.1:2379]")]
    [InlineData("unix:///run/etcd.sock")]
    [InlineData("run%2Fetcd.sock")]
    [InlineData("\u00fc\u00ff \0")]
    [InlineData("")]
    public async Task No_request_is_refused_for_its_authority(string authority)
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);

        Assert.Equal("gRPC", await client.RequestAsync(RawHttp2Client.Get(authority, "/a")));
        Assert.Equal("gRPC", await client.RequestAsync([0x82, 0x86, 0xbf, 0xbe])); // Both from the dynamic table.
        Assert.Equal("gRPC", await client.RequestAsync(
            [0x82, 0x86, 0x84, 0, .. RawHttp2Client.Literal(":authority"), .. RawHttp2Client.Literal(authority)]));
        Assert.Equal("gRPC", await client.RequestAsync(
            [0x82, 0x86, 0x84, 0, .. RawHttp2Client.Literal("host"), .. RawHttp2Client.Literal(authority)]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stray_frames_of_a_canceled_call_leave_the_connection_open(bool hasSentHeaders)
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        if (hasSentHeaders)
        {
            await client.SendAsync(RawHttp2Client.Headers, RawHttp2Client.EndHeaders, streamId: 1, RawHttp2Client.Get("a", "/a"));
        }

        foreach (var type in (byte[])[RawHttp2Client.Reset, RawHttp2Client.WindowUpdate, RawHttp2Client.Reset])
        {
            await client.SendAsync(type, flags: 0, streamId: 1, [0, 0, 0, 8]);
        }

        Assert.Null(await client.PingAsync());
    }

    [Fact]
    public async Task A_client_may_send_megabytes_before_the_first_acknowledgement()
    {
        const int InitialWindowSetting = 4;
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);

        var (settings, update) = (await client.ReadAsync(), await client.ReadAsync());

        var streamWindow = Assert.Single(settings.Payload.Chunk(6), static setting => setting[1] == InitialWindowSetting)[2..];
        Assert.Equal(4 << 20, BinaryPrimitives.ReadInt32BigEndian(streamWindow));
        Assert.Equal(RawHttp2Client.WindowUpdate, update.Type);
        Assert.Equal(16 << 20, ushort.MaxValue + BinaryPrimitives.ReadInt32BigEndian(update.Payload));
    }

    /// <summary>Kestrel's switch is not public. If an update removes it, only this test and the benchmarks notice.</summary>
    [Fact]
    public async Task Calls_begin_on_the_thread_that_read_them_or_the_log_says_why_not()
    {
        var log = new EventNames();
        await using var host = await BridgeHost.StartAsync(Options with { Logger = log });
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);

        Assert.Equal("gRPC", await client.RequestAsync(RawHttp2Client.Get("a", "/a")));
        Assert.Equal(Options.Runtime == Environment.Version, host.IsInline);
        Assert.Equal(host.IsInline ? [] : ["UnknownInternals"], log);
    }

    /// <summary><see cref="InlineKestrel"/> leaves a connection 4 KiB to encode them in. A frame holds 16 KiB.</summary>
    [Fact]
    public async Task Headers_and_trailers_of_any_length_arrive_whole()
    {
        static string TextOf(int length) => new('x', length);
        await using var host = await BridgeHost.StartAsync(Options, static call =>
        {
            var text = TextOf(call.Request.Path.Value!.Length);
            call.Response.Headers["first"] = text;
            call.Response.AppendTrailer("last", text);
            return call.Response.WriteAsync("body");
        });
        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        foreach (var length in Enumerable.Range(4000, 110).Append(20_000).Append(1))
        {
            using var response = await client.GetAsync(new Uri(host.PlainHttp2Url, TextOf(length - 1)));

            Assert.Equal([TextOf(length)], response.Headers.GetValues("first"));
            Assert.Equal([TextOf(length)], response.TrailingHeaders.GetValues("last"));
        }
    }

    /// <summary>Without <see cref="WriteLoopContext"/>, Kestrel's inline mode spins here for ever.</summary>
    [Fact]
    public async Task Responses_that_wait_for_the_window_of_the_connection_all_arrive()
    {
        const int Streams = 8, ResponseBytes = 50_000, UpdateBytes = 1024;
        await using var host = await BridgeHost.StartAsync(
            Options, static call => call.Response.Body.WriteAsync(new byte[ResponseBytes]).AsTask());
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        for (var stream = 1; stream < 2 * Streams; stream += 2)
        {
            await client.SendAsync(
                RawHttp2Client.Headers, RawHttp2Client.EndHeaders | RawHttp2Client.EndStream, stream, RawHttp2Client.Get("a", "/a"));
        }

        for (var (received, allowed) = (0, (int)ushort.MaxValue); received < Streams * ResponseBytes;)
        {
            received += await client.ReadAsync() is (RawHttp2Client.Data, _, var payload) ? payload.Length : 0;
            if (received == allowed)
            {
                allowed += UpdateBytes;
                await client.SendAsync(RawHttp2Client.WindowUpdate, flags: 0, streamId: 0, [0, 0, UpdateBytes >> 8, 0]);
            }
        }

        Assert.Null(await client.PingAsync());
    }

    [Fact]
    public async Task No_random_authority_is_refused()
    {
        const string Alphabet = "[]::..019afz%/,@";
        var seed = 1;
        var random = new Random(seed);
        await using var host = await BridgeHost.StartAsync(Options);
        for (var connection = 0; connection < 10; connection++)
        {
            using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
            for (var request = 0; request < 100; request++)
            {
                var text = new string(random.GetItems<char>(Alphabet, random.Next(6)));
                var authority = random.GetItems([text, $"[{text}]", $"[{text}]:1", $"a:{text}"], 1)[0];
                Assert.True(await client.RequestAsync(RawHttp2Client.Get(authority, "/a")) == "gRPC", $"seed {seed}: {authority}");
            }
        }
    }

    [Fact]
    public async Task A_bridged_path_keeps_every_byte()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.Http2Url);
        using var http1 = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = host.Http1Url };

        foreach (var (sent, escaped) in new[] { ("/p/%00", "/p/%00"), ("/p/%2500", "/p/%2500"), ("/p/\u00ff", "/p/%FF") })
        {
            var expected = System.Text.Encoding.Latin1.GetString(await http1.GetByteArrayAsync(new Uri(escaped, UriKind.Relative)));
            Assert.Equal(expected, await client.RequestAsync(RawHttp2Client.Get("a", sent)));
        }
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 3)]
    public async Task Too_many_pings_get_a_GOAWAY_with_the_last_stream(int requests, byte lastStream)
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        while (await client.ReadAsync() is not (RawHttp2Client.Settings, 1, _))
        {
            // Wait for the ack of the settings: bytes from the server reset the strikes.
        }

        for (var i = 0; i < requests; i++)
        {
            await client.RequestAsync(RawHttp2Client.Get("a", "/a"));
        }

        for (var i = 0; i < 4; i++)
        {
            Assert.Null(await client.PingAsync());
        }

        var (type, _, payload) = await client.ReadAsync();
        Assert.Equal(RawHttp2Client.GoAway, type);
        Assert.Equal([0, 0, 0, lastStream, 0, 0, 0, 11, .. "too_many_pings"u8], payload);
    }

    [Fact]
    public async Task A_TLS_client_may_ping_at_will()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var client = await RawHttp2Client.ConnectAsync(host.Http2Url);

        for (var i = 0; i < 20; i++)
        {
            Assert.Null(await client.PingAsync());
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task Frames_are_found_however_the_bytes_are_split(int chunkBytes)
    {
        byte[] ping = [0, 0, 8, RawHttp2Client.Ping, 0, 0, 0, 0, 0, .. new byte[8]];
        byte[] pingInData = [0, 0, 17, RawHttp2Client.Data, 0, 0, 0, 0, 5, .. ping];
        byte[] headers = [0, 0, 0, RawHttp2Client.Headers, 0, 0, 0, 0, 5];
        var (pipe, policy, counted) = (new Pipe(), new PingPolicy(TimeSpan.FromHours(1), TimeProvider.System), 0L);
        var input = new Http2Input(pipe.Reader, policy, bytes => counted += bytes);

        await FeedAsync([.. new byte[24], .. ping, .. headers, .. pingInData, .. ping, .. ping]);
        Assert.Equal((false, 5), (policy.IsViolated, input.LastStreamId));
        await FeedAsync(ping);
        Assert.Equal((true, 24 + 9 + 26 + (4 * 17)), (policy.IsViolated, counted));

        async Task FeedAsync(byte[] bytes)
        {
            foreach (var chunk in bytes.Chunk(chunkBytes))
            {
                pipe.Writer.Write(chunk);
                await pipe.Writer.FlushAsync();
                while (input.TryRead(out var read))
                {
                    input.AdvanceTo(read.Buffer.End); // Kestrel consumes all that it gets.
                }
            }
        }
    }

    private sealed class EventNames : List<string?>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(eventId.Name);
    }
}
