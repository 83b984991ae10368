using System.Net;
using System.Text;
using Netcd.TestKit.Time;

namespace Netcd.Client.Tests.Connections;

/// <summary>Tests that the request timeout is an idle timeout: a response may be slow, but must not stall.</summary>
public sealed class SlowResponseTests
{
    private static readonly NetcdClientOptions Options =
        new() { Endpoints = [new Uri("http://a:1")], RequestTimeout = TimeSpan.FromSeconds(10) };

    [Fact]
    public async Task A_slow_but_steady_response_is_read_completely() => Assert.Equal("1", await ReadAsync(TimeSpan.FromSeconds(9)));

    [Fact]
    public async Task A_stalled_response_times_out()
    {
        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => ReadAsync(TimeSpan.FromSeconds(11)));

        Assert.Equal("http://a:1: no response within 10 s", failure.Message);
    }

    private static async Task<string?> ReadAsync(TimeSpan chunkDelay)
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var member = new SlowMember(clock, chunkDelay);
        using var client = new NetcdClient(Options with { Time = clock, Wrap = _ => member });
        return (await client.Keys.GetAsync("/a")).Node.Value;
    }

    private sealed class SlowMember(TestClock clock, TimeSpan chunkDelay) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(new SlowBody(clock, chunkDelay)) });
    }

    /// <summary>Returns ten bytes per read and advances the clock before each.</summary>
    private sealed class SlowBody(TestClock clock, TimeSpan chunkDelay)
        : MemoryStream(Encoding.UTF8.GetBytes("""{"action":"get","node":{"key":"/a","value":"1"}}"""))
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            clock.Advance(chunkDelay);
            return base.ReadAsync(buffer[..10], cancellationToken);
        }
    }
}
