using System.Net;
using System.Net.Sockets;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Tests.Proxying;

/// <summary>Tests how the proxy forwards requests and responses, and how it handles failing members.</summary>
public sealed class ForwardingTests : IDisposable
{
    private const string Ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    /// <summary>Holds a port that never listens.</summary>
    private readonly Socket _closedPort = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ForwardingTests() => _closedPort.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));

    private string UnreachableUrl => $"http://{_closedPort.LocalEndPoint}";

    public void Dispose() => _closedPort.Dispose();

    [Fact]
    public async Task A_request_is_forwarded_unchanged_except_for_hop_by_hop_headers()
    {
        await using var member = new FakeMember(Ok);
        await using var proxy = await ProxyPort.OpenAsync("", member.Url);

        await proxy.SendAsync(RawRequest.Create(
            "PUT",
            "/v2/keys/a%2fb/../%zz/\u00fc#x?value=%20+&x=|",
            [("Host", "etcd.example:2379")],
            body: ""));
        await proxy.SendAsync(RawRequest.Create(
            "PUT",
            "/v2/keys/a%2Fb%20c/\u00fc#x?x=%20+|\u00fc",
            [
                ("Host", "etcd.example:2379"), ("Authorization", "Basic cm9vdDpwdw=="), ("Content-Type", RawRequest.Form),
                ("X-Own", "\u00e4"), ("Origin", "http://page.example"), ("Accept-Language", "en"),
                ("X-Forwarded-For", "10.0.0.1"), ("Keep-Alive", "5"), ("Te", "trailers"), ("Expect", "100-continue"),
            ],
            body: "value=\u00ff"));

        // The first request is not forwarded, because its path is redirected or invalid.
        var lines = Assert.Single(member.Requests).Split("\r\n");
        Assert.Equal("PUT /v2/keys/a%2Fb%20c/%FC%23x?x=%20+%7C%FC HTTP/1.1", lines[0]);
        Assert.Equal(
            [
                "", "Authorization: Basic cm9vdDpwdw==", "Content-Length: 7", "Content-Type: application/x-www-form-urlencoded",
                "Host: etcd.example:2379", "X-Forwarded-For: 10.0.0.1, 127.0.0.1", "X-Own: \u00e4", "value=\u00ff",
            ],
            lines[1..].Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_metrics_port_serves_only_metrics_and_health()
    {
        await using var member = new FakeMember(Ok);
        await using var proxy = await ProxyPort.OpenForMetricsAsync(member.Url);

        Assert.Contains("process_cpu_seconds_total", (await proxy.SendAsync(RawRequest.Get("/metrics"))).Body, StringComparison.Ordinal);
        Assert.Equal("ok", (await proxy.SendAsync(RawRequest.Get("/health"))).Body);
        Assert.Equal(404, (await proxy.SendAsync(RawRequest.Get("/v2/keys/"))).Status);
        Assert.Equal(404, (await proxy.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);
        Assert.Single(member.Requests);
    }

    [Fact]
    public async Task A_response_is_forwarded_unchanged_with_one_set_of_CORS_headers()
    {
        await using var member = new FakeMember(
            "HTTP/1.1 412 Precondition Failed\r\nAccess-Control-Allow-Origin: *\r\nX-Etcd-Index: 7\r\nDate: yesterday\r\n"
                + "Keep-Alive: 5\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n\u00e4bc\r\n0\r\n\r\n");
        await using var proxy = await ProxyPort.OpenAsync("", member.Url);

        var response = await proxy.SendAsync(RawRequest.Get("/v2/keys/a"));

        Assert.Equal(("HTTP/1.1 412 Precondition Failed", "\u00e4bc", "7"),
            (response.Head.StatusLine, response.Body, response.Header("X-Etcd-Index")));
        Assert.Single(response.Head.Headers, header => header.Name == "Access-Control-Allow-Origin");
        Assert.DoesNotContain(response.Head.Headers, header => header.Name == "Keep-Alive" || header.Value == "yesterday");
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("POST")]
    public async Task An_unreachable_member_is_skipped(string method)
    {
        await using var member = new FakeMember(Ok);
        await using var proxy = await ProxyPort.OpenAsync("", UnreachableUrl, member.Url);

        for (var i = 0; i < 2; i++)
        {
            Assert.Equal("ok", (await proxy.SendAsync(RawRequest.WithForm(method, "/v2/keys/a", "value=1"))).Body);
        }
    }

    [Fact]
    public async Task A_read_is_retried_but_a_possibly_applied_write_is_not()
    {
        await using var first = new FakeMember(response: null);
        await using var second = new FakeMember(response: null);
        RawRequest[] writes =
        [
            RawRequest.WithForm("POST", "/v2/keys/a", "value=1"),
            RawRequest.Create("DELETE", "/v2/keys/a", headers: [], body: null),
        ];
        foreach (var write in writes)
        {
            await using var proxy = await ProxyPort.OpenAsync("", first.Url, second.Url);
            first.Requests.Clear();
            second.Requests.Clear();

            var response = await proxy.SendAsync(write);

            Assert.Equal((502, """{"message":"proxy: unable to get response from 1 endpoint(s)"}"""), (response.Status, response.Body));
            Assert.Single(first.Requests.Concat(second.Requests));
        }

        await using var reading = await ProxyPort.OpenAsync("", first.Url, second.Url);
        first.Requests.Clear();
        second.Requests.Clear();
        Assert.Contains("from 2 endpoint(s)", (await reading.SendAsync(RawRequest.Get("/v2/keys/a"))).Body, StringComparison.Ordinal);
        Assert.NotEmpty(first.Requests);
        Assert.NotEmpty(second.Requests);
    }

    [Fact]
    public async Task The_client_gets_an_error_when_no_endpoint_is_available()
    {
        await using var proxy = await ProxyPort.OpenAsync("", UnreachableUrl);

        Assert.Equal(502, (await proxy.SendAsync(RawRequest.Get("/v2/keys/a"))).Status);
        var response = await proxy.SendAsync(RawRequest.Get("/v2/keys/a"));

        Assert.Equal((503, """{"message":"proxy: zero endpoints currently available"}"""), (response.Status, response.Body));
        Assert.Equal("{\"endpoints\":[]}\n", (await proxy.SendAsync(RawRequest.Get("/v2/config/local/proxy"))).Body);
        var metrics = (await proxy.SendAsync(RawRequest.Get("/metrics"))).Body;
        foreach (var error in new[] { "failed_getting_response", "failed_sending_request", "zero_endpoints" })
        {
            Assert.Contains(
                $"etcd_proxy_dropped_total{{method=\"GET\",proxying_error=\"{error}\"}} 1\n", metrics, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_silent_member_is_abandoned_after_the_read_timeout()
    {
        await using var silent = new FakeMember(response: "");
        await using var proxy = await ProxyPort.OpenAsync("--proxy-read-timeout 50", silent.Url);

        Assert.Equal(502, (await proxy.SendAsync(RawRequest.Get("/v2/keys/a"))).Status);
    }

    [Fact]
    public async Task A_read_timeout_is_not_retried_and_leaves_all_members_available()
    {
        await using var first = new FakeMember(response: "");
        await using var second = new FakeMember(response: "");
        await using var proxy = await ProxyPort.OpenAsync("--proxy-read-timeout 50", first.Url, second.Url);
        var before = await ListEndpointsAsync();

        var response = await proxy.SendAsync(RawRequest.Get("/v2/keys/a"));

        Assert.Equal((502, """{"message":"proxy: unable to get response from 1 endpoint(s)"}"""), (response.Status, response.Body));
        Assert.Equal([before[1], before[0]], await ListEndpointsAsync());

        async Task<string[]> ListEndpointsAsync() =>
            [.. (await proxy.SendAsync(RawRequest.Get("/v2/config/local/proxy"))).Body.Split('"').Where(static part => part is ['h', ..])];
    }

    [Fact]
    public async Task A_truncated_response_does_not_look_complete()
    {
        await using var member = new FakeMember("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\nnonsense\r\n");
        await using var proxy = await ProxyPort.OpenAsync("", member.Url);

        await Assert.ThrowsAsync<IOException>(() => proxy.SendAsync(RawRequest.Get("/v2/keys/a?wait=true")));
    }

    [Fact]
    public async Task A_client_disconnect_closes_the_upstream_connection()
    {
        await using var member = new FakeMember("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
        await using var proxy = await ProxyPort.OpenAsync("", member.Url);
        using (var client = await proxy.ConnectAsync())
        {
            await client.SendAsync(RawRequest.Get("/v2/keys/a?wait=true").Bytes);
            Assert.Equal(200, (await client.ReadHeadAsync()).Status); // Before there is an event.
        }

        await Poll.UntilAsync("the member is left", () => member.ClosedCount == 1);
    }

    [Theory]
    [InlineData("PUT")]
    [InlineData("OPTIONS")]
    [InlineData("HEAD")]
    public async Task A_read_only_proxy_forwards_only_GET(string method)
    {
        await using var member = new FakeMember(Ok);
        await using var proxy = await ProxyPort.OpenAsync("--proxy readonly", member.Url);

        var refused = await proxy.SendAsync(RawRequest.Create(method, "/v2/keys/a", headers: [], body: null));

        Assert.Equal((501, ""), (refused.Status, refused.Body));
        Assert.Equal("ok", (await proxy.SendAsync(RawRequest.Get("/v2/keys/a"))).Body);
    }
}
