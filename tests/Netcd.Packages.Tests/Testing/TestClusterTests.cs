using System.Diagnostics;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Locks;
using Netcd.Testing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Packages.Tests.Testing;

/// <summary>What a test can do with an in-process cluster.</summary>
public sealed class TestClusterTests
{
    [Fact]
    public async Task A_cluster_survives_a_stopped_member_which_restarts_with_its_data()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        var leader = await cluster.FindLeaderAsync();

        await leader.StopAsync();
        await cluster.Client.Keys.SetAsync("/a", "1");
        var next = await cluster.FindLeaderAsync();
        await leader.StartAsync();

        Assert.NotEqual(leader, next);
        using var client = new NetcdClient(leader.Endpoint);
        Assert.Equal("1", (await client.Keys.GetAsync("/a", new ReadOptions { Quorum = true })).Node.Value);
        await cluster.DisposeAsync(); // Disposed again at the end of the test, which must be harmless.
    }

    [Fact]
    public async Task A_partitioned_member_commits_no_writes_and_catches_up_later()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        var leader = await cluster.FindLeaderAsync();
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        var timed = new NetcdClientOptions { Endpoints = [leader.Endpoint], Time = clock };
        using var cutOff = new NetcdClient(timed);
        var onlyNew = new WriteOptions { PreviousExists = false }; // A write without a response may still commit after the partition.

        cluster.Partition(leader);
        var write = cutOff.Keys.SetAsync("/a", "lost", onlyNew);
        await Poll.UntilAsync(
            "the write has arrived",
            async () => (await ClusterObserver.MetricsAsync(leader.Endpoint)).Split('\n')
                .FirstOrDefault(static line => line == "etcd_http_received_total{method=\"PUT\"} 1"),
            explain: () => "");
        clock.Advance(timed.RequestTimeout);
        var failure = await Assert.ThrowsAnyAsync<NetcdException>(() => write);
        var others = cluster.CreateClient(
            options => options with { Endpoints = [.. cluster.Endpoints.Where(endpoint => endpoint != leader.Endpoint)] });
        Assert.NotEqual(leader, await FindOtherLeaderAsync(cluster, leader));
        await others.Keys.SetAsync("/a", "kept", onlyNew);
        cluster.Heal();

        Assert.True(failure.MayBeDone);
        Assert.Equal("kept", (await cluster.Client.Keys.GetAsync("/a", new ReadOptions { Quorum = true })).Node.Value);
    }

    [Fact]
    public async Task Advancing_the_clock_expires_keys_and_locks()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/short", "", new WriteOptions { TimeToLive = TimeSpan.FromMinutes(1) });
        await cluster.Client.Keys.SetAsync("/long", "", new WriteOptions { TimeToLive = TimeSpan.FromHours(1) });
        var held = await new DistributedLock(cluster.Client, "/lock").AcquireAsync();

        var real = Stopwatch.StartNew();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.True(real.Elapsed < TimeSpan.FromSeconds(30));
        Assert.Null(await cluster.Client.Keys.FindValueAsync("/short"));
        Assert.NotNull(await cluster.Client.Keys.FindValueAsync("/long"));
        Assert.False(held.IsHeld);
    }

    [Fact]
    public async Task Advancing_the_clock_expires_keys_on_all_connected_members()
    {
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        await cluster.Client.Keys.SetAsync("/a", "", new WriteOptions { TimeToLive = TimeSpan.FromMinutes(1) });
        var cutOff = await cluster.FindLeaderAsync();
        cluster.Partition(cutOff);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2), timeout.Token);

        foreach (var member in cluster.Members.Except([cutOff]))
        {
            using var client = new NetcdClient(member.Endpoint);
            Assert.Null(await client.Keys.FindValueAsync("/a"));
        }

        cluster.Heal();
    }

    [Fact]
    public void Blocking_in_a_single_threaded_context_does_not_deadlock()
    {
        SynchronizationContext.SetSynchronizationContext(new BlockedContext());
        try
        {
            var cluster = Wait(NetcdTestCluster.StartAsync());
            var member = Wait(cluster.FindLeaderAsync());
            Wait(Done(cluster.AdvanceAsync(TimeSpan.FromSeconds(2))));
            Wait(Done(member.StopAsync()));
            Wait(Done(member.StartAsync()));
            Wait(Done(cluster.DisposeAsync().AsTask()));
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
        }

        static T Wait<T>(Task<T> task) =>
            task.Wait(TimeSpan.FromMinutes(1)) ? task.Result : throw new TimeoutException("It waits for the thread that waits for it.");

        static async Task<bool> Done(Task task)
        {
            await task.ConfigureAwait(false);
            return true;
        }
    }

    private static Task<NetcdTestMember> FindOtherLeaderAsync(NetcdTestCluster cluster, NetcdTestMember old) => Poll.UntilAsync(
        "another member leads",
        () => Task.FromResult(cluster.Members.FirstOrDefault(member => member != old && member.IsLeader)),
        explain: () => $"{old.Endpoint} led before.");

    /// <summary>A context whose only thread is blocked, so posted callbacks never run.</summary>
    private sealed class BlockedContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback callback, object? state)
        {
        }
    }
}
