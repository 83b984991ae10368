using Netcd.Client.Watching;

namespace Netcd.Client.Tests.Clusters;

/// <summary>Tests a client watch on a real cluster through every kind of failure.</summary>
[Trait("Tier", "Integration")]
public sealed class ClientWatchTests
{
    private const int HistoryCapacity = 1000;

    [Theory]
    [MemberData(nameof(RealCluster.All), MemberType = typeof(RealCluster))]
    public async Task A_watch_survives_disconnects_restarts_and_lost_history(string program, int members)
    {
        await using var cluster = await RealCluster.StartAsync(program, members);
        DisconnectingHandler? connections = null;
        using var writer = cluster.Connect();
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = cluster.ClientUris,
            Wrap = inner => connections = new DisconnectingHandler(inner),
        });
        await writer.Keys.SetAsync("/w/a", "0");
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var watch = client.Keys.WatchAsync("/w", new WatchOptions { Recursive = true }, timeout.Token).GetAsyncEnumerator();
        Assert.Equal("0", Assert.Single((await NextAsync<KeyResync>(watch)).Node!.Nodes).Value);

        var next = watch.MoveNextAsync().AsTask();
        connections!.DisconnectAll();
        await writer.Keys.SetAsync("/w/a", "after a cut");
        Assert.True(await next);
        Assert.Equal("after a cut", Assert.IsType<KeyChanged>(watch.Current).Event.Node.Value);

        next = watch.MoveNextAsync().AsTask();
        await cluster.ReplaceLeaderAsync();
        await writer.Keys.SetAsync("/w/a", "after a crash");
        Assert.True(await next);
        Assert.Equal("after a crash", Assert.IsType<KeyChanged>(watch.Current).Event.Node.Value);

        await writer.Keys.SetAsync("/w/a", "forgotten");
        await writer.Keys.SetAsync("/w/a", "last");
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async worker =>
        {
            for (var count = 0; count <= HistoryCapacity / 20; count++)
            {
                await writer.Keys.SetAsync($"/elsewhere/{worker}", $"{count}");
            }
        }));
        var resync = await NextAsync<KeyResync>(watch);
        Assert.True(resync.IsHistoryLost);
        Assert.Equal("last", Assert.Single(resync.Node!.Nodes).Value);

        await writer.Keys.DeleteAsync("/w/a");
        Assert.Null((await NextAsync<KeyChanged>(watch)).Event.Node.Value);
    }

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<KeyChange> watch)
    {
        Assert.True(await watch.MoveNextAsync());
        return Assert.IsType<T>(watch.Current);
    }
}
