using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Clients that use HTTP/2 over TLS for more than gRPC.</summary>
public sealed class Http2OverTlsTests : IAsyncLifetime
{
    private readonly CertificateFolder _tls = new();
    private readonly int _port = FreePorts.Take();
    private ServerProcess? _server;

    private string Url => $"https://127.0.0.1:{_port}";

    public async ValueTask InitializeAsync()
    {
        var own = _tls.Authority.Issue("server");
        _server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions
        {
            DataDir = _tls.Child("data"),
            SecureClientPort = _port,
            Extra = ["--cert-file", own.CertFile, "--key-file", own.KeyFile],
        });
    }

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _tls.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task HTTP_2_responses_match_those_of_HTTP_1()
    {
        var value = new string('x', 3_000_000);
        Assert.StartsWith(
            "201", await SendAsync(HttpVersion.Version20, "PUT", "/v2/keys/long", $"value={value}"), StringComparison.Ordinal);
        await SendAsync(HttpVersion.Version20, "POST", "/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""");

        foreach (var (method, path, body) in new[]
        {
            ("GET", "/v2/keys/long", ""),
            ("HEAD", "/v2/keys/long", ""),
            ("GET", "/v2/keys/nothing", ""),
            ("GET", $"/v2/keys/long?x={new string('x', 60_000)}", ""),
            ("GET", "/v2/keys/a%00b%25", ""),
            ("GET", "/v2/members", ""),
            ("GET", "/health", ""),
            ("GET", "/nothing", ""),
            ("POST", "/v3/kv/range", """{"key":"YQ=="}"""),
            ("POST", "/v3/kv/range", "no JSON"),
        })
        {
            Assert.Equal(
                await SendAsync(HttpVersion.Version11, method, path, body), await SendAsync(HttpVersion.Version20, method, path, body));
        }

        Assert.Contains(
            "\netcd_server_has_leader 1\n", await SendAsync(HttpVersion.Version20, "GET", "/metrics", ""), StringComparison.Ordinal);
    }

    /// <summary>Proxies such as Traefik and HAProxy offer both protocols for gRPC.</summary>
    [Fact]
    public async Task A_client_that_offers_both_protocols_gets_HTTP_2()
    {
        using var http = NewClient(HttpVersion.Version20);
        http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionOrLower;
        using var put = new ByteArrayContent([0, 0, 0, 0, 3, 10, 1, (byte)'k']) { Headers = { ContentType = new("application/grpc") } };

        using var response = await http.PostAsync(new Uri($"{Url}/etcdserverpb.KV/Put"), put);

        Assert.Equal(HttpVersion.Version20, response.Version);
        Assert.Equal(["0"], response.TrailingHeaders.GetValues("grpc-status"));
    }

    [Fact]
    public async Task A_watch_delivers_each_event_immediately()
    {
        using var http = NewClient(HttpVersion.Version20);
        using var deadline = new CancellationTokenSource(Poll.Deadline);
        await using var events = await http.GetStreamAsync(new Uri($"{Url}/v2/keys/w?wait=true&stream=true&waitIndex=1"), deadline.Token);
        using var reader = new StreamReader(events);

        foreach (var value in new[] { "first", "second" })
        {
            await SendAsync(HttpVersion.Version20, "PUT", "/v2/keys/w", $"value={value}");
            Assert.Contains($"\"value\":\"{value}\"", await reader.ReadLineAsync(deadline.Token), StringComparison.Ordinal);
        }
    }

    /// <summary>Browsers open WebSockets over an existing HTTP/2 connection.</summary>
    [Fact]
    public async Task A_watch_works_over_a_WebSocket()
    {
        using var http = NewClient(HttpVersion.Version20);
        using var socket = new ClientWebSocket();
        (socket.Options.HttpVersion, socket.Options.HttpVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        using var deadline = new CancellationTokenSource(Poll.Deadline);

        await socket.ConnectAsync(new Uri($"wss://127.0.0.1:{_port}/v3/watch"), http, deadline.Token);
        await socket.SendAsync(
            """{"create_request":{"key":"dw=="}}"""u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, deadline.Token);
        Assert.Contains("\"created\":true", await ReceiveAsync(socket, deadline.Token), StringComparison.Ordinal);
        await SendAsync(HttpVersion.Version20, "POST", "/v3/kv/put", """{"key":"dw==","value":"MQ=="}""");

        Assert.Contains("\"value\":\"MQ==\"", await ReceiveAsync(socket, deadline.Token), StringComparison.Ordinal);
    }

    private static async Task<string> ReceiveAsync(WebSocket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[4096];
        var read = await socket.ReceiveAsync(buffer, cancellationToken);
        return Encoding.UTF8.GetString(buffer, 0, read.Count);
    }

    private async Task<string> SendAsync(Version version, string method, string path, string body)
    {
        using var http = NewClient(version);
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(Url + path))
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Content = body.Length > 0 ? new StringContent(body, Encoding.UTF8, "application/x-www-form-urlencoded") : null;
        using var response = await http.SendAsync(request);
        Assert.Equal(version, response.Version);
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType}\n{await response.Content.ReadAsStringAsync()}";
    }

    private HttpClient NewClient(Version version)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.Add(X509Certificate2.CreateFromPem(_tls.Authority.Pem));
        return new HttpClient(handler) { DefaultRequestVersion = version, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
    }
}
