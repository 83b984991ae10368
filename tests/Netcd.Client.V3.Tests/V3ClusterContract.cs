using System.Collections.Concurrent;
using Netcd.Client.V3.Keys;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>The client's guarantees in a cluster of three whose members are killed.</summary>
[Trait("Tier", "Integration")]
public abstract class V3ClusterContract(ServerProgram program) : IAsyncLifetime
{
    private const int Writers = 3;
    private const int WritesPerPhase = 20;

    private readonly CancellationTokenSource _deadline = new(8 * Poll.Deadline);
    private readonly ProcessCluster _cluster =
        ProcessCluster.Create(ProcessClusterOptions.Of(program, members: 3) with { UsesV2 = false, ExtraFlags = ["--bcrypt-cost=4"] });

    public async ValueTask InitializeAsync() => await _cluster.LaunchAsync();

    public ValueTask DisposeAsync()
    {
        _deadline.Cancel();
        _cluster.Dispose();
        _deadline.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Leader_kills_repeat_no_write_and_break_no_watch_or_lock()
    {
        await _cluster.Members[0].Running.EnableRootAsync("secret");
        var leader = await _cluster.LeaderAsync();
        using var client = Open([leader, .. _cluster.Members.Except([leader])]); // The first kill takes its connection too.
        var (all, acknowledged) = (V3KeyRange.Prefix("/w/"), new ConcurrentQueue<string>());
        await using var held = await client.LockAsync("/lock", new() { Ttl = TimeSpan.FromMinutes(5) });
        var waiter = client.LockAsync("/lock", new() { Ttl = TimeSpan.FromMinutes(5) }, _deadline.Token);
        await using var watch = client.WatchAsync(all, cancellationToken: _deadline.Token).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        var watching = WatchUntilEndAsync(watch);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_deadline.Token);
        var writers = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteAsync(client, writer, acknowledged, stop.Token)));

        for (var kills = 0; kills < 3; kills++)
        {
            await UntilMoreAsync();
            leader = await _cluster.LeaderAsync();
            await leader.KillAsync();
            await UntilMoreAsync();
            await leader.RestartAsync();
        }

        await stop.CancelAsync();
        await writers;
        var end = await UntilDoneAsync(() => client.PutAsync("/w/end", ""));
        var watched = await watching;
        var stored = (await client.ListAsync(all, new() { PageSize = 50, Revision = watched[^1].ModRevision })).Entries;

        Assert.InRange(watched[^1].ModRevision, 1, end);
        Assert.All(stored, entry => Assert.Equal(1, entry.Version));
        Assert.Empty(acknowledged.Except(stored.Select(entry => entry.Key.ToString())));
        Assert.Equal(stored.OrderBy(entry => entry.ModRevision), watched);
        Assert.Equal((true, false), (held.IsHeld, waiter.IsCompleted));
        await client.Leases.KeepAliveOnceAsync(held.LeaseId);
        await held.DisposeAsync();
        await using var next = await waiter;
        Assert.True(next.FencingToken > held.FencingToken);
        await CheckOwnershipNeedsQuorumAsync(next.IsOwner);

        Task UntilMoreAsync()
        {
            var target = acknowledged.Count + WritesPerPhase;
            return Poll.UntilAsync("writes continue", () => writers.IsCompleted || acknowledged.Count >= target);
        }
    }

    [Fact]
    public async Task A_write_that_a_member_without_a_leader_refuses_is_retried()
    {
        var (lone, refusals) = (_cluster.Members[0], 0);
        await Task.WhenAll(_cluster.Members.Skip(1).Select(member => member.KillAsync()));
        using var client = new NetcdV3Client(new NetcdV3ClientOptions
        {
            Endpoints = [new Uri(lone.Options.ClientUrl)],
            RequestTimeout = 2 * Poll.Deadline,
            OnTransientFailure = failure => Interlocked.Add(ref refusals, failure.Message == V3Errors.NoLeader ? 1 : 0),
        });
        await Poll.UntilAsync(
            "the member knows no leader", async () => (await client.Maintenance.StatusAsync()).Leader == 0 ? "" : null, () => lone.Log);

        var put = client.PutAsync("/key", "1");
        await Poll.UntilAsync("the write is refused twice", () => put.IsCompleted || Volatile.Read(ref refusals) >= 2);
        Assert.Empty((await client.ListAsync(V3KeyRange.Of("/key"), new() { Serializable = true })).Entries);
        _cluster.Members[1].Launch();

        await put;
        Assert.Equal(1, (await client.GetAsync("/key"))!.Version);
    }

    [Fact]
    public async Task A_client_that_follows_the_member_list_outlives_its_only_endpoint()
    {
        var leader = await _cluster.LeaderAsync();
        var followers = _cluster.Members.Except([leader]).ToArray();
        var (first, removed) = (followers[0], followers[1]);
        using var client = new NetcdV3Client($"{first.Options.ClientUrl};AutoSyncInterval=1s;RequestTimeout=30s");
        await Poll.UntilAsync("the client knows all members", () => client.Endpoints.Count == 3);

        var members = ((INetcdV3Admin)client).Members;
        await first.KillAsync();
        await UntilDoneAsync(() => client.PutAsync("/key", "1"));
        await first.RestartAsync();
        await removed.KillAsync();
        await Poll.UntilAsync("the member is removed", TryRemoveAsync, () => leader.Log);

        await Poll.UntilAsync("the client drops it", () => !client.Endpoints.Contains(new Uri(removed.Options.ClientUrl)));
        Assert.Equal("1", await client.GetStringAsync("/key"));

        // A removal is refused until the others have been connected for some seconds.
        async Task<string?> TryRemoveAsync()
        {
            try
            {
                await members.RemoveAsync(new() { ID = removed.V3Id() });
                return "removed";
            }
            catch (NetcdV3Exception failure)
            {
                return failure.Status == Grpc.Core.StatusCode.NotFound ? "removed" : null;
            }
        }
    }

    private static NetcdV3Client Open(ProcessMember[] members) =>
        new($"{string.Join(',', members.Select(member => member.Options.ClientUrl))};User=root;Password=secret;RequestTimeout=30s");

    private async Task CheckOwnershipNeedsQuorumAsync(Transactions.V3Condition isOwner)
    {
        using var client = Open([_cluster.Members[0]]);
        var check = new Transactions.V3Transaction().If(isOwner);
        Assert.True(await client.CommitAsync(check) is { Succeeded: true, Results: [] });
        Array.ForEach([.. _cluster.Members.Skip(1)], static member => member.Pause());
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.CommitAsync(check, patience.Token));

        Array.ForEach([.. _cluster.Members.Skip(1)], static member => member.Resume());
    }

    private static async Task<List<V3Entry>> WatchUntilEndAsync(IAsyncEnumerator<Watching.V3WatchBatch> watch)
    {
        var entries = new List<V3Entry>();
        while (await watch.MoveNextAsync())
        {
            foreach (var change in watch.Current.Changes)
            {
                entries.Add(change.Entry);
                if (change.Entry.Key == "/w/end")
                {
                    return entries;
                }
            }
        }

        return entries;
    }

    /// <summary>Writes each key once. A write may fail only with an unknown outcome: any other must have failed over.</summary>
    private static async Task WriteAsync(NetcdV3Client client, int writer, ConcurrentQueue<string> acknowledged, CancellationToken stop)
    {
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            try
            {
                await client.PutAsync($"/w/{writer}/{number}", "x", cancellationToken: CancellationToken.None);
                acknowledged.Enqueue($"/w/{writer}/{number}");
            }
            catch (NetcdV3Exception failure) when (failure.MayHaveBeenApplied)
            {
            }
        }
    }

    /// <summary>Repeats a write that an election interrupts, as an application may where that is harmless.</summary>
    private static async Task<T> UntilDoneAsync<T>(Func<Task<T>> write)
    {
        while (true)
        {
            try
            {
                return await write();
            }
            catch (NetcdV3Exception failure) when (failure.MayHaveBeenApplied)
            {
            }
        }
    }
}
