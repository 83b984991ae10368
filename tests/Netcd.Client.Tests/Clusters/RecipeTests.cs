using Netcd.Client.Contents;
using Netcd.Client.Elections;
using Netcd.Client.Locks;
using Netcd.Client.Queues;
using Netcd.Client.Services;
using Netcd.TestKit.Clusters;

namespace Netcd.Client.Tests.Clusters;

/// <summary>Tests the recipes (lock, election, queue, service registration) on real clusters.</summary>
[Trait("Tier", "Integration")]
public sealed class RecipeTests
{
    [Theory]
    [MemberData(nameof(RealCluster.All), MemberType = typeof(RealCluster))]
    public async Task All_recipes_work(string program, int members)
    {
        await using var cluster = await RealCluster.StartAsync(program, members);
        using var one = cluster.Connect();
        using var other = cluster.Connect();

        // Each uses its own directory, so they do not interfere.
        await Task.WhenAll(
            LockAsync(one, other), ExpireAsync(cluster, other), ElectAsync(one, other), QueueAsync(one, other),
            RegisterAsync(cluster, one, other));
    }

    private static async Task LockAsync(NetcdClient one, NetcdClient other)
    {
        var first = await new DistributedLock(one, "/locks/a").AcquireAsync();
        var contender = new DistributedLock(other, "/locks/a");
        Assert.Null(await contender.TryAcquireAsync());
        var waiting = contender.AcquireAsync();
        Assert.True(first.IsHeld);
        Assert.False(waiting.IsCompleted);

        await first.DisposeAsync();
        await using var second = await waiting;

        Assert.False(first.IsHeld);
        Assert.True(first.Lost.IsCancellationRequested);
        Assert.True(second.IsHeld);
        Assert.True(second.FencingToken > first.FencingToken);
    }

    private static async Task ExpireAsync(ProcessCluster cluster, NetcdClient other)
    {
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(1) };
        var crashing = cluster.Connect();
        var held = await new DistributedLock(crashing, "/locks/b", options).AcquireAsync();
        crashing.Dispose(); // Stops the TTL refreshes.

        await using var next = await new DistributedLock(other, "/locks/b").AcquireAsync();

        Assert.False(held.IsHeld);
        Assert.True(next.IsHeld);
        await held.DisposeAsync(); // Its client is disposed, so it cannot reach a member to delete the key.
    }

    private static async Task ElectAsync(NetcdClient one, NetcdClient other)
    {
        var election = new Election(one, "/elections/a");
        Assert.Null(await election.FindLeaderAsync());
        await using var leaders = election.WatchLeaderAsync().GetAsyncEnumerator();
        Assert.True(await leaders.MoveNextAsync());
        Assert.Null(leaders.Current);

        var first = await election.CampaignAsync("one");
        var waiting = new Election(other, "/elections/a").CampaignAsync("other");
        Assert.True(await leaders.MoveNextAsync());
        Assert.Equal(new Leader("one", first.Term), leaders.Current);
        Assert.Equal(new Leader("one", first.Term), await election.FindLeaderAsync());

        await first.DisposeAsync();
        await using var second = await waiting;
        do
        {
            Assert.True(await leaders.MoveNextAsync()); // There may be a moment without a leader.
        }
        while (leaders.Current is null);
        Assert.Equal(new Leader("other", second.Term), leaders.Current);
    }

    private static async Task QueueAsync(NetcdClient one, NetcdClient other)
    {
        var queue = new WorkQueue(one, "/queues/a");
        var waiting = new WorkQueue(other, "/queues/a").TakeAsync();
        await queue.AddAsync("1");
        await using (var first = await waiting)
        {
            Assert.Equal("1", first.Value);
            await queue.AddAsync("2");
            await queue.AddAsync("3");
            await using var second = await queue.TakeAsync();
            Assert.Equal("2", second.Value);
            await second.CompleteAsync();
        }

        // The first item was released, so it is delivered again before the third.
        await using var again = await queue.TakeAsync();
        Assert.Equal("1", again.Value);
        await again.CompleteAsync();
        await using var last = await queue.TakeAsync();
        Assert.Equal("3", last.Value);
        await last.CompleteAsync();
        Assert.Null(await queue.TryTakeAsync());
    }

    private static async Task RegisterAsync(ProcessCluster cluster, NetcdClient one, NetcdClient other)
    {
        await using var seen = DirectoryContent.WatchAsync(other, "/services/a").GetAsyncEnumerator();
        Assert.True(await seen.MoveNextAsync());
        Assert.Empty(seen.Current.Keys);
        var crashingClient = cluster.Connect();
        var steady = await ServiceRegistration.StartAsync(one, "/services/a/steady", "http://a", TimeSpan.FromSeconds(5));
        Assert.True(await seen.MoveNextAsync());
        var crashing = await ServiceRegistration.StartAsync(crashingClient, "/services/a/crashes", "http://b", TimeSpan.FromSeconds(4));
        Assert.True(await seen.MoveNextAsync());
        Assert.Equal(["http://b", "http://a"], seen.Current.Keys.Values.Select(key => key.Value));

        // The other key is refreshed meanwhile, without an event. Its TTL leaves several seconds of slack for a busy machine.
        crashingClient.Dispose();
        Assert.True(await seen.MoveNextAsync());
        Assert.Equal("/services/a/steady", Assert.Single(seen.Current.Keys).Key);

        await crashing.DisposeAsync();
        await steady.DisposeAsync();
        Assert.True(await seen.MoveNextAsync());
        Assert.Empty(seen.Current.Keys);
    }
}
