using System.IO.Compression;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V3.Tests.Fuzzing;

/// <summary>Mutates requests, sends them as root, and requires a response to each. Watches stay open until it is disposed.</summary>
internal sealed class FuzzClient(ServerProcess server, HeldUrls urls) : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = Poll.Deadline };
    private readonly List<IDisposable> _streams = [];

    public static (string Name, string Value) Root { get; } = BasicAuth.Header("root:root");

    /// <summary>The request that was sent last, for the message of a failure.</summary>
    public string LastRequest { get; private set; } = "";

    /// <returns>Whether the member accepted the request.</returns>
    public async Task<bool> SendGrpcAsync(MethodDescriptor method, byte[] valid, Random random)
    {
        var hasUrls = HasUrls(Text(valid));
        var message = Mutate(Text(valid), random, bytesMax => Text(ProtoMutation.Of(valid, random, bytesMax)));
        var isCompressed = random.Next(5) == 0;
        var body = V3Server.Frame(isCompressed ? Compress(Bytes(message)) : Bytes(message), isCompressed);
        body = hasUrls ? body : MutateFrame(body, random);
        LastRequest = $"gRPC {method.FullName} {Convert.ToHexString(body.AsSpan(0, Math.Min(body.Length, 400)))}";
        var request = new HttpRequestMessage(HttpMethod.Post, $"{server.Options.ClientUrl}/{method.Service.FullName}/{method.Name}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/grpc") } },
            Headers = { { Root.Name, Root.Value }, { "grpc-encoding", random.Next(20) > 0 ? "gzip" : "identity" } },
        };
        if (IsEndless(method))
        {
            _ = _http.SendAsync(request); // Disposing the client cancels it.
            return true;
        }

        using var response = await _http.SendAsync(request);
        var status = response.Headers.Concat(response.TrailingHeaders).Single(static field => field.Key == "grpc-status").Value.Single();
        return status == "0";
    }

    /// <inheritdoc cref="SendGrpcAsync"/>
    public async Task<bool> SendJsonAsync(MethodDescriptor method, string path, string valid, Random random)
    {
        if (method.IsClientStreaming)
        {
            await SendOverWebSocketAsync(path, valid, random);
        }

        var body = Mutate(valid, random, bytesMax => TextMutation.OfJson(valid, random, bytesMax));
        return await SendHttpAsync(RawRequest.Create("POST", path, [Root], body), IsEndless(method));
    }

    /// <inheritdoc cref="SendGrpcAsync"/>
    public Task<bool> SendV2Async(FuzzedV2Request valid, Random random)
    {
        var (rest, body) = (valid.Rest, valid.Body);
        var isJson = body is ['{', ..];
        if (body is null || (rest.Length > 0 && random.Next(3) == 0))
        {
            rest = Mutate(rest, random, bytesMax => TextMutation.OfForm(valid.Rest, random, bytesMax));
            rest = string.Concat(rest.Select(static c => c is > ' ' and < '\x7f' ? $"{c}" : $"%{(int)c:x2}"));
        }
        else
        {
            Func<string, Random, int, string> mutate = isJson ? TextMutation.OfJson : TextMutation.OfForm;
            body = Mutate(body, random, bytesMax => mutate(valid.Body!, random, bytesMax));
        }

        var type = ("Content-Type", isJson ? "application/json" : RawRequest.Form);
        return SendHttpAsync(
            RawRequest.Create(valid.Method, valid.Route + rest, [Root, type], body), valid.Rest.Contains("wait", StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _http.Dispose();
        _streams.ForEach(static stream => stream.Dispose());
    }

    private static bool IsEndless(MethodDescriptor method) => method.Name is "Watch" or "Observe" or "Lock" or "Campaign";

    private static bool HasUrls(string request) => request.Contains("http", StringComparison.Ordinal);

    private static string Text(byte[] bytes) => Encoding.Latin1.GetString(bytes);

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private static byte[] MutateFrame(byte[] frame, Random random) => random.Next(30) switch
    {
        0 or 1 => Mutation.Of(frame, random),
        2 => [.. frame, .. frame],
        3 => [frame[0], .. BitConverter.GetBytes((uint)ProtoMutation.Extreme(random)).Reverse(), .. frame.AsSpan(5)],
        _ => frame,
    };

    private static byte[] Compress(byte[] message)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(message);
        }

        return packed.ToArray();
    }

    /// <summary>Leaves some requests valid, so that there is state to work on. A few grow beyond the limit of a request.</summary>
    private string Mutate(string valid, Random random, Func<int, string> mutate)
    {
        var mutated = random.Next(6) == 0 ? valid : mutate(random.Next(12) > 0 ? 20_000 : random.Next(2_400_000));
        return !HasUrls(valid) || urls.AreTheOnlyOnesIn(mutated) ? mutated : Mutate(valid, random, mutate);
    }

    private async Task SendOverWebSocketAsync(string path, string valid, Random random)
    {
        var message = Mutate(valid, random, bytesMax => TextMutation.OfJson(valid, random, Math.Min(bytesMax, 30_000)));
        LastRequest = $"WebSocket {path} {message[..Math.Min(message.Length, 400)]}";
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        var socket = new ClientWebSocket();
        _streams.Add(socket);
        socket.Options.SetRequestHeader(Root.Name, Root.Value);
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{server.Options.ClientPort}{path}"), timeout.Token);
        await socket.SendAsync(Bytes(message), WebSocketMessageType.Binary, endOfMessage: true, timeout.Token);
    }

    private async Task<bool> SendHttpAsync(RawRequest request, bool isEndless)
    {
        LastRequest = Text(request.Bytes[..Math.Min(request.Bytes.Length, 600)]);
        var connection = await server.ConnectAsync();
        _streams.Add(connection);
        if (!await connection.TrySendAsync(request.Bytes) || isEndless)
        {
            return isEndless; // A member may close the connection before it has read an oversized request.
        }

        return (await connection.ReadResponseAsync(request.Method)).Status < 300;
    }
}
