using Netcd.Proxying;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Proxying;

/// <summary>Tests which members a proxy tries, and when it retries one that failed.</summary>
public sealed class ProxyEndpointsTests
{
    private static readonly TimeSpan FailureWait = TimeSpan.FromSeconds(5);

    private readonly TestClock _time = new(DateTimeOffset.UnixEpoch);
    private readonly LineLogger _log = new();
    private readonly ProxyEndpoints _endpoints;

    public ProxyEndpointsTests() => _endpoints = new ProxyEndpoints(FailureWait, _time, _log);

    [Fact]
    public void A_failed_endpoint_is_skipped_for_a_while_even_across_a_refresh()
    {
        _endpoints.Replace(["http://a:1"]);
        _endpoints.MarkFailed(new Uri("http://a:1"));
        _endpoints.MarkFailed(new Uri("http://a:1"));
        _endpoints.Replace(["http://a:1", "http://b:1"]);
        _time.Advance(FailureWait - TimeSpan.FromTicks(1));
        Assert.Equal(["http://b:1"], Available());

        _time.Advance(TimeSpan.FromTicks(1));

        Assert.Equal(["http://a:1", "http://b:1"], Available().Order());
        Assert.Equal(
            [
                "endpoints found [\"http://a:1\"]",
                "marked endpoint http://a:1 unavailable",
                "marked endpoint http://a:1 available, to retest connectivity",
            ],
            _log.Lines.Where(line => !line.Contains("b:1", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_order_is_stable_while_the_members_are_unchanged()
    {
        string[] urls = [.. Enumerable.Range(1, 20).Select(port => $"http://a:{port}")];
        _endpoints.Replace(urls);
        var before = Available();

        _endpoints.Replace(urls.Reverse());

        Assert.Equal(before, Available());
    }

    [Fact]
    public void An_unusable_URL_is_skipped_and_logged()
    {
        _endpoints.Replace(["unix://a:1", "http://b:1", "nonsense"]);

        Assert.Equal(["http://b:1"], Available());
        Assert.Equal(2, _log.Lines.Count(line => line.StartsWith("upstream URL invalid: ", StringComparison.Ordinal)));
    }

    private string[] Available() => [.. _endpoints.Available().Select(url => url.OriginalString)];
}
