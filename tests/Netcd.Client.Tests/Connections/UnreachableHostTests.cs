using Netcd.Client.Connections;
using Netcd.Client.Watching;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Connections;

/// <summary>Tests the client against an unreachable host, which neither accepts nor refuses connections.</summary>
public sealed class UnreachableHostTests
{
    [Fact]
    public async Task A_write_that_cannot_connect_is_known_not_to_be_applied()
    {
        using var lost = await BlackHoleHost.StartAsync();
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri(lost.Url)],
            ConnectTimeout = TimeSpan.FromSeconds(0.1),
            RequestTimeout = TimeSpan.FromSeconds(30),
        });

        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.SetAsync("/a", "1"));

        Assert.False(failure.MayBeDone);
        Assert.Equal($"{lost.Url}: no connection within 0.1 s", failure.Message);
    }

    /// <summary>If the request timed out while connecting, the client could not tell whether it had been sent.</summary>
    [Fact]
    public void The_connect_timeout_is_shorter_than_the_request_timeout()
    {
        var options = new NetcdClientOptions { ConnectTimeout = TimeSpan.FromSeconds(4), RequestTimeout = TimeSpan.FromSeconds(4) };

        Assert.Equal(TimeSpan.FromSeconds(3.6), SocketsHandlerFactory.ConnectTimeoutOf(options));
    }

    [Fact]
    public async Task A_watch_keeps_retrying_an_unreachable_host()
    {
        const int Attempts = 3;
        using var lost = await BlackHoleHost.StartAsync();
        using var client = new NetcdClient(
            new NetcdClientOptions { Endpoints = [new Uri(lost.Url)], ConnectTimeout = TimeSpan.FromSeconds(0.1) });
        using var cancellation = new CancellationTokenSource();
        var failures = new List<Exception>();
        var options = new WatchOptions
        {
            AfterIndex = 1,
            Interrupted = failure =>
            {
                failures.Add(failure);
                if (failures.Count == Attempts)
                {
                    cancellation.Cancel();
                }
            },
        };

        await using var changes = client.Keys.WatchAsync("/a", options, cancellation.Token).GetAsyncEnumerator();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await changes.MoveNextAsync());

        Assert.Equal(Enumerable.Repeat($"{lost.Url}: no connection within 0.1 s", Attempts), failures.Select(failure => failure.Message));
    }
}
