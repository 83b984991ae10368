using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Telemetry;

/// <summary>A request can be found in the log and at a collector, whichever way it came.</summary>
public sealed class SlowRequestTests
{
    private const string Parent = "00f067aa0ba902b7";

    [Fact]
    public async Task Every_transport_gets_the_fields_of_etcd_and_continues_the_trace_of_its_caller()
    {
        using var directory = new TemporaryDirectory();
        var port = FreePorts.Take();
        await using var collector = await OtlpReceiver.StartAsync(port, isGrpc: true);
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions
        {
            DataDir = directory.Child("data"),
            Extra =
            [
                "--logger=zap", "--warning-apply-duration=1ns", "--warning-unary-request-duration=1ns", "--enable-distributed-tracing",
                $"--distributed-tracing-address=127.0.0.1:{port}",
            ],
            Environment = new Dictionary<string, string> { ["OTEL_BSP_SCHEDULE_DELAY"] = "100" },
        });

        await PutByGrpcAsync(server, "grpc");
        await server.SendAsync(V3Gateway.Request("kv/put", JsonPut("json")).WithHeader("Grpc-Metadata-Traceparent", TraceParentOf("json")));
        await PutByWebSocketAsync(server, "ws");
        await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/v2", "value=secret").WithHeader("Traceparent", TraceParentOf("v2")));

        foreach (var key in (string[])["grpc", "json", "ws", "v2"])
        {
            var (method, span, content) = key == "v2"
                ? ("PUT /v2/keys", "PUT /v2/keys", "Path:\"/1/v2\" value_size:6 ")
                : ("/etcdserverpb.KV/Put", "etcdserverpb.KV/Put", $"key:\"{key}\" value_size:6 ");
            var stats = await FindLineAsync(server, "request stats", key);
            var tooLong = await FindLineAsync(server, "apply request took too long", key);
            const string Phases = "queue time,quorum time,disk time,apply time,response time,trace id";
            Assert.Equal(
                $"level,ts,caller,msg,took,expected-duration,prefix,request,response,remote,method,request size,response size,{Phases}",
                string.Join(',', tooLong.Select(static field => field.Key)));
            Assert.Equal(
                "level,ts,caller,msg,start time,time spent,remote,response type,request count,request size,response count,response size,"
                    + $"request content,response,{Phases}",
                string.Join(',', stats.Select(static field => field.Key)));
            Assert.Equal(("warn", method, 1), ($"{stats["level"]}", $"{stats["response type"]}", (int?)stats["request count"]));
            Assert.Contains(content, $"{tooLong["request"]}", StringComparison.Ordinal);
            Assert.StartsWith("127.0.0.1:", $"{tooLong["remote"]}", StringComparison.Ordinal);

            await Poll.UntilAsync(
                $"the spans of {key} have come", () => collector.Spans.Count(received => received.Trace == TraceOf(key)) == 4);
            var trace = collector.Spans.Where(received => received.Trace == TraceOf(key)).ToDictionary(static received => received.Name);
            Assert.Equal((Parent, trace[span].Id), (trace[span].Parent, trace["propose"].Parent));
        }

        Assert.DoesNotContain("secret", server.Log, StringComparison.Ordinal);
    }

    private static string TraceOf(string key) => Convert.ToHexStringLower(Encoding.ASCII.GetBytes(key.PadRight(16)));

    private static string TraceParentOf(string key) => $"00-{TraceOf(key)}-{Parent}-01";

    private static string JsonPut(string key) => $$"""{"key":"{{V3Gateway.Base64(key)}}","value":"{{V3Gateway.Base64("secret")}}"}""";

    private static Task<JsonObject> FindLineAsync(ServerProcess server, string message, string key) => Poll.UntilAsync(
        $"'{message}' is logged for {key}",
        () => Task.FromResult(server.Log.Split('\n').Where(static line => line.EndsWith('}'))
            .Select(static line => JsonNode.Parse(line)?.AsObject())
            .SingleOrDefault(line => $"{line?["msg"]}" == message && $"{line?["trace id"]}" == TraceOf(key))),
        explain: () => server.Log);

    private static async Task PutByGrpcAsync(ServerProcess server, string key)
    {
        byte[] put = [0x0a, (byte)key.Length, .. Encoding.ASCII.GetBytes(key), 0x12, 6, .. "secret"u8];
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{server.Options.ClientUrl}/etcdserverpb.KV/Put")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "traceparent", TraceParentOf(key) } },
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)put.Length, .. put]) { Headers = { ContentType = new("application/grpc") } },
        };
        using var response = await http.SendAsync(request);
        Assert.Equal(["0"], response.TrailingHeaders.GetValues("grpc-status"));
    }

    private static async Task PutByWebSocketAsync(ServerProcess server, string key)
    {
        using var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("traceparent", TraceParentOf(key));
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{server.Options.ClientPort}/v3/kv/put"), CancellationToken.None);
        await socket.SendAsync(Encoding.UTF8.GetBytes(JsonPut(key)), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        await socket.ReceiveAsync(new byte[1024], CancellationToken.None);
    }
}
