using Netcd.Server.Entries;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.Store.V2.Watching;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Proposals;

public sealed class V2QuotaTests
{
    private static readonly string Large = new('x', 200_000);

    [Fact]
    public async Task A_full_member_refuses_only_the_writes_that_add_data()
    {
        var memory = new MemoryBudget(40 * MemoryBudget.MiB);
        await using var running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", Memory = memory });

        var results = await Task.WhenAll(Enumerable.Range(0, 40).Select(i => PutAsync($"/k{i}")));

        var fitting = (int)(memory.V2BytesMax(storeBytes: 0) / Large.Length);
        Assert.InRange(results.Count(static result => result is ProposalResult.V2Applied), 1, fitting);
        var next = 40;
        while (next < 80 && await PutAsync($"/k{next}") is ProposalResult.V2Applied)
        {
            next++;
        }

        await running.RestartAsync();
        Assert.Contains("delete keys", Assert.IsType<ProposalResult.Failed>(await PutAsync("/new")).Cause, StringComparison.Ordinal);
        Assert.True(running.Log.Has("v2 writes are refused"));
        var role = RunningMember.Put("/role", Large) with { Path = KeyPath.Parse("/2/roles/large") };
        var refusal = await running.Member.Proposals.ProposeAsync(role, CancellationToken.None);
        Assert.True(Assert.IsType<ProposalResult.Failed>(refusal).IsRefusal);
        Assert.IsType<ProposalResult.V2Applied>(await PutAsync("/k0"));
        await running.ExecuteAsync(new V2Command { Method = V2Method.Delete, Path = KeyPath.Parse("/1/k0") });
        Assert.IsType<ProposalResult.V2Applied>(await PutAsync("/new"));

        Task<ProposalResult> PutAsync(string key) =>
            running.Member.Proposals.ProposeAsync(RunningMember.Put(key, Large), CancellationToken.None).AsTask();
    }

    [Fact]
    public void The_size_of_the_store_returns_to_its_start_when_all_keys_are_gone()
    {
        var (store, expiring) = (new V2Store(), Expiration.At(2_000_000_000_000_000_000));
        var empty = store.MemoryBytes;

        store.Set(KeyPath.Parse("/1/a/b/c"), directory: false, new byte[1000], Expiration.At(0), nowNs: 0);
        Assert.Equal(empty + 1000 + (3 * (V2Store.NodeOverheadBytes + 1)), store.MemoryBytes);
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
}
