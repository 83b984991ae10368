using System.IO.Pipelines;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Bridging;
using Netcd.Http.Requests;

namespace Netcd.Http.Tests.Bridging;

/// <summary>Requests over HTTP/2 that are not gRPC's.</summary>
public sealed class Http1BridgeTests
{
    private static readonly string[] OfTheConnection = ["Connection", "Transfer-Encoding", "Date"];

    [Theory]
    [InlineData("GET", "/small", "")]
    [InlineData("HEAD", "/small", "")]
    [InlineData("GET", "/empty", "")]
    [InlineData("GET", "/big?n=2049", "")]
    [InlineData("GET", "/big?n=1000000", "")]
    [InlineData("GET", "/flush", "")]
    [InlineData("GET", "/trailer", "")]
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
    public async Task They_get_the_answers_of_HTTP_1(string method, string target, string body)
    {
        await using var host = await BridgeHost.StartAsync();

        Assert.Equal(await AskAsync(host.Http1Url, HttpVersion.Version11, chunked: false), await AskAsync(host.Http2Url, HttpVersion.Version20, chunked: false));
        Assert.Equal(await AskAsync(host.Http1Url, HttpVersion.Version11, chunked: true), await AskAsync(host.Http2Url, HttpVersion.Version20, chunked: true));

        async Task<string> AskAsync(Uri url, Version version, bool chunked)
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

            using var answer = await http.SendAsync(request);
            Assert.Equal(version, answer.Version);
            var headers = answer.Headers.Concat(answer.Content.Headers)
                .Where(header => !OfTheConnection.Contains(header.Key))
                .Select(header => $"{header.Key}: {string.Join(',', header.Value)}").Order(StringComparer.OrdinalIgnoreCase);
            var trailers = answer.TrailingHeaders.Select(header => $"{header.Key}: {string.Join(',', header.Value)}");
            return string.Join('\n', [
                $"{(int)answer.StatusCode}", .. headers.Select(InOneCase), await answer.Content.ReadAsStringAsync(), .. trailers.Select(InOneCase)]);
        }
    }

    [Fact]
    public async Task They_are_those_of_the_client_with_its_certificate()
    {
        await using var host = await BridgeHost.StartAsync();
        using var http = ClientOf(host.Http2Url);
        using var answer = await http.SendAsync(RequestOf(HttpMethod.Get, "/tls", HttpVersion.Version20));

        Assert.Equal("True alice", await answer.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Without_TLS_all_are_for_gRPC_and_with_it_those_that_say_so()
    {
        await using var host = await BridgeHost.StartAsync();
        using var plain = ClientOf(host.PlainHttp2Url);
        using var secure = ClientOf(host.Http2Url);
        using var call = RequestOf(HttpMethod.Post, "/small", HttpVersion.Version20);
        call.Content = new ByteArrayContent([]);
        call.Content.Headers.ContentType = new("application/grpc+proto");

        using var ofPlain = await plain.SendAsync(RequestOf(HttpMethod.Get, "/small", HttpVersion.Version20));
        using var ofCall = await secure.SendAsync(call);

        Assert.Equal("gRPC", await ofPlain.Content.ReadAsStringAsync());
        Assert.Equal("gRPC", await ofCall.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task An_answer_comes_while_it_is_written_and_ends_with_its_client()
    {
        await using var host = await BridgeHost.StartAsync();
        using var http = ClientOf(host.Http2Url);

        // Its headers are here, and it waits for its client to go.
        var answer = await http.SendAsync(RequestOf(HttpMethod.Get, "/wait", HttpVersion.Version20), HttpCompletionOption.ResponseHeadersRead);
        Assert.False(host.WaitEnded.Task.IsCompleted);
        answer.Dispose();

        await host.WaitEnded.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_handler_that_fails_leaves_no_whole_answer()
    {
        await using var host = await BridgeHost.StartAsync();
        using var http = ClientOf(host.Http2Url);

        await Assert.ThrowsAsync<HttpRequestException>(() => http.SendAsync(RequestOf(HttpMethod.Get, "/panic", HttpVersion.Version20)));
    }

    /// <summary>What HTTP/2 lets through, and what would be two lines or another header in HTTP/1.1.</summary>
    [Theory]
    [InlineData("/a b", "x", "y", nameof(HeadProblem.Malformed))]
    [InlineData("/a HTTP/1.1\r\nX: y", "x", "y", nameof(HeadProblem.Malformed))]
    [InlineData("/", "x: y\r\nz", "y", nameof(HeadProblem.InvalidHeaderName))]
    [InlineData("/", "connection:close", "y", nameof(HeadProblem.InvalidHeaderName))]
    [InlineData("/", "x", "y\r\nz: a", nameof(HeadProblem.InvalidHeaderValue))]
    [InlineData("/", "x", "y\0", nameof(HeadProblem.InvalidHeaderValue))]
    [InlineData("/", "x", "y", nameof(HeadProblem.None))]
    public void Nothing_smuggles_in_a_line(string target, string name, string value, string expected)
    {
        var context = new DefaultHttpContext();
        context.Request.Method = "GET";
        context.Request.Host = new HostString("a");
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        context.Request.Headers[name] = value;

        Assert.Equal(expected, BridgedRequest.TryWriteHead(context.Request, protocol: null, new Pipe().Writer).ToString());
    }

    /// <summary>HTTP/2 has all names in lower case.</summary>
    private static string InOneCase(string header) => header.ToUpperInvariant();

    private static HttpClient ClientOf(Uri url) =>
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { BaseAddress = url };

    private static HttpRequestMessage RequestOf(HttpMethod method, string target, Version version) => new(method, (Uri?)null)
    {
        RequestUri = new Uri(target.StartsWith("//", StringComparison.Ordinal) ? "/." + target : target, UriKind.Relative),
        Version = version,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };
}
