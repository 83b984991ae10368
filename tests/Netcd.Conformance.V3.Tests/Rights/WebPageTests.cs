using System.Net.WebSockets;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests which web pages reach the keys. The console's <c>RebindingTests</c> do so with a real Chromium and Node.js.</summary>
public sealed class WebPageTests : IDisposable
{
    private const string Own = "127.0.0.1:2379";
    private const string Rebound = "other.example:2379";

    private static readonly (string, string) Language = ("Accept-Language", "en");

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task By_default_only_programs_and_own_pages_reach_the_keys()
    {
        using var server = await StartAsync("--advertise-client-urls=http://store.example:2379");
        foreach (var (who, host, headers, expected) in ((string, string, (string, string)[], string)[])
        [
            ("a program", Rebound, [], "200 200"),
            ("PowerShell", Rebound, [("User-Agent", "Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.5.0")], "200 200"),
            ("Deno's fetch", Rebound, [("Accept-Language", "*"), ("Accept-Encoding", "gzip,br")], "200 200"),
            ("a rebound page that imitates Deno", Rebound, [("Accept-Language", "*"), ("Accept-Encoding", "gzip, deflate")], "403 200"),
            ("an own page", Own, [Language, ("Origin", $"http://{Own}")], "200 200"),
            ("an own page by name", "store.example:2379", [Language, ("Origin", "http://store.example:2379")], "200 200"),
            ("an own page behind a proxy that ends TLS", "proxy.example", [("Origin", "https://proxy.example")], "200 200"),
            ("a foreign page", Own, [Language, ("Origin", "https://other.example")], "403 403"),
            ("a page at another port", Own, [("Origin", "http://127.0.0.1:8080")], "403 403"),
            ("a sandboxed page", Own, [("Origin", "null")], "403 403"),
            ("a rebound page", Rebound, [Language, ("Origin", $"http://{Rebound}")], "403 403"),
            ("a rebound page that reads", Rebound, [Language], "403 200"), // Its POST would have an origin.
            ("a rebound page that empties the language", Rebound, [("Accept-Language", "")], "403 200"),
        ])
        {
            Assert.Equal((who, expected), (who, await TryBothApisAsync(server, host, headers)));
        }
    }

    [Theory]
    [InlineData("https://other.example")]
    [InlineData("chrome-extension://abcdefghijklmnopabcdefghijklmnop")]
    public async Task A_refused_page_writes_nothing_and_is_served_once_the_flag_names_it(string origin)
    {
        (string, string)[] page = [("Host", Own), ("Origin", origin)];
        var put = RawRequest.Create("POST", "/v3/kv/put", page, """{"key":"aw=="}""");
        using (var server = await StartAsync())
        {
            var refusal = await server.SendAsync(put);
            Assert.Equal($"web pages of {origin} are not allowed; add that origin to --cors\n", refusal.Body);
            Assert.Null((await server.CallAsync("kv/range", """{"key":"aw=="}"""))["kvs"]);
            await server.StopAsync();
        }

        using var open = await StartAsync($"--cors={origin},http://{Rebound}");
        Assert.Equal(200, (await open.SendAsync(put)).Status);
        Assert.Equal("200 200", await TryBothApisAsync(open, Rebound, [Language]));
        Assert.Equal("403 403", await TryBothApisAsync(open, Own, [("Origin", "https://third.example")]));
    }

    /// <summary>The heads are those of Firefox 157 and Node.js 26, as a proxy passes them on.</summary>
    [Theory]
    [InlineData("Host", "User-Agent: node|Accept: */*|Accept-Language: *|Accept-Encoding: gzip, deflate|Connection: keep-alive", 403)]
    [InlineData("host", "user-agent: node|accept: */*|accept-language: *|accept-encoding: gzip, deflate|connection: close", 403)]
    [InlineData("host", "accept: */*|accept-language: *|user-agent: node|accept-encoding: gzip, deflate", 200)]
    [InlineData("Host", "Connection: close|User-Agent: app|accept: */*|accept-language: *|accept-encoding: gzip, deflate", 200)]
    public async Task A_page_in_Firefox_cannot_pass_for_Node_even_behind_a_proxy(string hostHeader, string others, int status)
    {
        using var server = await StartAsync();
        var headers = others.Split('|').Select(static line => (line.Split(": ")[0], line.Split(": ")[1]));

        var response = await server.SendAsync(RawRequest.Create("GET", "/v2/keys/", [(hostHeader, Rebound), .. headers], body: null));

        Assert.Equal(status, response.Status);
    }

    [Fact]
    public async Task A_page_without_an_origin_is_not_told_to_list_it()
    {
        using var server = await StartAsync();

        var refusal = await server.SendAsync(RawRequest.Get("/v2/keys/").WithHeader("Origin", "null"));

        Assert.EndsWith("serve the page over HTTP, and add its origin to --cors\n", refusal.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_foreign_page_cannot_read_the_status()
    {
        using var server = await StartAsync();
        foreach (var path in (string[])["/version", "/metrics", "/v2/stats/self"])
        {
            var response = await server.SendAsync(RawRequest.Get(path).WithHeader("Origin", "http://10.0.0.2:2378"));

            Assert.Equal(403, response.Status);
            Assert.Null(response.Header("Access-Control-Allow-Origin"));
        }
    }

    /// <summary>Libraries name the server as the origin, under any of its names.</summary>
    [Theory]
    [InlineData("X-Program", 101)]
    [InlineData("Accept-Language", 403)]
    public async Task A_WebSocket_under_an_unknown_name_is_opened_only_for_a_program(string header, int status)
    {
        using var server = await StartAsync();
        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader("Host", Rebound);
        socket.Options.SetRequestHeader("Origin", $"http://{Rebound}");
        socket.Options.SetRequestHeader(header, "en");

        await Record.ExceptionAsync(() => socket.ConnectAsync(new Uri($"ws{server.Options.ClientUrl[4..]}/v3/watch"), default));

        Assert.Equal(status, (int)socket.HttpStatusCode);
    }

    private static async Task<string> TryBothApisAsync(ServerProcess server, string host, (string, string)[] headers)
    {
        var v2 = await server.SendAsync(RawRequest.Create("GET", "/v2/keys/", [("Host", host), .. headers], body: null));
        var v3 = await server.SendAsync(RawRequest.Create("POST", "/v3/kv/range", [("Host", host), .. headers], """{"key":"aw=="}"""));
        return $"{v2.Status} {v3.Status}";
    }

    private Task<ServerProcess> StartAsync(params string[] flags) => ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(WebPageTests).Assembly), new ServerOptions { DataDir = _directory.Child("data"), Extra = flags });
}
