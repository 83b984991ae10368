using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Tests;

/// <summary>A namespace reaches its own keys, and no others.</summary>
public abstract class V3NamespaceContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private INetcdV3Client Shop => Client.WithNamespace(Prefix + "shop/");

    [Fact]
    public async Task No_range_reaches_beyond_the_prefix()
    {
        string[] outside = [Prefix + "shop", Prefix + "shop0", Prefix + "zoo"];
        await Task.WhenAll(outside.Select(key => Client.PutAsync(key, "outside")));
        await Shop.PutAsync("a", "1");
        await Shop.WithNamespace("b/").PutAsync("c", "2");

        Assert.Equal("2", await Client.GetStringAsync(Prefix + "shop/b/c"));
        Assert.Equal("a", (await Shop.GetAsync("a"))!.Key);
        Assert.Equal(["a", "b/c"], KeysOf((await Shop.ListAsync(V3KeyRange.All, new() { PageSize = 1 })).Entries));
        Assert.Equal(["b/c"], KeysOf(await Shop.RangeAsync(V3KeyRange.From("b")).ToListAsync()));
        Assert.Equal(["a"], KeysOf((await Shop.ListAsync(V3KeyRange.Between("", "b"))).Entries));
        Assert.Empty((await Shop.ListAsync(V3KeyRange.Prefix(new byte[] { 0xFF }))).Entries);
        await Assert.ThrowsAsync<NetcdV3Exception>(() => Shop.PutAsync("", "the prefix itself"));
        Assert.Equal(2, await Shop.DeleteAsync(V3KeyRange.All));
        Assert.Equal(outside, KeysOf((await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries));
    }

    [Fact]
    public async Task Conditions_steps_and_results_of_nested_transactions_lie_in_the_namespace()
    {
        await Shop.PutAsync("old", "1");
        var inner = new V3Transaction().If(V3Condition.ValueIs("old", "2")).Else(V3Operation.Put("new", "3"), V3Operation.Get("new"));
        var transaction = new V3Transaction().If(V3Condition.Exists("old")).Then(V3Operation.Nested(inner), V3Operation.Delete("old"));

        var result = await Shop.CommitAsync(transaction);

        Assert.Equal(["new"], KeysOf(result.Results[0].Nested!.Results[1].Entries));
        Assert.Equal([Prefix + "shop/new"], KeysOf((await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries));
        Assert.Equal("3!", await Shop.UpdateAsync("new", entry => $"{entry!.Value}!"));
        await Shop.PutAsync("old", "1");
        Assert.True((await Shop.CommitAsync(transaction)).Succeeded, "the first commit has changed the transaction");
    }

    [Fact]
    public async Task A_watch_of_all_keys_reports_only_those_of_the_namespace()
    {
        await Shop.PutAsync("a", "1");
        await using var watch = Shop.WatchAsync(V3KeyRange.All, new() { IncludePrevious = true }, Deadline).GetAsyncEnumerator();
        await NextAsync(watch);

        await Client.PutAsync(Prefix + "shop0", "outside");
        await Shop.PutAsync("a", "2");

        while ((await NextAsync(watch)).Changes.Count == 0)
        {
        }

        var change = Assert.Single(watch.Current.Changes);
        Assert.Equal("a=1 a=2", $"{change.Previous!.Key}={change.Previous.Value} {change.Entry.Key}={change.Entry.Value}");
    }

    [Fact]
    public async Task A_lock_is_the_same_inside_and_outside_and_guards_writes_in_any_namespace()
    {
        await using var leadership = await Shop.CampaignAsync("mail", "first");
        await leadership.ProclaimAsync("second");

        Assert.Null(await Client.TryLockAsync(Prefix + "shop/mail"));
        Assert.Equal($"mail/{leadership.LeaseId:x}", leadership.Key);
        Assert.Equal(new(leadership.Key, "second", leadership.FencingToken), await Shop.GetLeaderAsync("mail"));
        Assert.Equal(leadership.Key, (await Shop.ObserveLeaderAsync("mail", Deadline).FirstAsync())!.Key);
        foreach (var client in (INetcdV3Client[])[Shop, Client, Client.WithNamespace(Prefix + "other/")])
        {
            Assert.True((await client.CommitAsync(new V3Transaction().If(leadership.IsOwner))).Succeeded);
        }
    }

    private static string[] KeysOf(IEnumerable<V3Entry> entries) => [.. entries.Select(entry => entry.Key.ToString())];
}
