using System.IO.Pipelines;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Bridging;
using Netcd.Http.Http2;
using Netcd.Http.Requests;

namespace Netcd.Http.Tests.Bridging;

/// <summary>HTTP/2 requests other than gRPC.</summary>
public class Http1BridgeTests
{
    private static readonly string[] IgnoredHeaders = ["Connection", "Transfer-Encoding", "Date"];

    protected virtual Http2Options Options => new();

    [Theory]
    [InlineData("GET", "/small", "")]
    [InlineData("HEAD", "/small", "")]
    [InlineData("GET", "/empty", "")]
    [InlineData("GET", "/big?n=2049", "")]
    [InlineData("GET", "/big?n=1000000", "")]
    [InlineData("GET", "/flush", "")]
    [InlineData("GET", "/204", "")]
    [InlineData("GET", "/304", "")]
    [InlineData("GET", "/close", "")]
    [InlineData("GET", "/nothing", "")]
    [InlineData("GET", "//small", "")] // A redirect.
    [InlineData("GET", "/p/a%2Fb%FFc?d=%20", "")]
    [InlineData("GET", "/p/a%00b", "")]
    [InlineData("GET", "/p/a%2500b?c=%00", "")]
    [InlineData("DELETE", "/seen?x=%41", "")]
    [InlineData("POST", "/body", "whole")]
    [InlineData("PUT", "/form?ttl=5", "value=1")]
    public async Task HTTP_2_responses_match_those_of_HTTP_1(string method, string target, string body)
    {
        await using var host = await BridgeHost.StartAsync(Options);

        Assert.Equal(await ExchangeAsync(host.Http1Url, HttpVersion.Version11, chunked: false),
            await ExchangeAsync(host.Http2Url, HttpVersion.Version20, chunked: false));
        Assert.Equal(await ExchangeAsync(host.Http1Url, HttpVersion.Version11, chunked: true),
            await ExchangeAsync(host.Http2Url, HttpVersion.Version20, chunked: true));

        async Task<string> ExchangeAsync(Uri url, Version version, bool chunked)
        {
            using var http = ClientOf(url);
            using var request = RequestOf(new HttpMethod(method), target, version);
            request.Headers.Host = "host";
            request.Content = body.Length > 0 ? new StringContent(body, Encoding.UTF8, "application/x-www-form-urlencoded") : null;
            request.Headers.TransferEncodingChunked = chunked && body.Length > 0 && version == HttpVersion.Version11 ? true : null;
            if (chunked && request.Content is { } content)
            {
                content.Headers.ContentLength = null;
            }

            using var response = await http.SendAsync(request);
            Assert.Equal(version, response.Version);
            var headers = response.Headers.Concat(response.Content.Headers)
                .Where(header => !IgnoredHeaders.Contains(header.Key))
                .Select(header => $"{header.Key}: {string.Join(',', header.Value)}").Order(StringComparer.OrdinalIgnoreCase);
            return string.Join('\n', [
                $"{(int)response.StatusCode}", .. headers.Select(NormalizeCase), await response.Content.ReadAsStringAsync()]);
        }
    }

    [Fact]
    public async Task Bridged_requests_carry_the_client_certificate()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var http = ClientOf(host.Http2Url);
        using var response = await http.SendAsync(RequestOf(HttpMethod.Get, "/tls", HttpVersion.Version20));

        Assert.Equal("True alice", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Without_TLS_all_requests_go_to_gRPC_and_with_TLS_the_content_type_decides()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var plain = ClientOf(host.PlainHttp2Url);
        using var secure = ClientOf(host.Http2Url);
        using var call = RequestOf(HttpMethod.Post, "/small", HttpVersion.Version20);
        call.Content = new ByteArrayContent([]);
        call.Content.Headers.ContentType = new("application/grpc+proto");

        using var plainResponse = await plain.SendAsync(RequestOf(HttpMethod.Get, "/small", HttpVersion.Version20));
        using var callResponse = await secure.SendAsync(call);

        Assert.Equal("gRPC", await plainResponse.Content.ReadAsStringAsync());
        Assert.Equal("gRPC", await callResponse.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_response_is_streamed_and_is_aborted_when_the_client_disconnects()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var http = ClientOf(host.Http2Url);

        // The headers arrive while the handler waits for the client to disconnect.
        var response = await http.SendAsync(
            RequestOf(HttpMethod.Get, "/wait", HttpVersion.Version20), HttpCompletionOption.ResponseHeadersRead);
        Assert.False(host.WaitEnded.Task.IsCompleted);
        response.Dispose();

        await host.WaitEnded.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_failing_handler_aborts_the_response()
    {
        await using var host = await BridgeHost.StartAsync(Options);
        using var http = ClientOf(host.Http2Url);

        await Assert.ThrowsAsync<HttpRequestException>(() => http.SendAsync(RequestOf(HttpMethod.Get, "/panic", HttpVersion.Version20)));
    }

    /// <summary>Input that HTTP/2 lets through but that would inject a line or a header in HTTP/1.1.</summary>
    [Theory]
    [InlineData("/a b", "x", "y", nameof(HeadError.Malformed))]
    [InlineData("/a HTTP/1.1\r\nX: y", "x", "y", nameof(HeadError.Malformed))]
    [InlineData("/", "x: y\r\nz", "y", nameof(HeadError.InvalidHeaderName))]
    [InlineData("/", "connection:close", "y", nameof(HeadError.InvalidHeaderName))]
    [InlineData("/", "x", "y\r\nz: a", nameof(HeadError.InvalidHeaderValue))]
    [InlineData("/", "x", "y\0", nameof(HeadError.InvalidHeaderValue))]
    [InlineData("/", "x", "y", nameof(HeadError.None))]
    public void Header_injection_is_rejected(string target, string name, string value, string expected)
    {
        var context = new DefaultHttpContext();
        context.Request.Method = "GET";
        context.Request.Host = new HostString("a");
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        context.Request.Headers[name] = value;

        Assert.Equal(expected, BridgedRequest.TryWriteHead(context.Request, protocol: null, new Pipe().Writer).ToString());
    }

    /// <summary>HTTP/2 sends all header names in lower case.</summary>
    private static string NormalizeCase(string header) => header.ToUpperInvariant();

    private static HttpClient ClientOf(Uri url) =>
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { BaseAddress = url };

    private static HttpRequestMessage RequestOf(HttpMethod method, string target, Version version) => new(method, (Uri?)null)
    {
        RequestUri = new Uri(target.StartsWith("//", StringComparison.Ordinal) ? "/." + target : target, UriKind.Relative),
        Version = version,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };
}
