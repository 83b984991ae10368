using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Console.Tests.Serving;

/// <summary>Tests how, and to which clients, a member with <c>--console-urls</c> and <c>--enable-console</c> serves the page.</summary>
public sealed class PageTests(ConsoleServer server) : IClassFixture<ConsoleServer>
{
    [Fact]
    public async Task A_file_is_served_with_content_type_compression_and_ETag()
    {
        var plain = await SendAsync("GET", "/console/start.js");
        var compressed = await SendAsync("GET", "/console/start.js", ("Accept-Encoding", "gzip, br"));
        var notModified = await SendAsync("GET", "/console/start.js", ("If-None-Match", plain.Header("Etag")!));

        Assert.Equal("text/javascript; charset=utf-8", plain.Header("Content-Type"));
        Assert.Equal("gzip", compressed.Header("Content-Encoding"));
        Assert.InRange(compressed.Body.Length, 1, plain.Body.Length / 2);
        Assert.Equal(304, notModified.Status);
        Assert.Equal("", notModified.Body);
    }

    [Fact]
    public async Task The_content_security_policy_allows_connections_only_to_its_own_server()
    {
        var policy = (await SendAsync("GET", "/console/")).Header("Content-Security-Policy");

        Assert.Contains("default-src 'none'; script-src 'self'; style-src 'self';", policy);
        Assert.Contains("connect-src 'self';", policy);
        Assert.Contains("require-trusted-types-for 'script'", policy);
    }

    [Theory]
    [InlineData("GET", "/console", 301)]
    [InlineData("GET", "/", 302)]
    [InlineData("HEAD", "/console/", 200)]
    [InlineData("GET", "/console/none.js", 404)]
    [InlineData("GET", "/console/../start.js", 404)]
    [InlineData("PUT", "/console/", 405)]
    [InlineData("GET", "/v2/keys/", 200)]
    public async Task Each_path_returns_the_expected_status(string method, string path, int status) =>
        Assert.Equal(status, (await SendAsync(method, path)).Status);

    [Theory]
    [InlineData("Origin", "http://evil.example", 403)]
    [InlineData("Origin", "null", 403)]
    [InlineData("Origin", "http://127.0.0.1:2379", 200)] // The Host that RawRequest sends.
    [InlineData("Sec-Fetch-Site", "cross-site", 403)]
    [InlineData("Sec-Fetch-Site", "same-site", 403)]
    [InlineData("Sec-Fetch-Site", "same-origin", 200)]
    [InlineData("Host", "evil.example", 403)] // DNS rebinding.
    [InlineData("Host", "store.example:80", 200)]
    public async Task The_console_port_rejects_cross_site_requests(string header, string value, int status) =>
        Assert.Equal(status, (await SendAsync("GET", "/v2/keys/", (header, value))).Status);

    [Theory]
    [InlineData("GET", "/netcd/probes", "Origin", "http://127.0.0.1:2379", 200)]
    [InlineData("GET", "/netcd/probes", "Origin", "http://other.example", 403)]
    [InlineData("GET", "/netcd/probes", "Host", "other.example", 421)]
    [InlineData("POST", "/v3/maintenance/defragment?member=1", "Origin", "http://other.example", 403)]
    [InlineData("POST", "/v3/maintenance/defragment?member=1", "Host", "other.example", 421)]
    public async Task What_reaches_other_members_has_the_guards_of_the_client_port(
        string method, string target, string header, string value, int status) =>
        Assert.Equal(status, (await server.Process.SendAsync(RawRequest.Create(method, target, [(header, value)], body: null))).Status);

    [Fact]
    public async Task A_call_is_passed_on_to_the_ID_of_a_member_and_never_to_a_URL()
    {
        var id = $"{JsonNode.Parse((await SendAsync("GET", "/netcd/probes")).Body)![0]!["id"]}";

        Assert.Equal(200, (await SendAsync("POST", $"/v3/maintenance/defragment?member={id}")).Status);
        Assert.Equal(502, (await SendAsync("POST", $"/v3/maintenance/defragment?member={server.Process.Options.ClientUrl}")).Status);
    }

    [Fact]
    public async Task Cross_site_navigation_to_the_page_is_allowed() => Assert.Equal(
        200,
        (await SendAsync("GET", "/console/", ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", "navigate"),
            ("Sec-Fetch-Dest", "document"))).Status);

    [Fact]
    public async Task The_client_port_serves_the_page_only_when_enabled()
    {
        using var directory = new TemporaryDirectory();
        using var without = await ServerProcess.StartAsync(server.Process.Program, new ServerOptions { DataDir = directory.Child("data") });

        Assert.Equal(200, (await server.Process.GetAsync("/console/")).Status);
        Assert.Equal(404, (await without.GetAsync("/console/")).Status);
    }

    private async Task<RawResponse> SendAsync(string method, string path, params (string Name, string Value)[] headers)
    {
        using var connection = await RawConnection.OpenAsync(server.ConsolePort);
        return await connection.ExchangeAsync(RawRequest.Create(method, path, headers, body: null));
    }
}
