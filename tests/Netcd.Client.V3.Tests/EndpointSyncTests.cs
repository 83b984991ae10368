using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Tests;

public sealed class EndpointSyncTests
{
    [Theory]
    [InlineData("http://b:1 http://lb:1", "http://a:1 http://b:1/", "http://a:1 http://b:1 http://lb:1")]
    [InlineData("https://lb:1", "http://a:1 https://a:2", "https://a:2 https://lb:1")] // A password never travels in plain text.
    [InlineData("http://lb:1", "https://a:2 unix://a:1 nonsense", "http://lb:1")]
    [InlineData("http://lb:1", "http://localhost:1 http://127.0.0.1:1 http://0.0.0.0:1 http://[::]:1", "http://lb:1")]
    [InlineData("http://127.0.0.1:1", "http://localhost:2", "http://localhost:2 http://127.0.0.1:1")]
    public void Usable_client_URLs_come_before_the_configured_endpoints(string configured, string advertised, string expected)
    {
        Member[] members = [new() { ClientURLs = { advertised.Split(' ') } }, new() { IsLearner = true, ClientURLs = { "http://new:1" } }];

        Assert.Equal(UrlsOf(expected), EndpointSync.Select(members, UrlsOf(configured)));
    }

    [Fact]
    public void The_endpoint_in_use_changes_only_when_it_is_dropped()
    {
        using var invoker = new FailoverInvoker(new NetcdV3ClientOptions { Endpoints = UrlsOf("http://b:1") });
        var endpoints = invoker.Endpoints;
        var used = endpoints.Current;

        Assert.True(endpoints.Replace(UrlsOf("http://a:1 http://b:1 http://c:1")));
        Assert.False(endpoints.Replace(UrlsOf("http://a:1 http://b:1 http://c:1")));
        Assert.Same(used, endpoints.Current);
        Assert.True(endpoints.Replace(UrlsOf("http://a:1 http://d:1 http://c:1")));
        endpoints.MoveOnFrom(used); // A request that was in progress there fails late.
        Assert.Equal("http://a:1", endpoints.Current.Name);
    }

    private static Uri[] UrlsOf(string text) => [.. text.Split(' ').Select(url => new Uri(url))];
}
