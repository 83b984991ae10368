using Netcd.Client.Watching;

namespace Netcd.Client.Tests.Connections;

/// <summary>Tests that disposing a client completes all pending calls.</summary>
public sealed class DisposalTests
{
    [Fact]
    public async Task Disposing_the_client_fails_pending_requests_and_watches()
    {
        using var member = new UnresponsiveMember();
        var client = new NetcdClient(new NetcdClientOptions { Wrap = _ => member });
        var interruptions = 0;
        var options = new WatchOptions { AfterIndex = 1, Interrupted = _ => interruptions++ };
        await using var watch = client.Keys.WatchAsync("/a", options).GetAsyncEnumerator();
        var next = watch.MoveNextAsync().AsTask();
        var read = client.Keys.GetAsync("/a");

        client.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => next);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => read);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.Keys.GetAsync("/a"));
        Assert.Equal(0, interruptions);
        client.Dispose();
    }

    private sealed class UnresponsiveMember : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return new HttpResponseMessage();
        }
    }
}
