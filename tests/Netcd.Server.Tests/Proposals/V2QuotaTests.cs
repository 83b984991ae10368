using Netcd.Server.Entries;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;
using Netcd.Store.V2.Watching;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Proposals;

public sealed class V2QuotaTests
{
    private static readonly string Large = new('x', 200_000);
    private static readonly MemberOptions Small = new() { Name = "default", DataDirectory = "/data", Memory = new(40 * MemoryBudget.MiB) };

    [Fact]
    public async Task A_full_member_refuses_only_the_writes_that_add_data()
    {
        await using var running = await RunningMember.StartAsync(new MemoryFileSystem(), Small);

        var burst = Task.WhenAll(Enumerable.Range(0, 40).Select(i => PutAsync($"/k{i}")));
        await FinishAsync(running, burst);

        var fitting = (int)((Small.Memory with { IsAlone = true }).V2BytesMax(storeBytes: 0) / Large.Length);
        Assert.Equal(fitting, (await burst).Count(static result => result is ProposalResult.V2Applied));
        await running.RestartAsync();
        Assert.Contains("delete keys", Assert.IsType<ProposalResult.Failed>(await PutAsync("/new")).Cause, StringComparison.Ordinal);
        Assert.True(running.Log.Has("v2 writes are refused"));
        var role = RunningMember.Put("/role", Large) with { Path = KeyPath.Parse("/2/roles/large") };
        var refusal = await running.Member.Proposals.ProposeAsync(role, CancellationToken.None);
        Assert.True(Assert.IsType<ProposalResult.Failed>(refusal).IsRefusal);
        Assert.IsType<ProposalResult.V2Applied>(await PutAsync("/k0"));
        var binary = RunningMember.Put("/k0", "") with { Value = [.. Enumerable.Repeat((byte)0xff, Large.Length)] };
        Assert.IsType<ProposalResult.Failed>(await running.Member.Proposals.ProposeAsync(binary, CancellationToken.None));
        await running.ExecuteAsync(new V2Command { Method = V2Method.Delete, Path = KeyPath.Parse("/1/k0") });
        Assert.IsType<ProposalResult.V2Applied>(await PutAsync("/new"));

        Task<ProposalResult> PutAsync(string key) =>
            running.Member.Proposals.ProposeAsync(RunningMember.Put(key, Large), CancellationToken.None).AsTask();
    }

    [Fact]
    public async Task Writes_that_just_fit_are_served_however_many_are_in_flight()
    {
        await using var running = await RunningMember.StartAsync(new MemoryFileSystem(), Small);
        await running.PutAsync("/k", Large);
        var store = Assert.IsType<V2Store>(running.Member.V2Store);
        var limit = (Small.Memory with { IsAlone = true }).V2BytesMax(running.Member.V3.Store.ReadSize().MemoryBytes);
        var put = RunningMember.Put("/k", Large + new string('x', (int)(limit - store.MemoryBytes)));

        await FinishAsync(running, Task.WhenAll(running.ExecuteAsync(put), running.ExecuteAsync(put)));

        Assert.Equal(limit, store.MemoryBytes);
        Assert.False(running.Log.Has("v2 writes are refused"));
    }

    [Fact]
    public async Task A_follower_that_has_not_applied_a_deletion_yet_does_not_refuse_the_next_write()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { Memory = Small.Memory }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var mostOfQuota = new string('x', (int)(Small.Memory.V2BytesMax(storeBytes: 0) * 2 / 3));
        await cluster.PutAsync(follower, "/old", mostOfQuota);
        cluster.Network.Isolate(follower.Id);
        await cluster.DoAsync(leader, new V2Command { Method = V2Method.Delete, Path = KeyPath.Parse("/1/old") });
        cluster.Network.Reconnect(follower.Id);

        Assert.NotNull(RunningCluster.Read(follower, "/old"));
        Assert.IsType<ProposalResult.V2Applied>(await cluster.DoAsync(follower, RunningMember.Put("/new", mostOfQuota)));
    }

    [Theory]
    [InlineData(true, 119)] // Room for 1100 values of 100 KiB.
    [InlineData(false, 89)] // A snapshot from a leader must fit beside the keys.
    public void A_member_without_peers_takes_more_and_still_leaves_room_for_v3(bool isAlone, long limitMiB)
    {
        var memory = new MemoryBudget(256 * MemoryBudget.MiB) { IsAlone = isAlone };

        var limit = memory.V2BytesMax(storeBytes: 0);

        Assert.Equal(limitMiB, limit / MemoryBudget.MiB);
        Assert.InRange(memory.V3BytesMax(limit), 24 * MemoryBudget.MiB, 33 * MemoryBudget.MiB);
    }

    [Theory]
    [InlineData(1, 1_500_000)]
    [InlineData(2500, 0)]
    public async Task A_write_is_refused_if_it_outgrows_the_limit_in_a_snapshot(int depth, int invalidBytes)
    {
        await using var running = await RunningMember.StartAsync(new MemoryFileSystem(), Small);
        var put = RunningMember.Put(string.Concat(Enumerable.Repeat("/a", depth)), "") with
        {
            Value = [.. Enumerable.Repeat((byte)0xff, invalidBytes)],
        };

        Assert.True(Assert.IsType<ProposalResult.Failed>(await running.Member.Proposals.ProposeAsync(put, default)).IsRefusal);
    }

    [Fact]
    public async Task A_large_snapshot_does_not_let_the_log_outgrow_what_a_start_can_hold()
    {
        var files = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(files, Small);

        for (var i = 0; i < 90; i++)
        {
            await running.PutAsync($"/k{i % 14}", Large);
            await MemberLoop.OfTest.WhenIdleAsync();

            var snapshot = files.List("/data/member/snap").LastOrDefault(static name => name.EndsWith(".snap", StringComparison.Ordinal));
            var entries = running.Member.Progress.AppliedIndex - Convert.ToUInt64(snapshot?[17..33], fromBase: 16);
            Assert.InRange((long)entries * Large.Length, 0, Small.Memory.ReplayBytesMax + (2 * Large.Length));
        }
    }

    [Fact]
    public void The_size_of_the_store_returns_to_its_start_when_all_keys_are_gone()
    {
        var (store, expiring) = (new V2Store(), Expiration.At(2_000_000_000_000_000_000));
        var empty = store.MemoryBytes;

        store.Set(KeyPath.Parse("/1/a/b/c"), directory: false, new byte[1000], Expiration.At(0), nowNs: 0);
        Assert.Equal(
            empty + (1000 * @"\u0000".Length) + (3 * NodeSize.OverheadBytes) + "/1/a/1/a/b/1/a/b/c".Length,
            store.MemoryBytes);
        store.Set(KeyPath.Parse("/1/a/b/c"), directory: false, new byte[10], expiring, nowNs: 0);
        store.Set(KeyPath.Parse("/1/a/d/e"), directory: false, new byte[10], expiring, nowNs: 0);
        store.Update(KeyPath.Parse("/1/a/d"), value: [], expiring, nowNs: 0);
        store.Delete(KeyPath.Parse("/1/a/b/c"), directory: false, recursive: false, nowNs: 0);
        store.Delete(KeyPath.Parse("/1/a"), directory: true, recursive: true, nowNs: 0);

        Assert.Equal(empty, store.MemoryBytes);
    }

    [Fact]
    public void The_history_of_a_rewritten_key_stays_within_its_limit()
    {
        var store = new V2Store();
        store.LimitHistory(bytesMax: 10_000);

        for (var i = 0; i < 50; i++)
        {
            store.Set(KeyPath.Parse("/1/a"), directory: false, new byte[1000], Expiration.At(0), nowNs: 0);
        }

        Assert.IsType<V2WatchResult.Refused>(store.Watch(KeySpaces.Client, recursive: true, stream: false, sinceIndex: 40));
    }

    /// <summary>Moves the clock for the writes that poll for space.</summary>
    private static async Task FinishAsync(RunningMember running, Task writes)
    {
        var interval = TimeSpan.FromMilliseconds(5);
        while (!writes.IsCompleted)
        {
            await MemberLoop.OfTest.WhenIdleAsync();
            running.Clock.Advance(interval);
        }

        await writes;
    }
}
