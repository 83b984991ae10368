using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Limits;

/// <summary>A member with 100 MiB of heap, and clients that ask for several times as much before any of them reads.</summary>
public sealed class ManyReadersTests : IAsyncLifetime
{
    private const int Readers = 120;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");
    private static readonly ByteString OldValue = RandomValue(seed: 1);
    private static readonly ByteString NewValue = RandomValue(seed: 2);

    private readonly TemporaryDirectory _directory = new();
    private ServerProcess _process = null!; // These two are set before each test.
    private GrpcChannel _channel = null!;

    public async ValueTask InitializeAsync()
    {
        _process = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(ManyReadersTests).Assembly), new ServerOptions
        {
            DataDir = _directory.Child("data"),
            ElectionMs = 1000,
            HeartbeatMs = 100,
            Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "6400000" },
        });
        _channel = Connect();
        await PutAsync(OldValue);
    }

    public ValueTask DisposeAsync()
    {
        _channel.Dispose();
        _process.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_watchers_get_a_large_value_and_the_previous_one(bool isResumed)
    {
        await (isResumed ? PutAsync(NewValue) : Task.CompletedTask);
        var streams = await Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => WatchAsync(_channel)));
        await (isResumed ? Task.CompletedTask : PutAsync(NewValue));

        await ReadAsync(streams[^1]);
        await Task.WhenAll(streams[..^1].Select(ReadAsync));

        static async Task ReadAsync(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream)
        {
            Assert.True(await stream.ResponseStream.MoveNext());
            var change = Assert.Single(stream.ResponseStream.Current.Events);
            Assert.True(change.Kv.Value == NewValue && change.PrevKv.Value == OldValue);
            stream.Dispose();
        }
    }

    [Fact]
    public async Task Watchers_of_different_keys_that_fall_far_behind_miss_nothing()
    {
        const int Puts = 20;
        var keys = Enumerable.Range(0, 6).Select(static number => ByteString.CopyFromUtf8($"{number}")).ToList();
        var streams = await Task.WhenAll(keys.Select(key => WatchAsync(_channel, key)));
        foreach (var key in keys.SelectMany(static key => Enumerable.Repeat(key, Puts)))
        {
            await new KV.KVClient(_channel).PutAsync(new PutRequest { Key = key, Value = NewValue });
        }

        foreach (var stream in streams)
        {
            var versions = stream.ResponseStream.ReadAllAsync().SelectMany(static response => response.Events)
                .Select(static change => change.Kv.Value == NewValue ? (int)change.Kv.Version : 0);
            Assert.Equal(Enumerable.Range(1, Puts), await versions.Take(Puts).ToListAsync());
            stream.Dispose();
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Readers)]
    public async Task All_clients_get_a_large_range(int keyCount)
    {
        var keys = Enumerable.Range(0, Readers).Select(number => ByteString.CopyFromUtf8($"{number % keyCount}")).ToList();
        foreach (var key in keys.Take(keyCount))
        {
            await new KV.KVClient(_channel).PutAsync(new PutRequest { Key = key, Value = OldValue });
        }

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var responses = await Task.WhenAll(keys.Select(key => http.SendAsync(
            new HttpRequestMessage(HttpMethod.Post, $"{_process.Options.ClientUrl}/etcdserverpb.KV/Range")
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent(SideBySide.V3Server.Frame(new RangeRequest { Key = key }.ToByteArray()))
                {
                    Headers = { ContentType = new("application/grpc") },
                },
            },
            HttpCompletionOption.ResponseHeadersRead)));

        foreach (var response in responses)
        {
            var body = await response.Content.ReadAsByteArrayAsync();
            Assert.True(Assert.Single(RangeResponse.Parser.ParseFrom(body.AsSpan(5)).Kvs).Value == OldValue);
            response.Dispose();
        }
    }

    [Fact]
    public async Task A_large_event_is_one_HTTP_chunk_and_one_WebSocket_message()
    {
        const string Create = """{"create_request":{"key":"aw==","start_revision":2}}""";
        var url = new Uri(_process.Options.ClientUrl);
        using var tcp = new TcpClient(url.Host, url.Port);
        tcp.Client.Send(Encoding.ASCII.GetBytes($"POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: {Create.Length}\r\n\r\n{Create}"));
        using var reader = new StreamReader(tcp.GetStream());
        var (size, line) = ("", "");
        while (!line.Contains("events", StringComparison.Ordinal))
        {
            (size, line) = (line, await reader.ReadLineAsync() ?? throw new EndOfStreamException());
        }

        Assert.Equal($"{line.Length + 1:x}", size);
        Assert.EndsWith($"\"value\":\"{OldValue.ToBase64()}\"}}}}]}}}}", line, StringComparison.Ordinal);

        using var socket = new ClientWebSocket { Options = { Proxy = null } };
        await socket.ConnectAsync(new Uri($"ws://{url.Authority}/v3/watch"), CancellationToken.None);
        await socket.SendAsync(Encoding.ASCII.GetBytes(Create), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        await WebSocketStream.CreateReadableMessageStream(socket).CopyToAsync(Stream.Null);
        using var message = new StreamReader(WebSocketStream.CreateReadableMessageStream(socket));
        Assert.Equal(line, await message.ReadToEndAsync());
    }

    [Fact]
    public async Task A_client_that_leaks_streams_is_refused_and_named_and_the_others_are_served()
    {
        using var leaker = Connect();
        var first = await WatchAsync(leaker);

        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var round = 0; round < 500; round++)
            {
                await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => WatchAsync(leaker, ByteString.CopyFromUtf8("leaked"))));
            }
        });

        Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
        using var late = Connect();
        var other = await WatchAsync(late);
        await PutAsync(NewValue);
        Assert.True(await other.ResponseStream.MoveNext() && await first.ResponseStream.MoveNext());
        await Poll.UntilAsync(
            "the log names it", () => _process.Log.Contains("streams and watches of the client at", StringComparison.Ordinal));
    }

    private static ByteString RandomValue(int seed)
    {
        var bytes = new byte[1_000_000];
        new Random(seed).NextBytes(bytes);
        return ByteString.CopyFrom(bytes);
    }

    /// <summary>Watches from the second put on.</summary>
    private static async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> WatchAsync(GrpcChannel channel, ByteString? key = null)
    {
        var stream = new Watch.WatchClient(channel).Watch();
        var writing = stream.RequestStream.WriteAsync(
            new() { CreateRequest = new() { Key = key ?? Key, StartRevision = 3, PrevKv = true } });
        Assert.True(await stream.ResponseStream.MoveNext());
        await writing;
        return stream;
    }

    private GrpcChannel Connect() =>
        GrpcChannel.ForAddress(_process.Options.ClientUrl, new() { HttpHandler = new SocketsHttpHandler { UseProxy = false } });

    private async Task PutAsync(ByteString value) => await new KV.KVClient(_channel).PutAsync(new PutRequest { Key = Key, Value = value });
}
